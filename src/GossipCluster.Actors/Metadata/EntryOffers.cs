using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>Chooses the members to which a new node offers its ring entry.</summary>
/// <remarks>
/// The node does not store that entry itself. It learns it from a member, like any other entry. Suppose that a node entered the ring alone,
/// and was cut off before any member knew of it. It would accept writes while the others settle ids without it, so an increment that was
/// retried on both sides would count twice. A member that has the entry prevents that, because settling ignores the answers of a member
/// that sees another ring.
/// <para>
/// The cost is one more exchange of metadata. A new node is not ready until it has reached a member that can write to its disk.
/// </para>
/// </remarks>
internal sealed class EntryOffers(LocalNode node)
{
    private int _turn;

    /// <summary>True if this node has formed the cluster, and stopped before its own ring entry was on disk.</summary>
    public bool IsFounderWithoutRing(MetadataTable table) =>
        table.Find(MetadataName.Cluster)?.Author == node.Name && table.Ring(node.Cluster.PartitionCount).Members.IsEmpty;

    /// <summary>The members that have answered, and one of the others in turn. Any of them may be away or have a full disk.</summary>
    public List<Address> NextReceivers(MetadataTable table, IReadOnlyCollection<Address> answered)
    {
        var members = table.Ring(node.Cluster.PartitionCount).Members;
        var addresses = members.Select(member => PeerFactsValue.In(table, member.Name)?.Remote).OfType<Address>().ToList();
        var receivers = addresses.Intersect(answered).ToList();
        var others = addresses.Except(answered).ToList();
        if (others.Count == 0) return receivers;

        _turn = (_turn + 1) % others.Count;
        return [.. receivers, others[_turn]];
    }
}
