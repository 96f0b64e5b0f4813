using System.Collections.Immutable;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Shards;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Hosting;

/// <summary>One node of a <see cref="Rehearsal"/>: a real shard with its outbox, inbox and schedule, but without a disk.</summary>
internal sealed class RehearsalNode : IOutboxSink, ISyncEffects
{
    private readonly Rehearsal _rehearsal;
    private readonly ShardView _view;
    private readonly Outbox _outbox = new();
    private readonly Random _random = new(Seed: 1);
    private readonly Shard _shard;
    private readonly ShardInbox _inbox;
    private readonly SyncSchedule _schedule;

    public RehearsalNode(Rehearsal rehearsal, ShardView view)
    {
        _rehearsal = rehearsal;
        _view = view;
        var options = new ShardOptions();
        _shard = new Shard(new ShardContext(Name, 0, 1, options, _outbox, TimeOfDay, NextRandom), AuditJournal.Silent);
        _inbox = new ShardInbox(_shard, _outbox, HeapUse.OfProcess);
        _schedule = new SyncSchedule(options.Repair, shardCount: 1, ShardRules.Default, this, TimeOfDay, NextRandom());
    }

    public NodeName Name => _view.Self;

    public void Start(IEnumerable<NodeName> peers)
    {
        Do(shard => shard.Adopt([], position: 0, []));
        Do(shard => shard.Parts.Replicas.Assume(new ReplicaId(Name, NextRandom())));
        Do(shard => shard.See(_view));
        foreach (var peer in peers) Do(shard => shard.SeeReachability(peer, isReachable: true));
    }

    public void Check()
    {
        Do(shard => shard.Check());
        _shard.Count();
        _schedule.StartPeriod(_rehearsal.Now);
    }

    /// <summary>Passes an input to the shard, as one turn.</summary>
    public void Do(Action<Shard> input)
    {
        _shard.Now = _rehearsal.Now;
        input(_shard);
        _shard.RunEffects();
        _shard.EndTurn();
        _outbox.Flush(this);
    }

    void IOutboxSink.Append(ImmutableArray<StagedBatch> batches)
    {
        foreach (var staged in batches) _rehearsal.Post(() => Do(shard => shard.Durable(staged.Replica, staged.Batch, position: 0)));
    }

    void IOutboxSink.TellStorage(object message)
    {
        // Facts matter only after a restart.
    }

    void IOutboxSink.Send(NodeName to, Lane lane, PooledBytes run)
    {
        var peer = _rehearsal.NodeOf(to);
        var arrived = new LinkProtocol.Arrived(Name, [.. EnvelopesIn(run.Memory)], ClockAhead: TimeSpan.Zero, run);
        _rehearsal.Post(() => peer.Do(_ => peer._inbox.Receive(arrived)));
    }

    void IOutboxSink.Report(RepairReport report)
    {
        if (report is not HintReport) _rehearsal.Post(() => _schedule.Receive(report, _rehearsal.Now));
    }

    void ISyncEffects.Order(int shard, RepairOrder order) => _rehearsal.Post(() => Do(own => own.Follow(order)));

    void ISyncEffects.Send(NodeName to, SummaryMessage message) =>
        _rehearsal.Post(() => _rehearsal.NodeOf(to)._schedule.Receive(Name, message, _rehearsal.Now));

    private static IEnumerable<LinkProtocol.Envelope> EnvelopesIn(ReadOnlyMemory<byte> run)
    {
        while (!run.IsEmpty && MessageRun.TryNext(ref run, out var kind, out var body))
        {
            var reader = new WireReader(body.Span);
            var n = reader.ReadInt(ReplicaAddress.NMax, "n_val");
            var partition = reader.ReadInt(0, "a partition");
            yield return new LinkProtocol.Envelope((MessageKind)kind, new ReplicaAddress(n, partition), body[reader.Position..]);
        }
    }

    private DateTimeOffset TimeOfDay() => DateTimeOffset.UnixEpoch + TimeSpan.FromDays(1) + _rehearsal.Now;

    private ulong NextRandom() => (ulong)_random.NextInt64(2, long.MaxValue);
}
