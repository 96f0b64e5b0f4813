using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Json.Conditions;

namespace GossipCluster.Documents.Indexes;

/// <summary>A data type whose values have members that can be indexed.</summary>
internal interface IHasMembers
{
    MemberItems ItemsOf(IndexedMember member, IndexRules rules);

    ExcerptReader ReaderOf(IEnumerable<IndexedMember> members);

    /// <summary>The JSON of a key at a time; empty if it has no value.</summary>
    Sliced<ReadOnlyMemory<byte>> ReadJson(ItemTree tree, ReplicaTable table, long now, Slicer slicer);
}

/// <summary>A value with at least the wanted members.</summary>
/// <param name="Json">Empty if the key has no value.</param>
/// <param name="ValidUntil">None of its items expires before this time, in milliseconds since 1970 UTC.</param>
/// <param name="HasIncrements">True if it has a sum.</param>
internal readonly record struct Excerpt(ReadOnlyMemory<byte> Json, long ValidUntil, bool HasIncrements);

/// <summary>Reads some members of values, and skips the items of most others.</summary>
internal abstract class ExcerptReader
{
    public abstract Sliced<Excerpt> Read(ItemTree tree, ReplicaTable table, long now, Slicer slicer);

    /// <summary>True if the members have the same values and versions in both keys at all times. If false, they still may.</summary>
    public abstract bool AreSame(ItemTree one, ItemTree other);
}

/// <summary>Finds in the items of a key the values that one member can get by a merge with another replica.</summary>
internal abstract class MemberItems
{
    /// <summary>More values become <see cref="IndexValue.LongArray"/>. That limits the time and memory of one write.</summary>
    public const int ValuesMax = IndexValue.ElementsMax;

    /// <summary>The JSON of all versions and appends, hidden or not. None if the member has increments.</summary>
    public abstract List<ReadOnlyMemory<byte>> TextsOf(ItemTree tree, out bool hasIncrements);

    /// <summary>The <see cref="IndexValue"/>s in the texts of a member, with both places of each time. They may repeat.</summary>
    public static List<byte[]> StoredValuesIn(List<ReadOnlyMemory<byte>> texts)
    {
        List<byte[]> values = new(1);
        foreach (var text in texts) IndexValue.AddAll(text.Span, values);
        return values;
    }
}
