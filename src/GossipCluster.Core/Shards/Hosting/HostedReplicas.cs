using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>The replicas of a shard: creates them, and passes the ring, the replica id and the results of the disk to them.</summary>
/// <remarks>
/// A node that only forwards a request still creates an empty replica object for it, a <i>stand-in</i>, and keeps that until the ring
/// changes.
/// </remarks>
public sealed class HostedReplicas : ShardPart
{
    private readonly Dictionary<ReplicaAddress, HostedReplica> _all = [];

    // Empty replicas for requests that this node only passes on. They have no id and nothing on disk, so they can be dropped at any time.
    private readonly Dictionary<ReplicaAddress, HostedReplica> _standIns = [];
    private NodeName[] _otherMembers = [];
    private HostedReplica? _lastDurable;
    private readonly ShardContext _shard;
    private readonly HintRoom _hintRoom;
    private readonly IRepairRate _rate;
    private readonly Inquiries _inquiries;
    private readonly RowLoads _rows;

    internal HostedReplicas(ShardContext shard, HintRoom hintRoom, IRepairRate rate, Inquiries inquiries, RowLoads rows)
    {
        _rows = rows;
        _shard = shard;
        _hintRoom = hintRoom;
        _rate = rate;
        _inquiries = inquiries;
    }

    /// <summary>The replicas that exist.</summary>
    public Dictionary<ReplicaAddress, HostedReplica>.ValueCollection All => _all.Values;

    /// <summary>The approximate memory that items and logs take, in bytes. O(replicas).</summary>
    internal long HeldBytes => _all.Values.Sum(hosted => hosted.Replica.HeldBytes);

    /// <summary>The sums of <see cref="Replica.KeyBytes"/> and <see cref="Replica.QueuedBytes"/>. Cached rows count as queued.</summary>
    internal (long Keys, long Queued) Memory
    {
        get
        {
            var sums = (Keys: 0L, Queued: _rows.Cache.Bytes);
            foreach (var hosted in _all.Values)
            {
                sums.Keys += hosted.Replica.KeyBytes;
                sums.Queued += hosted.Replica.QueuedBytes;
            }

            return sums;
        }
    }

    /// <inheritdoc cref="Replica.UnpackedBytes"/>
    internal long UnpackedBytes => _all.Values.Sum(hosted => hosted.Replica.UnpackedBytes);

    internal void Add(ReplicaAddress address, Replica replica) => _all[address] = Create(address, replica);

    /// <summary>Null if the shard has no such replica.</summary>
    public HostedReplica? Find(ReplicaAddress address) => _all.GetValueOrDefault(address);

    /// <summary>Returns the replica, and creates it if necessary.</summary>
    internal HostedReplica this[ReplicaAddress address]
    {
        get
        {
            if (_all.TryGetValue(address, out var hosted)) return hosted;

            if (!_standIns.Remove(address, out hosted)) hosted = CreateEmpty(address);
            _all.Add(address, hosted);
            if (_shard.Identity is { } identity) hosted.Protocol.Ids.Assume(identity);
            return hosted;
        }
    }

    /// <summary>Returns the replica, or a stand-in. A part that keeps a stand-in names it in <see cref="ShardPart.InUse"/>.</summary>
    public HostedReplica ForRequest(ReplicaAddress address)
    {
        if (_all.TryGetValue(address, out var hosted) || _standIns.TryGetValue(address, out hosted)) return hosted;
        if (_shard.View.HasRing && _shard.IsPrimary(address, _shard.Self)) return this[address];

        hosted = CreateEmpty(address);
        _standIns.Add(address, hosted);
        return hosted;
    }

    /// <summary>Makes a stand-in the replica of its partition, because this node is about to run a request on it.</summary>
    internal void Keep(HostedReplica hosted)
    {
        if (hosted.Protocol.IsPrimary) return;
        var kept = this[hosted.Address];
        if (kept != hosted) throw new UnreachableException("A stand-in in use was dropped.");
    }

    /// <inheritdoc/>
    public override void AddRoutes(Routes routes) => routes.On<ReplicaEffect.Synced>((at, _) => SyncedFacts.Note(_shard, this[at.Replica]));

    internal override void Adopt(IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> facts)
    {
        var synced = SyncedFacts.Read(facts);
        foreach (var hosted in _all.Values) hosted.SyncedOnDisk = synced.GetValueOrDefault(hosted.Address, SyncedRing.None);
    }

    /// <inheritdoc/>
    public override void ViewChanged(ShardView before)
    {
        _otherMembers = [.. _shard.View.Ring.Members.Select(member => member.Name).Where(name => name != _shard.Self)];
        var priorities = _shard.View.Priorities;
        var hasOtherPriorities = before.Priorities.Count != priorities.Count || !before.Priorities.All(priorities.Contains);
        if (before.Ring.Version != _shard.View.Ring.Version) DropUnusedStandIns();
        foreach (var hosted in _all.Values.Concat(_standIns.Values))
        {
            ShowRing(hosted);
            hosted.ForgetCandidates();
            if (hasOtherPriorities) hosted.Replica.Log.Prioritize(priorities);
        }

        foreach (var hosted in _standIns.Values.Where(hosted => hosted.Protocol.IsPrimary).ToArray()) _ = this[hosted.Address];
        OpenPrimaries();
    }

    internal override void ReachabilityChanged(NodeName node, bool isReachable)
    {
        foreach (var hosted in _all.Values.Concat(_standIns.Values)) hosted.ForgetCandidates();
    }

    /// <inheritdoc/>
    public override void Durable(HostedReplica hosted, Batch batch)
    {
        // Otherwise each replica would keep its last batch. With large values, that is as much as the memory that is kept free.
        if (_lastDurable != hosted) _lastDurable?.Replica.Pending.ReleaseCommitted();
        _lastDurable = hosted;
        hosted.Durable(batch);
        SyncedFacts.Forget(_shard, hosted);
    }

    internal override void Lost(HostedReplica hosted) => hosted.Protocol.Lost();

    internal override void Review()
    {
        foreach (var hosted in _all.Values)
        {
            SyncedFacts.Note(_shard, hosted);
            SyncedFacts.Forget(_shard, hosted);
        }
    }

    /// <summary>From now on the replicas name their changes with this id.</summary>
    internal void Assume(ReplicaId identity)
    {
        _shard.Identity = identity;
        foreach (var hosted in _all.Values) hosted.Protocol.Ids.Assume(identity);
    }

    /// <summary>
    /// Creates replicas of which this node is a primary before they have a key. By the time of the first request they have synced and can
    /// answer "not found".
    /// </summary>
    private void OpenPrimaries()
    {
        if (!_shard.View.IsRingKnown) return;
        foreach (var n in _shard.View.NVals)
        {
            for (var partition = _shard.Index; partition < _shard.View.Ring.PartitionCount; partition += _shard.Count)
            {
                var address = new ReplicaAddress(n, partition);
                if (_shard.IsPrimary(address, _shard.Self)) _ = this[address];
            }
        }
    }

    private HostedReplica Create(ReplicaAddress address, Replica replica)
    {
        replica.Log.Prioritize(_shard.View.Priorities);
        _rows.Attach(replica.Durable.Cold);
        var timed = replica.WithTime(() => _shard.WallClock.ToUnixTimeMilliseconds());
        return new HostedReplica(_shard, address, timed, _hintRoom, _rate, _inquiries);
    }

    private HostedReplica CreateEmpty(ReplicaAddress address)
    {
        // The id is a placeholder: the first record on disk is the id that the node assumes.
        var hosted = Create(address, new Replica(new ReplicaId(_shard.Self, 1), _shard.Options.Replica));
        ShowRing(hosted);
        return hosted;
    }

    /// <summary>Otherwise each change of the ring would need the preference lists of all partitions at once.</summary>
    private void DropUnusedStandIns()
    {
        if (_standIns.Count == 0) return;
        var used = _shard.Parts.SelectMany(part => part.InUse).ToHashSet();
        foreach (var hosted in _standIns.Values.Where(hosted => !used.Contains(hosted)).ToArray())
        {
            _standIns.Remove(hosted.Address);
            foreach (var part in _shard.Parts) part.Dropped(hosted);
        }
    }

    private void ShowRing(HostedReplica hosted)
    {
        var ring = _shard.View.Ring;
        if (!_shard.View.HasRing || hosted.Address.Partition >= ring.PartitionCount) return;
        var list = ring.PreferenceList(hosted.Address.Partition);
        NodeName[] primaries = [.. list.Primaries(hosted.Address.N)];
        hosted.Protocol.ChangeRing(ring.Version, primaries, _otherMembers, list.RegionsFor(_shard.Self).First());
        hosted.Protocol.Role.WasAlone |= _shard.IsProvisional;
        hosted.Protocol.Role.Resume(hosted.SyncedOnDisk.Version, hosted.SyncedOnDisk.IsUpToDate, hosted.SyncedOnDisk.IsRingConfirmed);
        SyncedFacts.Note(_shard, hosted);
    }
}
