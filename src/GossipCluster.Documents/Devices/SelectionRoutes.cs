using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Data;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Devices;

/// <summary>Finds the selections that contain a document, without testing each of them.</summary>
/// <remarks>
/// Each part of a selection is filed under one of its tests, by the bytes with which all values of a range begin. For a listed value
/// these are the whole value, and for a prefix the prefix.
/// </remarks>
internal sealed class SelectionRoutes
{
    private static readonly Condition.Test AnyKey = new(Operand.OfKey, ValueSet.All);

    private readonly Dictionary<string, OfOperand> _byOperand = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IndexedMember> _members = new(StringComparer.Ordinal);
    private DocumentExcerpts? _excerpts;

    public void Add(TagIndex index, Selection selection)
    {
        foreach (var part in selection.Parts)
        {
            // A value that many selections share, such as a state, would lead each change to all of them.
            var test = part.Path.Tests.DefaultIfEmpty(AnyKey).MinBy(each => RoutesOf(each.Operand).CountFor(each.Values))!;
            RoutesOf(test.Operand).Add(test.Values, index);
            foreach (var member in part.Members)
            {
                if (_members.TryAdd(member.Identity, member)) _excerpts = null;
            }
        }
    }

    /// <summary>The indexes whose selections contain these items at any time. One can appear more than once.</summary>
    public IEnumerable<TagIndex> IndexesOf(Key key, ItemTree tree, ReplicaTable table)
    {
        if (_byOperand.Count == 0 || tree.IsEmpty || tree.Type != DataType.Document) yield break;

        _excerpts ??= new DocumentExcerpts(_members.Values);
        for (var now = 0L; now < Lifespan.Never;)
        {
            var excerpt = _excerpts.Read(tree, table, now, Slicer.Unlimited).GetResult();
            now = Math.Max(now + 1, excerpt.ValidUntil);
            if (excerpt.Json.IsEmpty) continue;

            var candidates = _byOperand.Values.SelectMany(routes => routes.CandidatesFor(key, excerpt.Json)).Distinct();
            foreach (var index in candidates.Where(index => index.View.Contains(key, excerpt.Json))) yield return index;
        }
    }

    private OfOperand RoutesOf(Operand operand)
    {
        var name = operand.ToString();
        if (!_byOperand.ContainsKey(name)) _byOperand.Add(name, new OfOperand(operand));
        return _byOperand[name];
    }

    private sealed class OfOperand(Operand operand)
    {
        private readonly Dictionary<ReadOnlyMemory<byte>, HashSet<TagIndex>> _byStart = new(ElementList.ByContent);
        private readonly HashSet<int> _lengths = [];

        public int CountFor(ValueSet values) => StartsOf(values).Sum(start => _byStart.GetValueOrDefault(start)?.Count ?? 0);

        public void Add(ValueSet values, TagIndex index)
        {
            foreach (var start in StartsOf(values))
            {
                _lengths.Add(start.Length);
                _byStart.TryAdd(start, []);
                _byStart[start].Add(index);
            }
        }

        public IEnumerable<TagIndex> CandidatesFor(Key key, ReadOnlyMemory<byte> json) =>
            from value in operand.ValuesIn(key.NameBytes, json)
            from length in _lengths
            where length <= value.Length
            from index in _byStart.GetValueOrDefault(value.AsMemory(0, length)) ?? Enumerable.Empty<TagIndex>()
            select index;

        private static IEnumerable<ReadOnlyMemory<byte>> StartsOf(ValueSet values) =>
            values.Ranges.Select(range => new ReadOnlyMemory<byte>(range.Low, 0, range.Low.CommonPrefixLength(range.High)));
    }
}
