using Akka.Actor;
using GossipCluster.Actors.Storage.Format;

namespace GossipCluster.Actors.Storage.Service;

/// <summary>A request that waits for the log: an <see cref="StorageProtocol.Append"/>, a <see cref="StorageProtocol.PutFact"/>, or a <see cref="StorageProtocol.RecoverShard"/> that waits for the requests before it.</summary>
internal readonly record struct PendingRequest(IActorRef Sender, object Message, int Bytes);

/// <summary>The end of the log, as a new connection finds it.</summary>
/// <param name="Position">The last position.</param>
/// <param name="IsAsLeft">False if another process has written, or if the database has lost events.</param>
internal readonly record struct LogEnd(long Position, bool IsAsLeft);

/// <summary>Group commit: the queue of requests, and the one event that is being written. It decides; the actor writes.</summary>
/// <remarks>
/// While one event is being written, the next requests wait and then share an event. If the outcome of a write is unknown, the same event is written again at the next
/// position, until one copy is known to be durable. This keeps the order, loses nothing, and readers skip the copies.
/// <para>
/// Databases hang, fill up, and can store a write that they reported as failed. Each event also has a checksum and the position of its
/// predecessor, so damage and missing rows stop a start.
/// </para>
/// </remarks>
internal sealed class LogWriter(StorageOptions options, ulong incarnation, bool needsFence)
{
    /// <summary>An event with so many batches is a sign of load. A few clients never reach it.</summary>
    internal const int GatherBatchesMin = 8;

    /// <summary>How long the next event then waits for more requests. This saves a third of the events.</summary>
    internal static readonly TimeSpan GatherTime = TimeSpan.FromMilliseconds(1);

    private readonly Queue<PendingRequest> _waiting = new();
    private readonly Dictionary<IActorRef, int> _refusals = [];
    private CommitLogEventBuilder _builder = new(incarnation);
    private List<PendingRequest> _underWay = [];
    private List<PendingRequest> _decided = [];
    private long _number;
    private long _end;
    private int _attempts;
    private int _largestBytes;
    private TimeSpan _lastDurableAt;

    /// <summary>The event that is being written; null if there is none. Its bytes are valid until it is complete or given up.</summary>
    public ReadOnlyMemory<byte>? Event { get; private set; }

    /// <summary>The position of the last durable event; -1 before the end of the log is known.</summary>
    public long LastPosition { get; private set; } = -1;

    /// <summary>Requests wait until the log was read back, because the storage does not know its own state before.</summary>
    public bool IsReadBack { get; set; }

    /// <summary>Bytes of all pending requests.</summary>
    public long Bytes { get; private set; }

    /// <summary>The bytes without those of the largest request. One large key does not show that the disk is slow.</summary>
    public long BacklogBytes => Bytes - _largestBytes;

    /// <summary>How many batches the last event had.</summary>
    public int BatchCount { get; private set; }

    public bool IsEmpty => _waiting.Count == 0 && _underWay.Count == 0;

    /// <summary>
    /// On a server, a killed process may have left a write that is still to arrive. One empty event takes that write's position, and nothing may be read before it is
    /// durable.
    /// </summary>
    public bool IsFenced => !needsFence || _number > 1 || (_number == 1 && Event is null);

    /// <summary>Takes a shard's batches. They are dropped if the shard sent them before it knew that earlier ones were refused.</summary>
    public void Add(StorageProtocol.Append append, IActorRef shard)
    {
        if (append.NotDurableSeen < _refusals.GetValueOrDefault(shard)) return;
        var bytes = 0;
        foreach (var staged in append.Batches) bytes = checked(bytes + CommitLogEventBuilder.BytesOf(staged));
        Add(new PendingRequest(shard, append, bytes));
    }

    public void Add(StorageProtocol.PutFact fact, IActorRef sender) => Add(new PendingRequest(sender, fact, CommitLogEventBuilder.BytesOf(fact.Name, fact.Value.Span)));

    /// <summary>Takes a restarted shard's request to read its replicas, which waits for everything that was sent before. False if nothing is pending.</summary>
    public bool TryAdd(StorageProtocol.RecoverShard recover, IActorRef shard)
    {
        _refusals.Remove(shard);
        if (IsReadBack && IsEmpty) return false;
        Add(new PendingRequest(shard, recover, 0));
        return true;
    }

    /// <summary>Refuses a shard's batches, and with them all that it sends before it knows.</summary>
    public StorageProtocol.NotDurable? Refuse(StorageProtocol.Append append, IActorRef shard, string reason)
    {
        if (append.NotDurableSeen < _refusals.GetValueOrDefault(shard)) return null;
        StorageMetrics.Rejected.Add(1);
        _refusals[shard] = _refusals.GetValueOrDefault(shard) + 1;
        return new StorageProtocol.NotDurable(append.Batches, reason);
    }

    /// <summary>Starts the next event, if one is due.</summary>
    /// <param name="now">Monotonic time.</param>
    /// <param name="gatherFor">If false: how long to wait for more requests; zero if there is nothing to write.</param>
    public bool TryStart(TimeSpan now, out TimeSpan gatherFor)
    {
        gatherFor = TimeSpan.Zero;
        var isFence = needsFence && _number == 0;
        if (Event is not null || (!isFence && (_waiting.Count == 0 || !IsReadBack))) return false;

        // An event costs the same whatever its size. If the last one had many batches there is load, and a short wait makes fewer and fuller events.
        if (BatchCount >= GatherBatchesMin && Bytes < options.EventBytesMax) gatherFor = _lastDurableAt + GatherTime - now;
        if (gatherFor > TimeSpan.Zero) return false;
        (BatchCount, _attempts) = (0, 0);
        var bytes = 0L;
        while (IsReadBack && _waiting.TryPeek(out var next) && (_underWay.Count == 0 || bytes + next.Bytes <= options.EventBytesMax))
        {
            bytes += next.Bytes;
            _underWay.Add(_waiting.Dequeue());
        }

        _builder.Start(++_number, LastPosition, (int)bytes);
        foreach (var request in _underWay) Write(request.Message);
        Event = _builder.Build();
        return true;
    }

    /// <summary>The position for the next attempt to write <see cref="Event"/>.</summary>
    public long NextAttempt()
    {
        _attempts++;
        return _end + 1;
    }

    /// <summary>The event is durable. Returns the requests in it; the list is valid until the next event is decided.</summary>
    public IReadOnlyList<PendingRequest> Complete(long position, TimeSpan now)
    {
        (_end, LastPosition, _lastDurableAt) = (position, position, now);
        return Decide();
    }

    /// <summary>The event is not on disk and never will be. Returns the requests to refuse: of each shard the first append, which stands for all later ones.</summary>
    public IReadOnlyList<PendingRequest> GiveUp()
    {
        // The next event takes the number.
        _number--;
        var shards = new HashSet<IActorRef>();
        var refused = Decide().Where(request => request.Message is not StorageProtocol.Append || shards.Add(request.Sender)).ToList();
        for (var count = _waiting.Count; count > 0; count--)
        {
            var request = _waiting.Dequeue();
            if (request.Message is StorageProtocol.Append && shards.Contains(request.Sender))
            {
                Bytes -= request.Bytes;
                StorageMetrics.Rejected.Add(1);
            }
            else
            {
                _waiting.Enqueue(request);
            }
        }

        FindLargest();
        return refused;
    }

    /// <summary>Finds the end of the log after a new connection.</summary>
    /// <remarks>Behind the last known event there can only be copies of the event under way, one for each attempt.</remarks>
    public async Task<LogEnd> FindEnd(ICommitLog log)
    {
        var (known, written, attempts) = (LastPosition, Event?.ToArray(), _attempts);
        var end = await log.FindEnd();
        if (known < 0 || end == known) return new LogEnd(end, IsAsLeft: true);
        if (written is null || end < known || end - known > attempts) return new LogEnd(end, IsAsLeft: false);
        var rows = await log.Read(known + 1, end, attempts, bytesMax: long.MaxValue);
        return new LogEnd(end, rows.All(row => row.Bytes.AsSpan().SequenceEqual(written)));
    }

    /// <summary>Goes on behind the end of the log.</summary>
    public void ContinueAt(long end)
    {
        _end = end;
        if (Event is null) LastPosition = end;
    }

    private void Add(PendingRequest request)
    {
        _waiting.Enqueue(request);
        Bytes += request.Bytes;
        _largestBytes = Math.Max(_largestBytes, request.Bytes);
    }

    private void Write(object message)
    {
        if (message is StorageProtocol.Append append)
        {
            foreach (ref readonly var staged in append.Batches.AsSpan()) _builder.Add(staged);
            BatchCount += append.Batches.Length;
        }
        else if (message is StorageProtocol.PutFact fact)
        {
            _builder.Add(fact.Name, fact.Value.Span);
        }
    }

    private List<PendingRequest> Decide()
    {
        // The next event takes the same buffer, unless that is very large, or another attempt could still be reading it.
        if (_attempts > 1 || Event?.Length > 2L * options.EventBytesMax) _builder = new CommitLogEventBuilder(incarnation);
        Event = null;
        _decided.Clear();
        (_decided, _underWay) = (_underWay, _decided);
        foreach (var request in _decided) Bytes -= request.Bytes;
        FindLargest();
        return _decided;
    }

    private void FindLargest()
    {
        _largestBytes = 0;
        foreach (var request in _waiting) _largestBytes = Math.Max(_largestBytes, request.Bytes);
    }
}
