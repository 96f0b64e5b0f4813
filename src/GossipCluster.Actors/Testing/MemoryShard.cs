using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Shards;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Testing;

/// <summary>Runs the real <see cref="Shard"/> without disk, network and ActorSystem. The thread of a sender processes the mailbox.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "MA0097", Justification = "Akka defines how actor references compare.")]
internal sealed class MemoryShard : MinimalActorRef, IOutboxSink
{
    /// <summary>The message for everything that depends on time.</summary>
    public static readonly object Tick = new();

    private readonly ConcurrentQueue<object> _mailbox = new();
    private readonly Outbox _outbox = new();
    private readonly Shard _shard;
    private int _queued;

    public MemoryShard(NodeName self, TimeProvider clock)
    {
        _shard = ShardActor.CreateShard(self, 0, 1, new ShardOptions(), _outbox, clock, NoLogger.Instance);
        _shard.Parts.Replicas.Assume(new ReplicaId(self, 2));
    }

    public override ActorPath Path => Nobody.Instance.Path;

    public override IActorRefProvider Provider => Nobody.Instance.Provider;

    protected override void TellInternal(object message, IActorRef sender)
    {
        _mailbox.Enqueue(message);
        if (Interlocked.Increment(ref _queued) > 1) return;
        do
        {
            _mailbox.TryDequeue(out var next);
            _shard.Now = NodeClock.Now;
            Handle(next!);
            for (EndTurn(); _shard.HasSlices; EndTurn()) _shard.Parts.Work.Step();
            _outbox.Flush(this);
        }
        while (Interlocked.Decrement(ref _queued) > 0);
    }

    private void EndTurn()
    {
        _shard.RunEffects();
        _shard.EndTurn();
    }

    private void Handle(object message)
    {
        switch (message)
        {
            case IPendingRequest request: request.Start(_shard, _outbox); break;
            case ShardCommand command: command.Run(_shard); break;
            case FeedCommand command: command.Run(_shard.Parts.Subscriptions); break;
            case StagedBatch staged: _shard.Durable(staged.Replica, staged.Batch, 0); break;
            case ShardView view: _shard.See(view); break;
            case var _ when message == Tick:
                _shard.Tick();
                _shard.RunEffects();
                _shard.Check();
                break;
        }
    }

    void IOutboxSink.Append(ImmutableArray<StagedBatch> batches)
    {
        foreach (var staged in batches) TellInternal(staged, this);
    }

    void IOutboxSink.TellStorage(object message)
    {
        // Facts matter only after a restart.
    }

    void IOutboxSink.Report(RepairReport report)
    {
        // A node without peers has nothing to repair.
    }

    void IOutboxSink.Send(NodeName to, Lane lane, PooledBytes run) =>
        throw new System.Diagnostics.UnreachableException("A node in memory has no peers.");
}
