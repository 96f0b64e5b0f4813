using System.Collections.Immutable;
using Akka.Actor;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Watching;

namespace GossipCluster.Actors.Feeds;

/// <summary>Follows one scope on this node: shards add changes, watchers read them. Thread-safe.</summary>
/// <remarks>
/// <code>
///   shards --parts, in order--> inbox --decoded by one thread at a time--> log of changes, each key once --> watchers, each at its own position
///                                                                      `-> one watcher that catches up
/// </code>
/// A shard only adds a part to the inbox, however many watchers there are, so that a watched bucket costs its writers little. The windows
/// of the streams limit the size of the inbox: a part is acknowledged when it leaves the inbox.
/// </remarks>
internal sealed class FeedHub : IThreadPoolWorkItem, IFeedInbox
{
    // A smaller log keeps what all watchers have read, and does not count against the memory.
    private const int SmallLogBytes = 64 << 10;

    private readonly Lock _inboxGate = new();
    private readonly Lock _gate = new();
    private readonly FeedLog<FeedEvent> _log;
    private readonly HashSet<FeedWatch> _watches = [];
    private readonly Dictionary<int, DotSet> _clocks = [];
    private Queue<FeedNotice> _inbox = new();
    private Queue<FeedNotice> _working = new();
    private bool _isWorking;
    private FeedPosition? _position;
    private long _reportedBytes;
    private bool _isClosed;

    /// <summary>Creates a hub that does not follow the scope yet.</summary>
    public FeedHub(FeedScope scope, int n, int partitionCount, ImmutableArray<int> partitions, ImmutableArray<IActorRef> shards, WatchOptions options, FeedPace pace)
    {
        (Scope, N, PartitionCount, Partitions, Shards, Options, Pace) = (scope, n, partitionCount, partitions, shards, options, pace);
        _log = new FeedLog<FeedEvent>(options.WaitingKeysMax, options.WaitingBytesMax);
    }

    public FeedScope Scope { get; }

    public int N { get; }

    public int PartitionCount { get; }

    /// <summary>The partitions that can hold keys of the scope.</summary>
    public ImmutableArray<int> Partitions { get; }

    public ImmutableArray<IActorRef> Shards { get; }

    public WatchOptions Options { get; }

    public FeedPace Pace { get; }

    public TimeSpan Interval => Pace.Interval;

    /// <summary>Why the hub has ended; null while it runs.</summary>
    public string? Ended { get; private set; }

    /// <summary>Schedules a call of <see cref="Execute"/>. Tests replace it to choose the moment.</summary>
    public Action<FeedHub> Schedule { get; init; } = static hub => ThreadPool.UnsafeQueueUserWorkItem(hub, preferLocal: false);

    public FeedMemory Memory { get; init; } = FeedMemory.OfProcess;

    /// <summary>The number of watchers.</summary>
    public int WatchCount
    {
        get
        {
            lock (_gate) return _watches.Count;
        }
    }

    /// <summary>Guards the state of the watchers too.</summary>
    public Lock Gate => _gate;

    public FeedLog<FeedEvent> Log => _log;

    /// <summary>The position of a watcher that has read the whole log; null until every partition has reported. Requires the gate.</summary>
    public FeedPosition? Position => _clocks.Count < Partitions.Length ? null : _position ??= new FeedPosition(Scope.Hash, N, PartitionCount, _clocks.ToImmutableDictionary());

    /// <summary>The clocks of the partitions that have reported. Requires the gate.</summary>
    public IReadOnlyDictionary<int, DotSet> Clocks => _clocks;

    /// <summary>Sends a message to the shards of the scope's partitions.</summary>
    public void Tell(Action<FeedSubscriptions> input)
    {
        var message = new FeedCommand(input);
        if (Partitions.Length == 1) Shards[Partitions[0] % Shards.Length].Tell(message, ActorRefs.NoSender);
        else foreach (var shard in Shards) shard.Tell(message, ActorRefs.NoSender);
    }

    /// <summary>Reports to the shard of a partition that a part was consumed.</summary>
    public void Consumed(int partition, CoordinationMessage.FeedPart part) =>
        Shards[partition % Shards.Length].Tell(new FeedCommand(feeds => feeds.Consumed(part.Call, part.Number)), ActorRefs.NoSender);

    public void Add(FeedWatch watch)
    {
        lock (_gate) _watches.Add(watch);
    }

    public void Remove(FeedWatch watch)
    {
        lock (_gate) _watches.Remove(watch);
    }

    /// <summary>Called by a shard when a part or a notice has arrived.</summary>
    public void Post(in FeedNotice update)
    {
        lock (_inboxGate)
        {
            _inbox.Enqueue(update);
            if (_isWorking) return;
            _isWorking = true;
        }

        Schedule(this);
    }

    /// <summary>Ends the hub and all its watchers.</summary>
    public void End(string sentence)
    {
        lock (_gate)
        {
            Ended ??= sentence;
            foreach (var watch in _watches) watch.Wake();
        }
    }

    /// <summary>Nobody uses the hub any longer.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            ReportMemory();
        }
    }

    /// <summary>Processes the inbox until it is empty.</summary>
    public void Execute()
    {
        while (true)
        {
            lock (_inboxGate)
            {
                (_inbox, _working) = (_working, _inbox);
                if (_working.Count == 0)
                {
                    _isWorking = false;
                    return;
                }
            }

            while (_working.TryDequeue(out var update)) Take(update);
        }
    }

    private void Take(in FeedNotice update)
    {
        FeedStates? states = null;
        if (update.Part?.States is { } record && !FeedStates.TryRead(record, out states, out _)) FeedMetrics.Malformed.Add(1);
        lock (_gate)
        {
            if (update.Watcher is FeedWatch watch) watch.TakeCatchUp(update, states);
            else if (update.Part is { } part) TakeLive(update, part, states);
        }

        // Catch-up parts for one watcher are acknowledged when that watcher has read them.
        if (update.Watcher is null && update.Part is { } taken) Consumed(update.Partition, taken);
    }

    private void TakeLive(in FeedNotice update, CoordinationMessage.FeedPart part, FeedStates? states)
    {
        if (part.IsReset)
        {
            foreach (var watch in _watches) watch.BeginAnew();
        }

        if (states is not null)
        {
            if (_log.Bytes > SmallLogBytes) GiveWay();
            foreach (var state in states.Keys) _log.Add(state.Key, new FeedEvent(state.Key, state.Value, states.Clock) { HasExpired = state.HasExpired }, state.Bytes + 128);
            FeedMetrics.Changes.Add(states.Keys.Count);
            if (_log.IsOver) MakeRoom();
            ReportMemory();
        }

        var isFirst = false;
        var clock = part.Clock;
        if (part.IsComplete && !(_clocks.TryGetValue(update.Partition, out var before) && before.Equals(clock)))
        {
            isFirst = before is null;
            _clocks[update.Partition] = clock;
            _position = null;
        }

        if (states is null && !isFirst) return;
        foreach (var watch in _watches) watch.Wake();
    }

    private void MakeRoom()
    {
        ForgetRead();
        if (_log.IsOver) Miss(_log.Evict());
    }

    /// <summary>Runs before new changes are added, so that a watcher which keeps up misses nothing.</summary>
    private void GiveWay()
    {
        ForgetRead();
        ReportMemory();
        if (Math.Max(SmallLogBytes, Memory.Share) is var share && _log.Bytes > share) Miss(_log.Evict(share));
    }

    private void ForgetRead() => _log.Forget(_watches.Count == 0 ? _log.Last : _watches.Min(watch => watch.Read));

    private void Miss(IReadOnlyList<long> evicted)
    {
        foreach (var watch in _watches) watch.Miss(evicted);
    }

    private void ReportMemory()
    {
        var bytes = _isClosed || _log.Bytes <= SmallLogBytes ? 0 : _log.Bytes;
        if (bytes != _reportedBytes) Memory.Report(_reportedBytes, bytes);
        _reportedBytes = bytes;
    }
}

/// <summary>An input for the subscriptions of a shard. It has no reply: changes go to the <see cref="FeedHub"/>.</summary>
internal sealed record FeedCommand(Action<FeedSubscriptions> Run) : INoSerializationVerificationNeeded;
