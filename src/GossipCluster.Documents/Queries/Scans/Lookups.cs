using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Indexes;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Queries.Scans;

/// <summary>Parts of the indexes of one replica that together have all its matches.</summary>
internal sealed record Lookup(IReadOnlyList<(SearchedIndex Source, IndexPath Path)> Parts, long EntryCount);

/// <summary>Finds the smallest <see cref="Lookup"/> for a condition, by counting entries.</summary>
internal sealed class Lookups(Condition condition, Key bucket, Slicer slicer)
{
    private const int RivalTestsMax = 8;

    private readonly byte[] _prefix = ReplicaIndex.PrefixOf(bucket).ToArray();

    // Each way has all matches: the condition as a whole, with only one of several tests of an array, or each alternative of a term.
    private readonly List<Paths[]> _ways =
    [
        [new Paths(condition)],
        .. WithOneTestEach(condition).Take(RivalTestsMax).Select(wider => new[] { new Paths(wider) }),
        .. from either in condition.Terms.OfType<Condition.Either>()
           let others = condition.Terms.Where(term => term is not Condition.Either)
           select Array.ConvertAll(either.Parts, part => new Paths(new Condition.All([.. part.Terms, .. others]))),
    ];

    /// <summary>The keys that the condition lists; null if it does not.</summary>
    public List<Key>? ListedKeys { get; } = KeysOf(new IndexNeeds(condition).Of(Operand.OfKey), bucket);

    /// <summary>Null if no index has all matches.</summary>
    public async Sliced<Lookup?> SmallestAmong(List<SearchedIndex> indexes)
    {
        Lookup? best = null;
        foreach (var way in _ways)
        {
            if (await UnionOf(way, indexes) is { } union && union.EntryCount < (best?.EntryCount ?? long.MaxValue)) best = union;
        }

        return best;
    }

    /// <summary>An index can look up only one of the words of a search, and any of them can be the rare one.</summary>
    private static IEnumerable<Condition> WithOneTestEach(Condition condition) =>
        from test in condition.Terms.OfType<Condition.Test>()
        let others = condition.Terms.Where(term => term is not Condition.Test rival || !rival.Operand.IsSameAs(test.Operand)).ToList()
        where others.Count + 1 < condition.Terms.Count
        select new Condition.All([test, .. others]);

    private static List<Key>? KeysOf(Condition.Test? test, Key bucket) => test is not { Values.IsList: true } ? null :
    [
        .. from range in test.Values.Ranges
           where range.Low is [IndexValue.Text, _, ..] && range.Low.Length <= 1 + Key.NameBytesMax
           select IndexPosition.KeyNamed(IndexValue.TextIn(range.Low), bucket),
    ];

    private async Sliced<Lookup?> UnionOf(Paths[] alternatives, List<SearchedIndex> indexes)
    {
        var union = new Lookup([], EntryCount: 0);
        foreach (var alternative in alternatives)
        {
            if (await SmallestOf(alternative, indexes) is not { } next) return null;
            union = new Lookup([.. union.Parts, .. next.Parts], union.EntryCount + next.EntryCount);
        }

        return union;
    }

    private async Sliced<Lookup?> SmallestOf(Paths paths, List<SearchedIndex> indexes)
    {
        Lookup? best = null;
        foreach (var source in indexes)
        {
            if (paths.In(source.Index.Shape) is not { } path) continue;

            var count = await CountOf(source, path);
            if (count < (best?.EntryCount ?? long.MaxValue)) best = new Lookup([(source, path)], count);
        }

        return best;
    }

    private async Sliced<long> CountOf(SearchedIndex source, IndexPath path)
    {
        var count = 0L;
        foreach (var run in path.Runs.Where(run => !run.Positions.IsEmpty))
        {
            var (low, high, _) = run.Positions;
            count += await source.Entries.CountBetween(run.EntryAt(_prefix, low), run.EntryAt(_prefix, high), slicer);
            await slicer.Visit(Slicer.LookupBytes);
        }

        return count;
    }

    /// <summary>The paths of one condition. They are the same in all replicas.</summary>
    private sealed class Paths(Condition condition)
    {
        private readonly IndexNeeds _needs = new(condition);
        private readonly Dictionary<string, IndexPath?> _byIndex = new(StringComparer.Ordinal);

        public IndexPath? In(IndexShape shape)
        {
            if (!_byIndex.ContainsKey(shape.Name)) _byIndex[shape.Name] = _needs.NarrowestIn(shape);
            return _byIndex[shape.Name];
        }
    }
}
