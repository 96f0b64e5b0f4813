using System.Globalization;
using System.Threading.RateLimiting;
using GossipCluster.Client;
using GossipCluster.Extensions.RateLimiting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Extensions;

/// <summary>One limit for each fixed window over all instances of an application. Each instance decides from permits that it has fetched ahead.</summary>
/// <remarks>
/// Each window is a key of the data type <c>limit</c>. If no permit is here yet, <see cref="RateLimiter.AttemptAcquire"/> fails, and
/// <see cref="RateLimiter.AcquireAsync"/> waits for the running fetch and usually at most one more. While the cluster is away, or without
/// <see cref="GossipClusterRateLimiterOptions.WaitForPermits"/>, the request is allowed, and its permit is fetched afterwards.
/// </remarks>
public sealed class GossipClusterRateLimiter : RateLimiter
{
    // The pause after a fetch that failed or got nothing. The permits of an unreachable node may return.
    private const long PauseTicks = TimeSpan.TicksPerSecond;

    // For instances whose clocks are behind.
    private static readonly TimeSpan KeptLonger = TimeSpan.FromMinutes(1);
    private static readonly Lease Acquired = new(retryAfter: null);

    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiters = [];
    private readonly IGossipCluster _store;
    private readonly StoreAvailability _availability;
    private readonly string _name;
    private readonly GossipClusterRateLimiterOptions _options;
    private readonly TimeProvider _clock;
    private readonly ILogger _log;
    private readonly int _prefetch;
    private Window _window;
    private Window? _next;
    private long _awaited;
    private long _acquired;
    private long _denied;

    /// <summary>Creates a limiter. It fetches its first permits when it is first used.</summary>
    /// <param name="store">The cluster.</param>
    /// <param name="name">Limiters with the same name share their permits.</param>
    /// <param name="options">The limit.</param>
    /// <param name="clock">Decides when windows begin. Default: the system's clock.</param>
    /// <param name="log">Receives a warning when fetches begin to fail or to be late.</param>
    /// <exception cref="InvalidOperationException">An option is out of range.</exception>
    public GossipClusterRateLimiter(IGossipCluster store, string name, GossipClusterRateLimiterOptions options, TimeProvider? clock = null, ILogger? log = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(options);
        _store = store;
        _name = name;
        _options = options.Validated();
        _clock = clock ?? store.Clock;
        _log = log ?? NullLogger.Instance;
        _availability = StoreAvailability.Of(store, options);
        (_prefetch, _window) = (options.Prefetch ?? options.PermitLimit / 20, new Window(EndOfWindow(Now)));
    }

    /// <summary>The time since the last window ended for which this limiter has fetched permits; null before that.</summary>
    public override TimeSpan? IdleDuration => Now - (_next ?? _window).EndsAt is >= 0 and var ticks ? new TimeSpan(ticks) : null;

    private long Now => _clock.GetUtcNow().UtcTicks;

    /// <summary>The numbers of this instance alone.</summary>
    public override RateLimiterStatistics GetStatistics()
    {
        lock (_gate)
        {
            var available = Math.Max(0, WindowAt(Now).Permits);
            return new() { CurrentAvailablePermits = available, CurrentQueuedCount = _awaited, TotalSuccessfulLeases = _acquired, TotalFailedLeases = _denied };
        }
    }

    /// <inheritdoc/>
    protected override RateLimitLease AttemptAcquireCore(int permitCount)
    {
        lock (_gate) return Decide(permitCount, ahead: _awaited) ?? Deny(_options.FetchTimeout);
    }

    /// <inheritdoc/>
    protected override ValueTask<RateLimitLease> AcquireAsyncCore(int permitCount, CancellationToken cancellationToken)
    {
        LinkedListNode<Waiter> place;
        lock (_gate)
        {
            if (Decide(permitCount, ahead: _awaited) is { } lease) return new(lease);
            place = _waiters.AddLast(new Waiter(permitCount));
            _awaited += permitCount;
        }

        return WaitAsync(place, cancellationToken);
    }

    private async ValueTask<RateLimitLease> WaitAsync(LinkedListNode<Waiter> place, CancellationToken cancel)
    {
        try
        {
            return await place.Value.Task.WaitAsync(cancel).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            lock (_gate)
            {
                if (place.List is null) throw;
                _waiters.Remove(place);
                _awaited -= place.Value.PermitCount;
            }

            throw;
        }
    }

    /// <summary>Answers the waiting requests in order, until one needs the next fetch.</summary>
    private void AnswerWaiters()
    {
        while (_waiters.First?.Value is { } first)
        {
            _awaited -= first.PermitCount;
            if (Decide(first.PermitCount, ahead: 0) is not { } lease)
            {
                _awaited += first.PermitCount;
                return;
            }

            _waiters.RemoveFirst();
            first.SetResult(lease);
        }
    }

    /// <summary>Returns null if the answer depends on the running fetch.</summary>
    /// <param name="permitCount">0 asks whether any permit is left.</param>
    /// <param name="ahead">The permits for which earlier requests wait.</param>
    private Lease? Decide(int permitCount, long ahead)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(permitCount, _options.PermitLimit);
        var now = Now;
        var window = WindowAt(now);
        var needed = Math.Max(1, permitCount);
        if (window.Permits < ahead + needed)
        {
            var isUsedUp = window.Used + ahead + needed > _options.PermitLimit;
            if (!isUsedUp) Fetch(window, needed, now);
            if (isUsedUp || window.IsExhausted) return Deny(new TimeSpan(window.EndsAt - now));
            var arePermitsComing = window.Fetch == FetchState.Running && !_availability.IsAway;
            if (arePermitsComing && _options.WaitForPermits) return null;
            if (!arePermitsComing && !_options.AllowWhenUnavailable) return Deny(new TimeSpan(PauseTicks));
        }

        (window.Permits, window.Used, _acquired) = (window.Permits - permitCount, window.Used + permitCount, _acquired + 1);
        if (_prefetch == 0) return Acquired;
        if (window.Permits <= _prefetch / 2) Fetch(window, needed: 0, now);
        if (_next is null && window.EndsAt - now < PauseTicks / 2) Fetch(_next = new Window(EndOfWindow(window.EndsAt)), needed: 0, now);
        return Acquired;
    }

    private Lease Deny(TimeSpan retryAfter)
    {
        _denied++;
        return new Lease(retryAfter);
    }

    private Window WindowAt(long now)
    {
        var end = EndOfWindow(now);
        if (end != _window.EndsAt) (_window, _next) = (_next?.EndsAt == end ? _next : new Window(end), null);
        return _window;
    }

    private long EndOfWindow(long now) => ((now / _options.Window.Ticks) + 1) * _options.Window.Ticks;

    /// <summary>Fetches enough for a request, for all waiting ones, for those that were allowed on credit, and for the prefetch.</summary>
    private void Fetch(Window window, int needed, long now)
    {
        if (window.Fetch != FetchState.None || now < window.PausedUntil) return;
        var awaited = window == _window ? _awaited : 0;
        window.Fetch = FetchState.Running;
        _ = FetchAsync(window, Math.Min(needed + awaited + _prefetch - window.Permits, _options.PermitLimit));
    }

    private async Task FetchAsync(Window window, long amount)
    {
        var patience = _availability.HasAnswered ? _options.FetchTimeout : _options.FirstFetchTimeout;

        // A timer of 0 can fire on this thread, in the middle of a decision.
        var lateAfter = TimeSpan.FromMilliseconds(Math.Max(1, patience.TotalMilliseconds));
        var timeout = _clock.CreateTimer(_ => GiveUpWaiting(window, patience), state: null, lateAfter, Timeout.InfiniteTimeSpan);

        // Leaves the lock and the caller's thread.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var (taken, error) = await TakeAsync(window, amount, onRefusal: () => timeout.Change(lateAfter, Timeout.InfiniteTimeSpan));
        await timeout.DisposeAsync();
        lock (_gate)
        {
            if (error is not null) _availability.Failed(error, _clock, _log);
            else if (window.Fetch == FetchState.Running) _availability.AnsweredInTime(_log);
            (window.Fetch, window.Permits) = (FetchState.None, window.Permits + taken);
            if (error is null) window.IsExhausted = taken < amount;
            if (taken != amount) window.PausedUntil = Now + PauseTicks;
            AnswerWaiters();
            if (window.Permits < 0) Fetch(window, needed: 0, Now);
        }
    }

    private void GiveUpWaiting(Window window, TimeSpan waited)
    {
        lock (_gate)
        {
            if (window.Fetch != FetchState.Running) return;
            window.Fetch = FetchState.Late;
            _availability.Failed(new TimeoutException($"No answer within {waited} (FetchTimeout)."), _clock, _log);
            AnswerWaiters();
        }
    }

    /// <summary>Takes the amount, or what is left. A refusal shows that the cluster is there, so the timeout starts again.</summary>
    private async Task<(long Taken, Exception? Error)> TakeAsync(Window window, long amount, Action onRefusal)
    {
        var key = StoreKey.Of(string.Create(CultureInfo.InvariantCulture, $"{_name}/{new DateTime(window.EndsAt):yyyy-MM-ddTHH:mm:ss}"));
        var expires = new WriteOptions { TimeToLive = _options.Window + KeptLonger };
        try
        {
            while (amount > 0 && await _store.Limits.TakeAsync(_options.Bucket, key, amount, _options.PermitLimit, expires) is { Succeeded: false } refused)
            {
                amount = Math.Min(amount - 1, refused.WithinReach);
                onRefusal();
            }

            return (amount, null);
        }
        catch (Exception failed)
        {
            return (0, failed);
        }
    }

    private enum FetchState
    {
        None,
        Running,

        /// <summary>Still running, but no request waits for it.</summary>
        Late,
    }

    private sealed class Waiter(int permitCount) : TaskCompletionSource<RateLimitLease>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public int PermitCount { get; } = permitCount;
    }

    /// <summary>Times are UTC ticks.</summary>
    private sealed class Window(long endsAt)
    {
        public long EndsAt { get; } = endsAt;

        /// <summary>Fetched and not used. Negative if requests were allowed on credit: the next fetch pays for them.</summary>
        public long Permits { get; set; }

        public long Used { get; set; }

        public bool IsExhausted { get; set; }

        public FetchState Fetch { get; set; }

        public long PausedUntil { get; set; }
    }

    private sealed class Lease(TimeSpan? retryAfter) : RateLimitLease
    {
        public override bool IsAcquired => retryAfter is null;

        public override IEnumerable<string> MetadataNames => IsAcquired ? [] : [MetadataName.RetryAfter.Name];

        public override bool TryGetMetadata(string metadataName, out object? metadata) => (metadata = metadataName == MetadataName.RetryAfter.Name ? retryAfter : null) is not null;
    }
}
