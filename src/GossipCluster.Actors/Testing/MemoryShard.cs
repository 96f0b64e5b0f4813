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

namespace GossipCluster.Actors.Testing;

/// <summary>Runs the real <see cref="Shard"/> without disk, network and ActorSystem. The thread of a sender processes the mailbox.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "MA0097", Justification = "Akka defines how actor references compare.")]
internal sealed class MemoryShard : MinimalActorRef, IOutboxSink
{
    /// <summary>The message for everything that depends on time.</summary>
    public static readonly object Tick = new();

    private readonly ConcurrentQueue<object> _mailbox = new();
    private readonly Outbox _outbox = new(new JoinTraces());
    private readonly Shard _shard;
    private int _queued;

    public MemoryShard(NodeName self, TimeProvider clock)
    {
        _shard = new Shard(self, 0, 1, new ShardOptions(), _outbox, clock.GetUtcNow, static () => (ulong)Random.Shared.NextInt64(1, long.MaxValue), new AuditJournal(NoLogger.Instance, self));
        _shard.Assume(new ReplicaId(self, 2), NodeClock.Now);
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
            Handle(next!, NodeClock.Now);
            while (_shard.HasSlices) _shard.RunSlice(NodeClock.Now);
            _outbox.Flush(this);
        }
        while (Interlocked.Decrement(ref _queued) > 0);
    }

    private void Handle(object message, TimeSpan now)
    {
        var request = _shard.NextRequest();
        if (message is IPendingRequest pending) _outbox.Expect(request, pending);
        switch (message)
        {
            case PendingWrite write: _shard.Write(request, write.Command, write.Address, null, now); break;
            case PendingRead read: _shard.Read(request, read.Command, read.Address, null, now); break;
            case PendingListing list: _shard.List(request, list.N, list.Type, list.Bucket, now, list.Partition); break;
            case StagedBatch staged: _shard.Durable(staged.Replica, staged.Batch, 0, now); break;
            case ShardView view: _shard.See(view, now); break;
            case FeedProtocol.Open open: _shard.OpenFeed(open.Hub, now); break;
            case FeedProtocol.Close close: _shard.CloseFeed(close.Hub, now); break;
            case FeedProtocol.Attach attach: _shard.AttachWatcher(attach.Watch.Hub, attach.Watch, attach.Request, now); break;
            case FeedProtocol.Detach detach: _shard.DetachWatcher(detach.Watch, now); break;
            case FeedProtocol.Consumed consumed: _shard.FeedPartConsumed(consumed.Call, consumed.Number, now); break;
            case var _ when message == Tick:
                _shard.Tick(now);
                _shard.Check(now);
                break;
        }
    }

    void IOutboxSink.Append(ImmutableArray<StagedBatch> batches)
    {
        foreach (var staged in batches) TellInternal(staged, this);
    }

    void IOutboxSink.Put(StorageProtocol.PutFact fact)
    {
        // Facts matter only after a restart.
    }

    void IOutboxSink.Send(NodeName to, Lane lane, ReadOnlyMemory<byte> run) => throw new System.Diagnostics.UnreachableException("A node in memory has no peers.");
}
