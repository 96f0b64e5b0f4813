using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Feeds;

/// <summary>One watcher of a hub: how far it has read, and the changes that only this watcher needs to catch up. The hub's gate guards its state.</summary>
/// <remarks>
/// For each partition, catch-up changes and new changes come from one source and in order. One read takes both, catch-up changes first. So
/// a watcher never sees an older state of a key after a newer one. A watcher that has missed changes catches up from the last position
/// that it received.
/// </remarks>
internal sealed class FeedWatch : IFeedWatch
{
    // From this interval on, watchers wait a random part of it before they read, so that they do not all wake up at once.
    private static readonly TimeSpan SpreadFrom = TimeSpan.FromMilliseconds(50);

    // A watcher without events receives its position this often, because changes of other keys move it.
    private static readonly TimeSpan PositionQuietInterval = TimeSpan.FromSeconds(30);

    private readonly FeedHub _hub;
    private readonly ReadOnlyMemory<byte> _prefix;
    private readonly TimeProvider _clock;
    private readonly Action<FeedWatch> _closed;
    private readonly Func<Key, bool> _wanted;
    private readonly HashSet<int> _open = [];
    private readonly List<(int Partition, CoordinationMessage.FeedPart Part)> _unacknowledged = [];
    private List<FeedEvent> _own = [];
    private CatchUpRequest _request;
    private IReadOnlyDictionary<int, DotSet>? _base;
    private TaskCompletionSource? _waiter;
    private bool _isReset;
    private int _missed;
    private bool _wantsPosition = true;
    private FeedPosition? _given;
    private long _givenAt;
    private long _takenAt;
    private int _isClosed;

    public FeedWatch(FeedHub hub, FeedRequest request, TimeProvider clock, Action<FeedWatch> closed)
    {
        (_hub, _prefix, _clock, _closed) = (hub, request.Prefix, clock, closed);
        _wanted = _prefix.IsEmpty ? static _ => true : key => _hub.Scope.HasPrefix(key, _prefix.Span);

        // Version 0.5 gives the watcher of an atomic bucket the clocks of all partitions.
        _base = request.From?.Clocks.Where(clock => hub.Partitions.Contains(clock.Key)).ToDictionary().AsReadOnly();
        _isReset = request.IsForeign && !hub.Scope.IsKey;
        _request = new CatchUpRequest(1, (request.Snapshot || request.IsForeign) && _base is null, _base);
        lock (hub.Gate)
        {
            Read = hub.Log.Last;
            _open.UnionWith(hub.Partitions);
        }

        _givenAt = clock.GetTimestamp();
    }

    /// <summary>The number of the last log entry that the watcher has read.</summary>
    public long Read { get; private set; }

    /// <summary>What the watcher needs to catch up.</summary>
    public CatchUpRequest Request => _request;

    public FeedHub Hub => _hub;

    /// <inheritdoc/>
    public async ValueTask<FeedBatch> ReadAsync(TimeSpan wait, CancellationToken cancel)
    {
        var ends = _clock.GetTimestamp() + (long)(wait.TotalSeconds * _clock.TimestampFrequency);
        var pace = _hub.Pace.Interval;
        var early = pace - _clock.GetElapsedTime(_takenAt);
        if (_takenAt != 0 && early > TimeSpan.Zero) await Task.Delay(early, _clock, cancel);
        while (true)
        {
            TaskCompletionSource waiter;
            TimeSpan left;
            lock (_hub.Gate)
            {
                if (Take() is { } batch) return batch;
                waiter = _waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                left = _clock.GetElapsedTime(_clock.GetTimestamp(), ends);
                if (left <= TimeSpan.Zero) return new FeedBatch();
                if (PositionDue is { } due && due < left) left = due;
            }

            // The position became due after Take had read the clock.
            if (left <= TimeSpan.Zero) continue;
            if (!await WokenAsync(waiter.Task, left, cancel)) continue;
            if (pace >= SpreadFrom) await Task.Delay(pace * Random.Shared.NextDouble(), _clock, cancel);
        }
    }

    public ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isClosed, 1) == 0) _closed(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>Wakes a waiting read, because there may be something to read. Requires the gate.</summary>
    public void Wake()
    {
        _waiter?.TrySetResult();
        _waiter = null;
    }

    /// <summary>Takes catch-up changes. Requires the gate.</summary>
    public void TakeCatchUp(in FeedNotice update, FeedStates? states)
    {
        if (update.Epoch != _request.Epoch) return;
        if (update.Part is { IsReset: true })
        {
            BeginAnew();
            return;
        }

        if (states is not null)
        {
            foreach (var state in states.Keys)
            {
                if (_wanted(state.Key)) _own.Add(new FeedEvent(state.Key, state.Value, states.Clock) { HasExpired = state.HasExpired });
            }
        }

        if (update.Part is { IsLast: false } part) _unacknowledged.Add((update.Partition, part));
        else _open.Remove(update.Partition);
        Wake();
    }

    /// <summary>The log has dropped entries that this watcher may not have read. Requires the gate.</summary>
    /// <param name="evicted">The numbers of the dropped entries, ascending.</param>
    public void Miss(IReadOnlyList<long> evicted)
    {
        if (evicted.Count == 0 || evicted[^1] <= Read) return;
        var missed = evicted.Count(number => number > Read);
        _missed += missed;
        FeedMetrics.Missed.Add(missed);
        Read = evicted[^1];
        Wake();
    }

    /// <summary>Starts over: the watcher receives all keys again. Requires the gate.</summary>
    public void BeginAnew()
    {
        FeedMetrics.Resets.Add(1);
        (_isReset, _missed, _base) = (true, 0, null);
        Read = _hub.Log.Last;
        CatchUp(new CatchUpRequest(_request.Epoch + 1, true, null));
        Wake();
    }

    /// <summary>The time until a position is due; null if the watcher needs none, or if there is none yet. Requires the gate.</summary>
    private TimeSpan? PositionDue =>
        !_wantsPosition || _open.Count > 0 || _hub.Position is null
            ? null
            : _hub.Options.PositionInterval - _clock.GetElapsedTime(_givenAt);

    private async Task<bool> WokenAsync(Task woken, TimeSpan wait, CancellationToken cancel)
    {
        // A timeout is a normal result here, not an error.
        await woken.WaitAsync(wait, _clock, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
        return woken.IsCompleted;
    }

    private FeedBatch? Take()
    {
        if (_hub.Ended is { } end) return new FeedBatch { End = end };
        if (LowerPosition() is { } lower) return lower;
        var (isReset, missed) = (_isReset, _missed);
        (_isReset, _missed) = (false, 0);
        if (missed > 0)
        {
            if (_base is null)
            {
                BeginAnew();
                (isReset, _isReset) = (true, false);
            }
            else
            {
                CatchUp(new CatchUpRequest(_request.Epoch + 1, false, _base));
            }
        }

        var events = _own;
        _own = [];
        Read = _hub.Log.Take(Read, _wanted, _hub.Options.BatchBytesMax, events);
        foreach (var (partition, part) in _unacknowledged) _hub.Consumed(partition, part);
        var isWhole = Read == _hub.Log.Last && _open.Count == 0;
        var isPaced = isWhole && events.Count > 0;
        _unacknowledged.Clear();
        _takenAt = isPaced ? _clock.GetTimestamp() : 0;
        _wantsPosition |= events.Count > 0;
        var position = isWhole ? Due() : null;
        return isReset || missed > 0 || events.Count > 0 || position is not null ? new FeedBatch { IsReset = isReset, Missed = missed, Events = events, Position = position } : null;
    }

    /// <summary>
    /// A client that continues from another node may have newer values than this node. It first receives a position that covers only what both have. Otherwise it could receive an
    /// older value here, lose the connection, and continue from its newer position, so that nobody would send it the newer value again.
    /// </summary>
    private FeedBatch? LowerPosition()
    {
        if (_given is not null || _base is null || (_own.Count == 0 && Read == _hub.Log.Last)) return null;
        var common = FeedPosition.InCommon(_base, _hub.Clocks);
        if (common.All(clock => clock.Value.Equals(_base[clock.Key]))) return null;
        _base = common;
        return new FeedBatch { Position = new FeedPosition(_hub.Scope.Hash, _hub.N, _hub.PartitionCount, common) };
    }

    /// <summary>The position, if it is time to send one.</summary>
    private FeedPosition? Due()
    {
        if (_hub.Position is not { } position) return null;
        var since = _clock.GetElapsedTime(_givenAt);
        var isDue = _given is null || (_wantsPosition ? since >= _hub.Options.PositionInterval : since >= PositionQuietInterval && !ReferenceEquals(position, _given));
        if (!isDue) return null;
        (_given, _givenAt, _wantsPosition, _base) = (position, _clock.GetTimestamp(), false, position.Clocks);
        return position;
    }

    private void CatchUp(CatchUpRequest request)
    {
        _request = request;
        _own = [];
        _unacknowledged.Clear();
        _open.UnionWith(_hub.Partitions);
        (_given, _wantsPosition) = (null, true);
        _hub.Tell(feeds => feeds.Attach(_hub, this, request));
    }
}
