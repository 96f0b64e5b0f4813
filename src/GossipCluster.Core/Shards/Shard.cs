using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>Some partitions of a node: their replicas, and the requests for their keys. Pure: (state, input, now) -> effects.</summary>
/// <remarks>
/// One owner calls it, from one thread at a time. An input is a method of this class, of <see cref="Messages"/>, or of one of the
/// <see cref="Parts"/>. A turn of the owner's loop is:
/// <code>
///   for each input that waits:  set Now, pass the input, RunEffects
///   EndTurn, then send what IShardEffects has got
/// </code>
/// </remarks>
internal sealed class Shard
{
    /// <summary>While clients are busy, audits and invariant checks run one step in this many ticks.</summary>
    public const int LoadedTicksPerStep = 8;

    // With more requests than this, clients count as busy.
    private const int SlackRequestsMax = 64;

    private readonly ShardContext _shard;

    /// <summary>Creates a shard without replicas that knows nothing about the cluster yet.</summary>
    public Shard(ShardContext shard, IAuditJournal journal)
    {
        _shard = shard;
        Parts = new ShardParts(shard, journal);
        Messages = new ShardMessages(shard, Parts);
    }

    public ShardParts Parts { get; }

    public ShardMessages Messages { get; }

    /// <summary>The monotonic time of the next input. It never goes back.</summary>
    public TimeSpan Now
    {
        get => _shard.Now;
        set => _shard.Now = value;
    }

    /// <summary>True while something depends on time. Then <see cref="Tick"/> must be called every 20 ms.</summary>
    public bool IsBusy =>
        HasRequests || Parts.Work.IsBusy || Array.Exists(Parts.Admissions, kind => kind.IsBusy) || Parts.Waits.IsBusy
        || Parts.Exports.IsBusy || Parts.Hints.IsBusy || Parts.Draining.IsBusy || Parts.Handoff.IsBusy || Parts.Pacing.WaitingCount > 0
        || Parts.Audits.IsBusy || Parts.Invariants.IsBusy || Parts.FeedSources.IsBusy || Parts.Reclaiming.IsBusy;

    /// <summary>True while a client of this node or of another one waits for an answer.</summary>
    public bool HasRequests => RequestCount > 0 || Parts.Listing.Count > 0;

    /// <summary>True while long work is done in slices. Then <see cref="SlicedWork.Step()"/> should run between other inputs.</summary>
    public bool HasSlices => Parts.Work.IsBusy;

    /// <summary>True if <see cref="EndTurn"/> has something to do.</summary>
    public bool HasOpenTurn => _shard.AtEndOfTurn.Count > 0;

    /// <summary>True while something is being written to disk.</summary>
    public bool HasPending => Parts.Replicas.All.Any(hosted => hosted.Protocol.Commit.IsWriting);

    /// <summary>True while readers on any node follow changes. Then <see cref="TickFeeds"/> must be called periodically.</summary>
    public bool HasFeeds => Parts.FeedSources.HasAny || Parts.Subscriptions.Count > 0;

    private int RequestCount => Parts.Running.Count + Parts.Reads.Count + Parts.ReadAnswers.Count + Parts.Work.RequestCount;

    /// <summary>Passes on the effects that parts have queued, and those that follow from them.</summary>
    public void RunEffects()
    {
        while (_shard.Queue.TryDequeue(out var next))
        {
            switch (next.Effect)
            {
                case Resumed resumed: resumed.Request.Continue(resumed.Refusal); break;
                case PassedOn passed: Parts.Requests.Begin(passed); break;
                case MadePlain plain: Parts.Requests.Begin(plain.Client, plain.Command, next.Replica, trace: null); break;
                case ReplicaEffect.Committed done when Parts.Running[done.Op] is { } request: request.Committed(done); break;
                case ReplicaEffect.Committed done: Parts.Escrow.Committed(done); break;
                case ReplicaEffect.Sealed batch: Parts.EarlyCopies.Send(Parts.Replicas[next.Replica], batch); break;
                case CopiesGathered: Parts.Copies.SendAll(); break;
                case ReplicaEffect.Acknowledged answer: Parts.Requests.Acknowledged(answer); break;
                case ReplicaEffect.Refused refused when Parts.Running[refused.Op] is { } request: request.RefusedHere(refused.Error); break;
                case ReplicaEffect.Refused refused: Parts.Escrow.Refused(refused); break;
                case ReplicaEffect.Synced synced: Synced(Parts.Replicas[next.Replica], synced); break;
                case ReplicaEffect.SyncPostponed sync: Parts.Syncs.End(Parts.Replicas[next.Replica], sync.Peer, isComplete: false); break;
                case ReplicaEffect.Repaired repaired: Parts.Audits.Repaired(Parts.Replicas[next.Replica], repaired); break;
                case ReplicaEffect.RunSlices: Parts.Work.AddChange(Parts.Replicas[next.Replica]); break;
                case OwnReadInput own: Parts.Reads.Feed(own.Read, own.Input); break;
                case OwnMessage own: Messages.Receive(_shard.Self, next.Replica, own.Message, TimeSpan.Zero, trace: null); break;
                default: throw new UnreachableException($"No handler for the effect {next.Effect.GetType().Name}.");
            }
        }
    }

    /// <summary>Does once what the inputs of this turn have asked for: asks for barriers, and seals a batch in each replica.</summary>
    public void EndTurn()
    {
        while (_shard.AtEndOfTurn.TryDequeue(out var part))
        {
            part.EndTurn();
            RunEffects();
        }
    }

    /// <summary>Starts a write, or Redis commands, for a client of this node.</summary>
    public void Write(IReply<WriteReply> client, WriteCommand command, ReplicaAddress replica, IWriteTrace? trace)
    {
        if (ReasonToRefuse() is { } reason) client.Send(new WriteReply.Unavailable(reason, WriteReplies.RetryAfter));
        else Parts.Requests.Begin(client, command, replica, trace);
    }

    /// <summary>Starts a read for a client of this node.</summary>
    public void Read(IReply<ReadReply> client, ReadCommand command, ReplicaAddress replica, IReadTrace? trace)
    {
        if (ReasonToRefuse() is { } reason) client.Send(new ReadReply.Unavailable(reason, WriteReplies.RetryAfter));
        else Parts.Reads.Begin(client, command, replica, trace);
    }

    /// <summary>A batch from <see cref="IShardEffects.Persist"/> is on disk, at this position of the log.</summary>
    public void Durable(ReplicaAddress replica, Batch batch, long position)
    {
        var hosted = Parts.Replicas[replica];
        Parts.Snapshots.Position = Math.Max(Parts.Snapshots.Position, position);
        hosted.Protocol.Durable(batch);
        Parts.Decisions.Durable(hosted);
        Parts.ReadAnswers.Continue();
        SyncedFacts.Forget(_shard, hosted);
        Parts.Handoff.Continue();
    }

    /// <summary>None of a replica's pending changes are on disk, for certain. Clients that wait for them get an answer.</summary>
    public void Lost(ReplicaAddress replica)
    {
        var hosted = Parts.Replicas[replica];
        hosted.Protocol.Lost();
        Parts.Requests.Lost(hosted);
        Parts.Escrow.Lost(hosted);
        Parts.Decisions.Lost(hosted);
        Parts.Reclaiming.Lost();
    }

    /// <summary>Takes this shard's replicas from those that were on disk up to a position. This must be the first input.</summary>
    public void Adopt(
        IEnumerable<KeyValuePair<ReplicaAddress, Replica>> replicas, long position,
        IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> facts)
    {
        var synced = SyncedFacts.Read(facts);
        Parts.Voters.Adopt(facts);
        Parts.Snapshots.Position = position;
        foreach (var (address, replica) in replicas.Where(entry => _shard.Owns(entry.Key)))
            Parts.Replicas.Add(address, replica).SyncedOnDisk = synced.GetValueOrDefault(address, SyncedRing.None);
    }

    /// <summary>The ring or another part of the cluster's state has changed.</summary>
    public void See(ShardView view)
    {
        Parts.Replicas.See(view);
        Parts.Decisions.Review();

        // A new primary requests its data at once and does not wait for an offer.
        if (Parts.Handoff.Begin()) CheckReplicas();
        Parts.Subscriptions.Review();
    }

    /// <summary>This node's links can reach a node, or can no longer reach it.</summary>
    public void SeeReachability(NodeName node, bool isReachable)
    {
        if (!(isReachable ? _shard.Reachable.Add(node) : _shard.Reachable.Remove(node))) return;
        Parts.Replicas.SeeReachability();
        Parts.Decisions.Review();
        Parts.Requests.SeeReachability(node, isReachable);
        Parts.Reads.SeeReachability(node, isReachable);
        Parts.Syncs.SeeReachability(node, isReachable);
        if (isReachable) CheckReplicas();
        else Parts.Barriers.SeeUnreachable(node);
        Parts.Subscriptions.Review();
    }

    /// <summary>This node's disk accepts writes, or no longer does. Then <paramref name="trouble"/> says why, for people.</summary>
    public void SeeDisk(bool takesWrites, string trouble) => (_shard.DiskTakesWrites, _shard.DiskTrouble) = (takesWrites, trouble);

    /// <summary>Starts the syncs, handoffs and audits that are due. Call it every <see cref="RepairOptions.SyncInterval"/>.</summary>
    public void Check()
    {
        Parts.Reclaiming.DeleteExpired();
        CheckReplicas();
        Parts.Decisions.ClearSlots();
        Parts.Audits.StartDue();
    }

    /// <summary>Handles everything that depends on time: hedged requests, timeouts, and work that is done in steps.</summary>
    public void Tick()
    {
        Parts.Requests.Tick();
        foreach (var admission in Parts.Admissions) admission.Tick();
        Parts.Work.Step();
        Parts.Reads.Tick();
        Parts.ReadAnswers.Continue();
        Parts.Listing.Tick();
        Parts.Waits.Tick();
        Parts.Exports.Tick();
        Parts.Reclaiming.Tick();
        Parts.Hints.Tick();
        Parts.Draining.Tick();
        Parts.Pacing.Tick();
        Parts.Handoff.Continue();
        Parts.Audits.Tick(isLoaded: RequestCount > SlackRequestsMax);
        if (Parts.Invariants.IsBusy) Parts.Invariants.Tick(isLoaded: RequestCount > SlackRequestsMax);
        TickFeeds();
    }

    /// <summary>Handles the leases and heartbeats of change feeds.</summary>
    public void TickFeeds()
    {
        Parts.FeedSources.Tick();
        Parts.Subscriptions.Tick();
    }

    /// <summary>An operator requests that every replica is compared with every peer now, within the limits.</summary>
    public void SyncAll()
    {
        Parts.Syncs.MakeAllDue();
        CheckReplicas();
    }

    /// <summary>An operator pauses or resumes handoff.</summary>
    public void PauseHandoff(bool isPaused)
    {
        Parts.Hints.IsPaused = isPaused;
        CheckReplicas();
        Parts.Handoff.Continue();
    }

    /// <summary>Returns sums for metrics.</summary>
    public ShardCounts Count() => Parts.Divergence.Count() with
    {
        Requests = RequestCount,
        Malformed = Messages.Malformed + Parts.Reads.Malformed,
        IdsDropped = _shard.DroppedIds.Count,
        Evicted = Parts.Reclaiming.Evicted,
        NonVoters = Parts.Replicas.All.Count(hosted => hosted.Protocol.IsPrimary && !Parts.Voters.IsVoter(hosted)),
    };

    private void Synced(HostedReplica hosted, ReplicaEffect.Synced synced)
    {
        SyncedFacts.Note(_shard, hosted);
        Parts.Syncs.End(hosted, synced.Peer, isComplete: true);
        Parts.Syncs.StartDue();
        Parts.Pulls.Synced(hosted, synced);
        Parts.Escrow.Synced(hosted);
        Parts.Voters.Continue(hosted);
    }

    private void CheckReplicas()
    {
        if (!_shard.View.HasRing) return;
        Parts.Syncs.FindDue();
        Parts.Hints.Check();
        Parts.Census.Check();
        foreach (var hosted in Parts.Replicas.All) Parts.Voters.Continue(hosted);
        Parts.Syncs.StartDue();
    }

    private string? ReasonToRefuse() =>
        RequestCount >= _shard.Options.RequestsMax ? "This node has reached its limit of parallel requests. Try again later."
        : !_shard.View.Serves ? "This node does not know the ring yet. Try again later, or use another node."
        : null;
}
