using GossipCluster.Core.Data.Indexes;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Documents;

/// <summary>Finds in the items of a document the values under which one member is indexed.</summary>
internal sealed class IndexedItems(IndexedMember member, ReplicaTable table, IndexRules rules) : MemberItems
{
    private readonly byte[] _plainPlace = PlaceOf(member, canExpire: false);
    private readonly byte[] _timedPlace = PlaceOf(member, canExpire: true);

    /// <summary>The JSON of all versions and appends, hidden or not. If the member has increments, that of its sums instead.</summary>
    public override List<ReadOnlyMemory<byte>> TextsOf(ItemTree tree, out bool hasIncrements)
    {
        var place = PlaceIn(tree);
        List<ReadOnlyMemory<byte>> texts = [];
        hasIncrements = false;
        foreach (ref readonly var item in tree.Below(place))
        {
            var below = item.Path[place.Length..];
            hasIncrements = below is [ItemPath.Field, (byte)DataType.Counter, ..];
            if (below[0] >= ItemPath.Field || texts.Count > ValuesMax) break;
            if (rules.Indexes(item, tree) && MemberVersion.Of(item).Text is { IsEmpty: false } text) texts.Add(text);
        }

        return hasIncrements ? SumsOf(tree, place) : texts;
    }

    /// <summary>What this replica shows, and what it will show each time that some of the member's items have expired.</summary>
    private List<ReadOnlyMemory<byte>> SumsOf(ItemTree tree, byte[] place)
    {
        List<ReadOnlyMemory<byte>> texts = [];
        for (var now = 0L; now < Lifespan.Never;)
        {
            var walk = new SumWalk(tree, table, KeyNotes.Of(tree, table, now), place);
            if (walk.Read() is { IsEmpty: false } text) texts.Add(text);
            now = Math.Max(now + 1, walk.ValidUntil);
        }

        return texts;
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
