using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>The replicas of a shard: creates them, and passes the ring, the replica id and the results of the disk to them.</summary>
internal sealed class HostedReplicas(ShardContext shard, HintRoom hintRoom, IRepairRate rate, Inquiries inquiries) : ShardPart
{
    private readonly Dictionary<ReplicaAddress, HostedReplica> _all = [];
    private NodeName[] _otherMembers = [];

    public Dictionary<ReplicaAddress, HostedReplica>.ValueCollection All => _all.Values;

    /// <summary>The approximate memory that items and logs take, in bytes. O(replicas).</summary>
    public long HeldBytes => _all.Values.Sum(hosted => hosted.Replica.HeldBytes);

    public HostedReplica Add(ReplicaAddress address, Replica replica)
    {
        replica.Log.Prioritize(shard.View.Priorities);
        replica = replica.WithTime(() => shard.WallClock.ToUnixTimeMilliseconds());
        var hosted = new HostedReplica(shard, address, replica, hintRoom, rate, inquiries);
        _all[address] = hosted;
        return hosted;
    }

    public HostedReplica? Find(ReplicaAddress address) => _all.GetValueOrDefault(address);

    /// <summary>Returns the replica, and creates it if necessary.</summary>
    public HostedReplica this[ReplicaAddress address]
    {
        get
        {
            if (_all.TryGetValue(address, out var hosted)) return hosted;

            // The id is a placeholder: the first record on disk is the id that the node assumes.
            hosted = Add(address, new Replica(new ReplicaId(shard.Self, 1), shard.Options.Replica));
            ShowRing(hosted);
            if (shard.Identity is { } identity) hosted.Protocol.Ids.Assume(identity);
            return hosted;
        }
    }

    public override void AddRoutes(Routes routes) => routes.On<ReplicaEffect.Synced>((at, _) => SyncedFacts.Note(shard, this[at.Replica]));

    public override void Adopt(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> facts)
    {
        var synced = SyncedFacts.Read(facts);
        foreach (var hosted in _all.Values) hosted.SyncedOnDisk = synced.GetValueOrDefault(hosted.Address, SyncedRing.None);
    }

    public override void ViewChanged(ShardView before)
    {
        _otherMembers = [.. shard.View.Ring.Members.Select(member => member.Name).Where(name => name != shard.Self)];
        var priorities = shard.View.Priorities;
        var hasOtherPriorities = before.Priorities.Count != priorities.Count || !before.Priorities.All(priorities.Contains);
        foreach (var hosted in _all.Values)
        {
            ShowRing(hosted);
            hosted.ForgetCandidates();
            if (hasOtherPriorities) hosted.Replica.Log.Prioritize(priorities);
        }

        OpenPrimaries();
    }

    public override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        foreach (var hosted in _all.Values) hosted.ForgetCandidates();
    }

    public override void Durable(HostedReplica hosted, Batch batch)
    {
        hosted.Durable(batch);
        SyncedFacts.Forget(shard, hosted);
    }

    public override void Lost(HostedReplica hosted) => hosted.Protocol.Lost();

    public override void Review()
    {
        foreach (var hosted in _all.Values)
        {
            SyncedFacts.Note(shard, hosted);
            SyncedFacts.Forget(shard, hosted);
        }
    }

    /// <summary>From now on the replicas name their changes with this id.</summary>
    public void Assume(ReplicaId identity)
    {
        shard.Identity = identity;
        foreach (var hosted in _all.Values) hosted.Protocol.Ids.Assume(identity);
    }

    /// <summary>
    /// Creates replicas of which this node is a primary before they have a key. By the time of the first request they have synced and can
    /// answer "not found".
    /// </summary>
    private void OpenPrimaries()
    {
        if (!shard.View.IsRingKnown) return;
        foreach (var n in shard.View.NVals)
        {
            for (var partition = shard.Index; partition < shard.View.Ring.PartitionCount; partition += shard.Count)
            {
                var address = new ReplicaAddress(n, partition);
                if (shard.IsPrimary(address, shard.Self)) _ = this[address];
            }
        }
    }

    private void ShowRing(HostedReplica hosted)
    {
        var ring = shard.View.Ring;
        if (!shard.View.HasRing || hosted.Address.Partition >= ring.PartitionCount) return;
        var list = ring.PreferenceList(hosted.Address.Partition);
        NodeName[] primaries = [.. list.Primaries(hosted.Address.N)];
        hosted.Protocol.ChangeRing(ring.Version, primaries, _otherMembers, list.RegionsFor(shard.Self).First());
        hosted.Protocol.Role.WasAlone |= shard.IsProvisional;
        hosted.Protocol.Role.Resume(hosted.SyncedOnDisk.Version, hosted.SyncedOnDisk.IsUpToDate, hosted.SyncedOnDisk.IsRingConfirmed);
        SyncedFacts.Note(shard, hosted);
    }
}
