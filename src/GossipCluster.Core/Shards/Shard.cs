using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Voters;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Shards;

/// <summary>Some partitions of a node: their replicas, and the requests for their keys. Pure: (state, input, now) -> effects.</summary>
/// <remarks>
/// One owner calls it, from one thread at a time. An input is a method of this class, or of one of the <see cref="Parts"/>. A turn of the
/// owner's loop is:
/// <code>
///   for each input that waits:  set Now, pass the input, RunEffects
///   EndTurn, then send what IShardEffects has got
/// </code>
/// </remarks>
internal sealed class Shard
{
    private readonly ShardContext _shard;
    private long _reviewedRing = -1;

    /// <summary>Creates a shard without replicas that knows nothing about the cluster yet.</summary>
    public Shard(ShardContext shard, IAuditJournal journal, DecidingRules? deciding = null, VoterRules? voters = null)
    {
        _shard = shard;
        Parts = new ShardParts(shard, journal, deciding ?? DecidingRules.Default, voters ?? VoterRules.Default);
        foreach (var part in shard.Parts) part.AddRoutes(Routes);
        Routes.On<OwnMessage>((at, own) => Routes.Deliver(at, own.Message));
        Routes.On<ImpliedAnswer>((at, answer) => Routes.Deliver(at with { From = answer.From }, answer.Message));
    }

    public ShardParts Parts { get; }

    public Routes Routes { get; } = new();

    public InputClock Clock => _shard.Clock;

    /// <summary>The monotonic time of the next input. It never goes back.</summary>
    public TimeSpan Now
    {
        get => _shard.Now;
        set => _shard.Now = value;
    }

    /// <summary>Messages that could not be read or were meant for another shard, since the start.</summary>
    public long Malformed { get; set; }

    /// <summary>True while something depends on time. Then <see cref="Tick"/> must be called every 20 ms.</summary>
    public bool IsBusy => _shard.Parts.Exists(part => part.IsBusy);

    /// <summary>True while a client of this node or of another one waits for an answer.</summary>
    public bool HasRequests => _shard.RequestCount > 0 || Parts.Listing.IsBusy;

    /// <summary>True while long work is done in slices. Then <see cref="SlicedWork.Step()"/> should run between other inputs.</summary>
    public bool HasSlices => Parts.Work.CanStep;

    /// <summary>True if <see cref="EndTurn"/> has something to do.</summary>
    public bool HasOpenTurn => _shard.AtEndOfTurn.Count > 0;

    /// <summary>True while something is being written to disk.</summary>
    public bool HasPending => Parts.Replicas.All.Any(hosted => hosted.Protocol.Commit.IsWriting);

    /// <summary>True while readers on any node follow changes. Then <see cref="TickFeeds"/> must be called periodically.</summary>
    public bool HasFeeds => Parts.FeedSources.HasAny || Parts.Subscriptions.Count > 0;

    /// <summary>Passes on the effects that parts have queued, and those that follow from them.</summary>
    public void RunEffects()
    {
        while (_shard.Queue.TryDequeue(out var next)) Routes.Deliver(new Arrival(_shard.Self, next.Replica), next.Effect);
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

    /// <summary>Starts a write, or another operation, for a client of this node.</summary>
    public void Write(IReply<WriteReply> client, WriteCommand command, ReplicaAddress replica, IWriteTrace? trace)
    {
        if (ReasonToRefuse() is { } reason)
        {
            client.Send(new WriteReply.Unavailable(reason, WriteReplies.RetryAfter));
            return;
        }

        if (Parts.DirectReads.TryBegin(client, command, replica, trace)) return;
        if (Parts.SharedReads.TryBegin(client, command, replica, trace)) return;
        Parts.Requests.Begin(client, command, replica, trace);
    }

    /// <summary>Starts a read for a client of this node.</summary>
    public void Read(IReply<ReadReply> client, ReadCommand command, ReplicaAddress replica, IReadTrace? trace)
    {
        if (ReasonToRefuse() is { } reason) client.Send(new ReadReply.Unavailable(reason, WriteReplies.RetryAfter));
        else Parts.Reads.Begin(client, command, replica, trace);
    }

    /// <summary>Handles a message of the same replica on another node.</summary>
    public void Receive(NodeName from, ReplicaAddress replica, PeerMessage message, int bytes) =>
        Receive(new Arrival(from, replica) { Bytes = bytes }, message);

    /// <summary>Handles a message of the auditor of the same replica on another node.</summary>
    public void Receive(NodeName from, ReplicaAddress replica, AuditProtocol.Message message, int bytes) =>
        Receive(new Arrival(from, replica) { Bytes = bytes }, message);

    /// <summary>Handles a message of a coordinator, or an answer to one of this node. See <see cref="Arrival"/>.</summary>
    public void Receive(NodeName from, ReplicaAddress replica, CallMessage message, TimeSpan clockAhead, IWriteTrace? trace) =>
        Receive(new Arrival(from, replica) { ClockAhead = clockAhead, Trace = trace }, message);

    /// <summary>The answer to a call was dropped, because this node had no memory for its value.</summary>
    public void LoseAnswer(ulong call) => Routes.Deliver(default, new AnswerDropped(call));

    /// <summary>A message for a replica was dropped, because this node had no memory for it.</summary>
    public void LoseChanges(ReplicaAddress replica) => Routes.Deliver(default, new ChangesDropped(replica));

    /// <summary>Carries out an order of the actors of anti-entropy.</summary>
    public void Follow(RepairOrder order) => Routes.Deliver(default, order);

    /// <summary>A batch from <see cref="IShardEffects.Persist"/> is on disk, at this position of the log.</summary>
    public void Durable(ReplicaAddress replica, Batch batch, long position)
    {
        var hosted = Parts.Replicas[replica];
        Parts.Snapshots.Position = Math.Max(Parts.Snapshots.Position, position);
        foreach (var part in _shard.Parts) part.Durable(hosted, batch);
    }

    /// <summary>None of a replica's pending changes are on disk, for certain. Clients that wait for them get an answer.</summary>
    public void Lost(ReplicaAddress replica)
    {
        var hosted = Parts.Replicas[replica];
        foreach (var part in _shard.Parts) part.Lost(hosted);
    }

    /// <summary>Takes this shard's replicas from those that were on disk up to a position. This must be the first input.</summary>
    public void Adopt(
        IEnumerable<KeyValuePair<ReplicaAddress, Replica>> replicas, long position,
        IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> facts)
    {
        Parts.Snapshots.Position = position;
        foreach (var (address, replica) in replicas.Where(entry => _shard.Owns(entry.Key))) Parts.Replicas.Add(address, replica);
        foreach (var part in _shard.Parts) part.Adopt(facts);
    }

    /// <summary>The ring or another part of the cluster's state has changed.</summary>
    public void See(ShardView view)
    {
        var before = _shard.View;
        _shard.View = view;
        foreach (var part in _shard.Parts) part.ViewChanged(before);
        if (view.Ring.Version != _reviewedRing) Review();
    }

    /// <summary>This node's links can reach a node, or can no longer reach it.</summary>
    public void SeeReachability(NodeName node, bool isReachable)
    {
        var hasChanged = isReachable ? _shard.Reachable.Add(node) : _shard.Reachable.Remove(node);
        if (!hasChanged) return;

        foreach (var part in _shard.Parts) part.ReachabilityChanged(node, isReachable);
        if (isReachable && ReviewsFor(node)) Review();
    }

    /// <summary>This node's disk accepts writes, or no longer does. Then <paramref name="trouble"/> says why, for people.</summary>
    public void SeeDisk(bool takesWrites, string trouble)
    {
        _shard.DiskTakesWrites = takesWrites;
        _shard.DiskTrouble = trouble;
    }

    /// <summary>The process uses so much memory now.</summary>
    public void SeeMemory(MemoryUse memory)
    {
        _shard.Memory = memory;
        Parts.Room.MemoryChanged();
        if (memory.ExcessBytes > 0) Parts.Reclaiming.ShortenLogs();
    }

    /// <summary>Starts the periodic work of all parts. Call it every <see cref="RepairOptions.SyncInterval"/>.</summary>
    public void Check()
    {
        Review();
        foreach (var part in _shard.Parts) part.Check();
    }

    /// <summary>Handles everything that depends on time: hedged requests, timeouts, and work that is done in steps.</summary>
    public void Tick()
    {
        foreach (var part in _shard.Parts) part.Tick();
    }

    /// <summary>Handles the leases and heartbeats of change feeds.</summary>
    public void TickFeeds()
    {
        Parts.FeedSources.Tick();
        Parts.Subscriptions.Tick();
    }

    /// <summary>An operator pauses or resumes handoff.</summary>
    public void PauseHandoff(bool isPaused)
    {
        Parts.Handoff.Pause(isPaused);
        Review();
    }

    /// <summary>Returns sums for metrics.</summary>
    public ShardCounts Count() => _shard.Parts.Aggregate(Parts.Divergence.Count(), (counts, part) => part.AddTo(counts)) with
    {
        Woken = Parts.Decisions.WokenCount,
        Requests = _shard.RequestCount,
        Malformed = Malformed + Parts.Reads.Malformed + Parts.Requests.Malformed,
        Evicted = Parts.Reclaiming.Evicted,
    };

    private void Receive(in Arrival arrival, object message)
    {
        var replica = arrival.Replica;
        if (replica.Partition >= Math.Max(1, _shard.View.Ring.PartitionCount) || !_shard.Owns(replica)) Malformed++;
        else if (!Parts.Holdings.TryHandleWithoutReplica(arrival, message)) Routes.Deliver(arrival, message);
    }

    private void Review()
    {
        if (!_shard.View.HasRing) return;
        _reviewedRing = _shard.View.Ring.Version;
        foreach (var part in _shard.Parts) part.Review();
    }

    /// <summary>After a split, hundreds of members return at once. Only the last ones, and other primaries, need a review each.</summary>
    private bool ReviewsFor(NodeName returned) =>
        _shard.View.Ring.Members.Length - _shard.Reachable.Count <= ReplicaAddress.NMax
        || Parts.Replicas.All.Any(hosted => hosted.Protocol.Role.Primaries.Contains(returned));

    private string? ReasonToRefuse() =>
        _shard.RequestCount >= _shard.Options.RequestsMax ? "This node has reached its limit of parallel requests. Try again later."
        : !_shard.View.Serves ? "This node does not know the ring yet. Try again later, or use another node."
        : null;
}
