using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>A node of a <see cref="LargeCluster"/>: real shards and the rules of anti-entropy, on a disk that never fails.</summary>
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

    public LargeNode(LargeCluster cluster, NodeName name, int shardCount)
    {
        _cluster = cluster;
        Name = name;
        _shards = [.. Enumerable.Range(0, shardCount).Select(index => NewShard(index, shardCount))];
        _isTicking = new bool[shardCount];
        _schedule = new SyncSchedule(Options.Repair, shardCount, ShardRules.Default, this, () => cluster.WallClock, cluster.Random());
        _targets = new HintTargets(shardCount);
        cluster.After(Options.Repair.SyncInterval * (cluster.Random() % 1000 / 1000.0), Check);
    }

    public NodeName Name { get; }

    /// <summary>True while the node does nothing and receives nothing. It keeps its state.</summary>
    public bool IsAway { get; set; }

    public IEnumerable<HostedReplica> Replicas => _shards.SelectMany(shard => shard.Parts.Replicas.All);

    public int ShardCount => _shards.Length;

    public void See(Ring ring) => DoAll(shard => shard.See(new View(_cluster, Name, ring) { LimitNVals = [3] }));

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

        _isTicking[index] = true;
        _cluster.After(shard.HasSlices ? TimeSpan.Zero : TickInterval, () => Tick(index));
    }

    public void Persist(ReplicaAddress replica, Batch batch) =>
        _cluster.After(LargeCluster.Delay, () => Do(replica.Partition, shard => shard.Durable(replica, batch, position: 0)));

    public void PutFact(string name, ReadOnlyMemory<byte> value)
    {
        // No node restarts, so nothing reads a fact.
    }

    public void Send(NodeName to, ReplicaAddress replica, PeerMessage message) =>
        _cluster.Send(this, to, message, node => node.Do(replica.Partition, shard => shard.Receive(Name, replica, message, bytes: 100)));

    public void Send(NodeName to, ReplicaAddress replica, CoordinationMessage message) => _cluster.Send(
        this, to, message, node => node.Do(replica.Partition, shard => shard.Receive(Name, replica, message, TimeSpan.Zero, trace: null)));

    public int Send(NodeName to, ReplicaAddress replica, AuditProtocol.Message message)
    {
        _cluster.Send(this, to, message, node => node.Do(replica.Partition, shard => shard.Receive(Name, replica, message, bytes: 100)));
        return 100;
    }

    public void Send(NodeName to, SummaryMessage message) =>
        _cluster.Send(this, to, message, node => node._schedule.Receive(Name, message, _cluster.Now));

    public void Notify(in FeedNotice notice) => throw new InvalidOperationException("Nobody watches a large cluster.");

    public void Report(RepairReport report) => _cluster.After(TimeSpan.Zero, () =>
    {
        if (report is HintReport hints) _targets.Receive(hints).ForEach(UpdateDelivery);
        else _schedule.Receive(report, _cluster.Now);
    });

    public void Order(int shard, RepairOrder order) => _cluster.After(TimeSpan.Zero, () => Do(shard, own => own.Follow(order)));

    private Shard NewShard(int index, int count)
    {
        var context = new ShardContext(Name, index, count, Options, this, () => _cluster.WallClock, _cluster.Random);
        var shard = new Shard(context, new SimJournal());
        shard.Adopt([], position: 0, []);
        shard.Parts.Replicas.Assume(new ReplicaId(Name, Generation: 2));
        return shard;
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
        _cluster.After(Options.Repair.SyncInterval, Check);
        if (IsAway) return;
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

    private sealed record View(LargeCluster Cluster, NodeName Self, Ring Ring) : ShardView(Self, Ring)
    {
        public override bool Can(NodeName peer, Capability capability) =>
            capability != Capability.Inventories || !Cluster.Older.Contains(peer);
    }
}
