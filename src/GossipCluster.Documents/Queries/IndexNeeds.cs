using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Queries;

/// <summary>The tests of a condition that an index can look up.</summary>
internal sealed class IndexNeeds(Condition condition)
{
    // Lists of values come first, beginning with the shortest. Of several words, the longest is most likely rare.
    private readonly List<Condition.Test> _needs = [.. condition.Needs.OrderBy(RankOf).ThenByDescending(LengthOfWord)];

    public Condition.Test? Of(Operand operand) => _needs.Find(need => need.Operand.IsSameAs(operand));

    /// <summary>True if an index has each document that meets the condition.</summary>
    public bool AreAllIn(IndexShape shape) => shape.Defaults is null && condition.Implies(shape.Where);

    /// <summary>The tests that list the values of the first members.</summary>
    public List<Condition.Test> ListsFor(IndexShape shape)
    {
        List<Condition.Test> lists = [];
        foreach (var part in shape.Parts)
        {
            if (Of(part.Operand) is not { Values.IsList: true } list || !FitsAfter(lists, list)) break;
            lists.Add(list);
        }

        return lists;
    }

    /// <summary>The test of the part that follows some listed ones; null if it has none.</summary>
    public Condition.Test? RangeAfter(List<Condition.Test> lists, IndexShape shape) =>
        Of(shape.Parts.ElementAtOrDefault(lists.Count)?.Operand ?? Operand.OfKey) is { } range && FitsAfter(lists, range) ? range : null;

    /// <summary>The fewest entries of an index that have all matches, in any order; null if the index can lack one.</summary>
    public IndexPath? NarrowestIn(IndexShape shape)
    {
        if (!AreAllIn(shape)) return null;

        var lists = ListsFor(shape);
        return new IndexPath(shape, lists, RangeAfter(lists, shape));
    }

    private static int RankOf(Condition.Test need)
    {
        if (need.Values.IsList) return need.Values.Ranges.Count;
        return need.IsRange ? int.MaxValue - 1 : int.MaxValue;
    }

    private static int LengthOfWord(Condition.Test need) =>
        need is { Operand.Function.GivesWords: true, Values.Ranges: [var only] } ? only.Low.Length : 0;

    private static bool FitsAfter(List<Condition.Test> lists, Condition.Test next) =>
        lists.Aggregate((long)next.Values.Ranges.Count, (count, list) => count * list.Values.Ranges.Count) <= IndexPath.RunsMax;
}
