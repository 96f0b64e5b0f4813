using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Wire;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>A node of a <see cref="LargeCluster"/>: real shards and anti-entropy, on a disk that never fails.</summary>
internal sealed class LargeNode : IShardEffects, ISyncEffects
{
    private static readonly ShardOptions Options = new();
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(20);

    private readonly LargeCluster _cluster;
    private readonly Shard[] _shards;
    private readonly bool[] _isTicking;
    private readonly SyncSchedule _schedule;
    private readonly HintTargets _targets;
    private readonly Dictionary<NodeName, HintDelivery> _deliveries = [];
    private readonly ShardRules _rules;
    private readonly ReplicaId _identity;
    private Membership? _membership;
    private TimeSpan _busyUntil;

    public LargeNode(LargeCluster cluster, int index, bool isFounder)
    {
        _cluster = cluster;
        _rules = isFounder ? new FounderRules() : ShardRules.Default;
        Index = index;
        Name = NodeName.Of($"n{index}");
        _identity = new ReplicaId(Name, cluster.Random());
        var shardCount = cluster.Plan.ShardCountOf(index);
        _shards = [.. Enumerable.Range(0, shardCount).Select(shard => NewShard(shard, shardCount))];
        _isTicking = new bool[shardCount];
        _schedule = new SyncSchedule(Options.Repair, shardCount, ShardRules.Default, this, () => cluster.WallClock, cluster.Random());
        _targets = new HintTargets(shardCount);
        Links = new LargeLinks(cluster, this, incarnation: 1);
        Gossip = new LargeGossip(cluster, this);
        cluster.Every(Options.Repair.SyncInterval, Check);
        if (!isFounder) DoAll(shard => Adopt(shard, [], []));
    }

    public int Index { get; }

    public NodeName Name { get; }

    public LargeLinks Links { get; }

    public LargeGossip Gossip { get; }

    /// <summary>True while the node does nothing and receives nothing. It keeps its state.</summary>
    public bool IsAway { get; set; }

    public IEnumerable<HostedReplica> Replicas => _shards.SelectMany(shard => shard.Parts.Replicas.All);

    public int ShardCount => _shards.Length;

    /// <summary>Starts the shards of a founder from a disk on which each primary has synced and has its voters.</summary>
    public void Found(Membership membership)
    {
        var ring = membership.Ring;
        var replicas = Enumerable.Range(0, ring.PartitionCount)
            .Where(partition => ring.PreferenceList(partition).IsPrimary(Name, LargeCluster.N))
            .ToDictionary(partition => new ReplicaAddress(LargeCluster.N, partition), partition => FoundedReplica(ring, partition));
        var synced = new WireWriter();
        synced.WriteVarint((ulong)ring.Version);
        synced.WriteByte(3);
        var facts = replicas.Keys.ToDictionary(address => $"synced/{address}", _ => (ReadOnlyMemory<byte>)synced.ToArray());
        DoAll(shard => Adopt(shard, replicas, facts));
        foreach (var peer in Links.Reachable) DoAll(shard => shard.SeeReachability(peer, isReachable: true));
        See(membership);
    }

    public void See(Membership membership)
    {
        if (membership == _membership) return;
        _membership = membership;
        Links.Learn(membership.Names);
        Gossip.Learn(membership.Peers);
        DoAll(shard => shard.See(new View(Name, membership.Ring) { LimitNVals = [LargeCluster.N] }));
    }

    public void SeeReachability(NodeName peer, bool isReachable)
    {
        if (!isReachable) _cluster.NoteUnreachable(this, peer);
        if (_membership is null) return;
        DoAll(shard => shard.SeeReachability(peer, isReachable));
        Gossip.SeeReachability(peer, isReachable);
    }

    /// <summary>True if the node sees a ring, and its primaries have their data and voters.</summary>
    public bool HasSettled(Ring ring, bool isWhole) => _membership?.Ring.Version == ring.Version && Replicas.All(hosted =>
    {
        var role = hosted.Protocol.Role;
        if (!role.IsPrimary) return !hosted.HoldsData || !isWhole;
        var hasMajority = role.Primaries.Count(primary => !_cluster[primary].IsAway) > role.Primaries.Count / 2;
        var hasVoters = hosted.Replica.Voters.GroupOf(VoterGroup.Common).Configuration.Consists([.. role.Primaries]);
        return (!isWhole || !role.IsNew) && (!hasMajority || (role.HasSynced && hasVoters));
    });

    public void DoAll(Action<Shard> input)
    {
        for (var index = 0; index < _shards.Length; index++) Do(index, input);
    }

    /// <summary>Passes an input to the shard of a partition, as one turn.</summary>
    public void Do(int partition, Action<Shard> input)
    {
        if (IsAway) return;
        var index = partition % _shards.Length;
        var shard = _shards[index];
        shard.Now = _cluster.Now;
        input(shard);
        shard.RunEffects();
        shard.EndTurn();
        if (_isTicking[index] || !(shard.IsBusy || shard.HasSlices)) return;

        if (shard.IsBusy && _cluster.Plan.ReportsRequests) Links.NoteRequests();
        _isTicking[index] = true;
        _cluster.After(shard.HasSlices ? TimeSpan.Zero : TickInterval, () => Tick(index));
    }

    public void Persist(ReplicaAddress replica, Batch batch) =>
        _cluster.After(LargeCluster.Delay, () => Do(replica.Partition, shard => shard.Durable(replica, batch, position: 0)));

    public void Load(Core.Data.Items.RowLoad load) => Assert.Fail("No key is cold.");

    public void AskForSnapshot(ReplicaAddress replica) => Assert.Fail("No key is cold.");

    public void SweepRows(ReplicaAddress replica, long set, IReadOnlyList<long> needed) => Assert.Fail("No key is cold.");

    public void PutFact(string name, ReadOnlyMemory<byte> value)
    {
        // No node restarts, so nothing reads a fact.
    }

    public void Send(NodeName to, ReplicaAddress replica, PeerMessage message) =>
        Links.Send(to, message, node => node.Take(replica, shard => shard.Receive(Name, replica, message, bytes: 100)));

    public void Send(NodeName to, ReplicaAddress replica, CallMessage message) => Links.Send(
        to, message, node => node.Take(replica, shard => shard.Receive(Name, replica, message, TimeSpan.Zero, trace: null)));

    public int Send(NodeName to, ReplicaAddress replica, AuditProtocol.Message message)
    {
        Links.Send(to, message, node => node.Take(replica, shard => shard.Receive(Name, replica, message, bytes: 100)));
        return 100;
    }

    public void Send(NodeName to, SummaryMessage message) =>
        Links.Send(to, message, node => node._schedule.Receive(Name, message, _cluster.Now));

    public void Notify(in FeedNotice notice) => throw new InvalidOperationException("Nobody watches a large cluster.");

    public void Report(RepairReport report) => _cluster.After(TimeSpan.Zero, () =>
    {
        if (report is HintReport hints) _targets.Receive(hints).ForEach(UpdateDelivery);
        else _schedule.Receive(report, _cluster.Now);
    });

    public void Order(int shard, RepairOrder order) => _cluster.After(TimeSpan.Zero, () => Do(shard, own => own.Follow(order)));

    private void Take(ReplicaAddress replica, Action<Shard> receive)
    {
        if (_cluster.Plan.MessageCost == TimeSpan.Zero)
        {
            Do(replica.Partition, receive);
            return;
        }

        if (_busyUntil < _cluster.Now) _busyUntil = _cluster.Now;
        _busyUntil += _cluster.Plan.MessageCost;
        _cluster.After(_busyUntil - _cluster.Now, () => Do(replica.Partition, receive));
    }

    private Shard NewShard(int index, int count)
    {
        var context = new ShardContext(Name, index, count, Options, this, () => _cluster.WallClock, _cluster.Random) { Rules = _rules };
        return new Shard(context, new SimJournal());
    }

    private void Adopt(Shard shard, Dictionary<ReplicaAddress, Replica> replicas, Dictionary<string, ReadOnlyMemory<byte>> facts)
    {
        shard.Adopt(replicas, position: 0, facts);
        shard.Parts.Replicas.Assume(_identity);
    }

    /// <summary>The id of each founder's disk is its index plus one.</summary>
    private Replica FoundedReplica(Ring ring, int partition)
    {
        var primaries = ring.PreferenceList(partition).Members.Take(LargeCluster.N);
        var list = new Configuration(Number: 1, Id: 1, [.. primaries.Select(node => new Voter(node, (ulong)_cluster[node].Index + 1))]);
        var replica = new Replica(_identity, Options.Replica);
        replica.Pending.StageVoters(new VoterState((ulong)Index + 1, [new VoterGroup(VoterGroup.Common, list)]));
        replica.Commit(replica.Seal());
        return replica;
    }

    private void Tick(int index)
    {
        _isTicking[index] = false;
        Do(index, shard =>
        {
            if (shard.HasSlices) shard.Parts.Work.Step();
            shard.Tick();
        });
    }

    private void Check()
    {
        if (IsAway || _membership is null) return;
        DoAll(shard => shard.Check());
        _schedule.StartPeriod(_cluster.Now);
        foreach (var delivery in _deliveries.Values) delivery.Repeat(_cluster.Now).ForEach(Offer);
    }

    private void UpdateDelivery(NodeName target)
    {
        var waiting = _targets.For(target);
        if (waiting.Hints.IsEmpty)
        {
            _deliveries.Remove(target);
            return;
        }

        _deliveries.TryAdd(target, new HintDelivery(Options.Repair.SyncInterval, ShardRules.Default));
        _deliveries[target].Update(waiting, _cluster.Now).ForEach(Offer);
    }

    private void Offer(RepairOrder.OfferHints offer) => Order(offer.Replica.Partition, offer);

    private sealed class FounderRules : ShardRules
    {
        public override bool NeedsFirstCensus => false;
    }

    private sealed record View(NodeName Self, Ring Ring) : ShardView(Self, Ring)
    {
        public override bool Can(NodeName peer, Capability capability) => true;
    }
}
