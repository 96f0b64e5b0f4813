using System.Text.Json;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Indexes;

/// <summary>A data type whose values have members that can be indexed.</summary>
internal interface IHasMembers
{
    MemberItems ItemsOf(IndexedMember member, ReplicaTable table, IndexRules rules);
}

/// <summary>Finds in the items of a key the values under which one member is indexed.</summary>
/// <remarks>The result does not depend on the time. So the entries that an index must remove follow from the old items.</remarks>
internal abstract class MemberItems
{
    /// <summary>More values become <see cref="IndexValue.LongArray"/>. That limits the time and memory of one write.</summary>
    public const int ValuesMax = 4096;

    /// <summary>The JSON of all values that the member has or may get without a further write.</summary>
    public abstract List<ReadOnlyMemory<byte>> TextsOf(ItemTree tree, out bool hasIncrements);

    /// <summary>The <see cref="IndexValue"/>s in such texts. They may repeat.</summary>
    public static List<byte[]> ValuesIn(List<ReadOnlyMemory<byte>> texts)
    {
        if (texts.Count > ValuesMax) return [IndexValue.LongArray];

        List<byte[]> values = [];
        foreach (var text in texts) Add(text.Span, values);
        return values.Count > ValuesMax ? [IndexValue.LongArray] : values;
    }

    private static void Add(ReadOnlySpan<byte> text, List<byte[]> values)
    {
        try
        {
            var json = IndexedMember.ReaderOf(text);
            IndexValue.AddAll(ref json, values, ValuesMax + 1);
        }
        catch (Exception damaged) when (damaged is JsonException or InvalidOperationException)
        {
            // A damaged item has no entry until an audit repairs it. It must not stop the commit of its replica.
        }
    }
}
