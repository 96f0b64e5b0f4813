using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>Finds the members with which a new primary must sync. For the others, an <see cref="Inventory"/> replaces the sync.</summary>
internal sealed class SyncSources(ShardContext shard, HostedReplicas replicas, Inquiries inquiries) : ShardPart
{
    // The members that hold something of a new primary's partition, although they are no primaries of it.
    private readonly HashSet<(HostedReplica Hosted, NodeName Node)> _holders = [];

    // The members that were asked, and have not answered in this ring.
    private readonly Dictionary<NodeName, TimeSpan> _askedAt = [];

    public IEnumerable<NodeName> Of(HostedReplica hosted) => hosted.Protocol.Role.OtherMembers.Where(node => IsSource(hosted, node));

    public override void ViewChanged(ShardView before)
    {
        if (before.Ring.Version == shard.View.Ring.Version) return;
        _holders.Clear();
        _askedAt.Clear();
    }

    internal override void ReachabilityChanged(NodeName node, bool isReachable) => _askedAt.Remove(node);

    internal override void Review()
    {
        var newPrimaries = replicas.All.Where(hosted => hosted.Protocol.Role is { IsPrimary: true, IsNew: true }).ToList();
        if (newPrimaries.Count == 0) return;
        foreach (var node in newPrimaries[0].Protocol.Role.OtherMembers.Where(IsDue))
        {
            var open = newPrimaries.FindAll(hosted => !hosted.Protocol.Role.HasSyncedInRing(node) && !IsSource(hosted, node));
            if (open.Count == 0) continue;

            var syncs = open.ConvertAll(hosted => (hosted, hosted.Protocol.Sync.NextRequest()));
            _askedAt[node] = shard.Now;
            inquiries.Ask(node, inventory => Receive(inventory, syncs));
        }
    }

    private bool IsSource(HostedReplica hosted, NodeName node) =>
        !inquiries.MayBeEmpty(node, hosted.Address) || _holders.Contains((hosted, node));

    /// <summary>Half an interval, so that a timer that fires a little early does not cost a whole one.</summary>
    private bool IsDue(NodeName node) => shard.Reaches(node) && shard.Rules.SyncsWith(node)
        && (!_askedAt.TryGetValue(node, out var askedAt) || shard.Now - askedAt >= shard.Options.Repair.SyncInterval / 2);

    private void Receive(Inventory inventory, List<(HostedReplica Hosted, long Request)> syncs)
    {
        var node = inventory.Node;
        var holdersBefore = _holders.Count;
        var isAnswered = true;
        foreach (var (hosted, request) in syncs)
        {
            if (inventory.FindEmpty(hosted.Address) is not { } empty)
            {
                _holders.Add((hosted, node));
                continue;
            }

            isAnswered &= empty.RingVersion == shard.View.Ring.Version;
            hosted.Protocol.Role.NoteSync(node, request, empty.Stamp);

            // Other parts wait for the last few members at most, so a thousand syncs need not wake them a thousand times.
            if (_askedAt.Count <= ReplicaAddress.NMax) shard.Enqueue(hosted.Address, new ReplicaEffect.Synced(node, request));
        }

        if (isAnswered) _askedAt.Remove(node);
        if (_holders.Count > holdersBefore) shard.Effects.Report(new SyncsChanged(shard.Index));
    }
}
