using System.Text.Json;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Indexes;

/// <summary>Finds in the items of a document the values under which one member is indexed.</summary>
/// <remarks>The result does not depend on the time. So the entries that an index must remove follow from the old items.</remarks>
internal sealed class MemberItems(IndexedMember member, ReplicaTable table, IndexRules rules)
{
    /// <summary>More values become <see cref="IndexValue.LongArray"/>. That limits the time and memory of one write.</summary>
    public const int ValuesMax = 4096;

    private readonly byte[] _plainPlace = PlaceOf(member, canExpire: false);
    private readonly byte[] _timedPlace = PlaceOf(member, canExpire: true);

    /// <summary>True if two states are known to have the same values. A sum also depends on items elsewhere in the key.</summary>
    public bool AreSame(ItemTree one, ItemTree other)
    {
        var place = PlaceIn(one);
        var others = other.Below(PlaceIn(other));
        foreach (ref readonly var item in one.Below(place))
        {
            if (item.Path[place.Length] >= ItemPath.Field || !others.MoveNext()) return false;
            if (!item.Path.SequenceEqual(others.Current.Path) || !item.Payload.SequenceEqual(others.Current.Payload)) return false;
        }

        return !others.MoveNext();
    }

    /// <summary>The <see cref="IndexValue"/>s of all versions and appends, or the sums if there are increments. They may repeat.</summary>
    public List<byte[]> ValuesOf(ItemTree tree, out bool hasIncrements)
    {
        var place = PlaceIn(tree);
        List<byte[]> values = [];
        hasIncrements = false;
        foreach (ref readonly var item in tree.Below(place))
        {
            var below = item.Path[place.Length..];
            hasIncrements = below is [ItemPath.Field, (byte)DataType.Counter, ..];
            if (below[0] >= ItemPath.Field || values.Count > ValuesMax) break;
            if (rules.Indexes(item, tree)) Add(new DocumentItem(item.Payload).Text, values);
        }

        if (hasIncrements) values = SumsOf(tree, place);
        return values.Count > ValuesMax ? [IndexValue.LongArray] : values;
    }

    /// <summary>What this replica shows, and what it will show each time that some of the member's items have expired.</summary>
    private List<byte[]> SumsOf(ItemTree tree, byte[] place)
    {
        List<byte[]> values = [];
        for (var now = 0L; now < Lifespan.Never && values.Count <= ValuesMax;)
        {
            var walk = new SumWalk(tree, table, KeyNotes.Of(tree, table, now), place);
            Add(walk.Read().Span, values);
            now = Math.Max(now + 1, walk.ValidUntil);
        }

        return values;
    }

    private static void Add(ReadOnlySpan<byte> text, List<byte[]> values)
    {
        if (text.IsEmpty) return;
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

    private byte[] PlaceIn(ItemTree tree) => !tree.IsEmpty && ItemPath.IsTimed(tree.RootByte) ? _timedPlace : _plainPlace;

    private static byte[] PlaceOf(IndexedMember member, bool canExpire)
    {
        var path = new ItemPath.Builder();
        path.Start(ItemPath.RootOf(DataType.Document, canExpire));
        foreach (var name in member.Names) path.EnterField(DocumentPath.Member(name));
        return path.Bytes.ToArray();
    }
}
