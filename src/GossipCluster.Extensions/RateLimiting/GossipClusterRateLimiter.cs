using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Threading.RateLimiting;
using GossipCluster.Client;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Extensions;

/// <summary>One limit for each fixed window over all instances of an application. Each instance decides from permits that it has fetched ahead.</summary>
/// <remarks>
/// Each window is a key of the data type <c>limit</c>. If no permit is here yet, the request is allowed, and its permit is fetched afterwards.
/// With <see cref="GossipClusterRateLimiterOptions.WaitForPermits"/>, <see cref="RateLimiter.AttemptAcquire"/> fails instead, and <see cref="RateLimiter.AcquireAsync"/> waits.
/// </remarks>
public sealed partial class GossipClusterRateLimiter : RateLimiter
{
    // The pause after a fetch that failed or got nothing. The permits of an unreachable node may return.
    private const long PauseTicks = TimeSpan.TicksPerSecond;

    // For instances whose clocks are behind.
    private static readonly TimeSpan KeptLonger = TimeSpan.FromMinutes(1);
    private static readonly ConditionalWeakTable<IGossipCluster, ConcurrentDictionary<(string Bucket, TimeSpan FetchTimeout), StoreState>> States = [];
    private static readonly Lease Acquired = new(retryAfter: null);

    private readonly Lock _gate = new();
    private readonly IGossipCluster _store;
    private readonly StoreState _state;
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
    /// <param name="log">Receives a warning when fetches begin to fail.</param>
    /// <exception cref="InvalidOperationException">An option is out of range.</exception>
    public GossipClusterRateLimiter(IGossipCluster store, string name, GossipClusterRateLimiterOptions options, TimeProvider? clock = null, ILogger? log = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        (_store, _name, _options, _clock, _log) = (store, name, options.Validated(), clock ?? TimeProvider.System, log ?? NullLogger.Instance);
        _state = States.GetOrCreateValue(store).GetOrAdd((options.Bucket, options.FetchTimeout), _ => new StoreState());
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
        lock (_gate) return Decide(permitCount, isLate: false) ?? Deny(_options.FetchTimeout);
    }

    /// <inheritdoc/>
    protected override async ValueTask<RateLimitLease> AcquireAsyncCore(int permitCount, CancellationToken cancellationToken)
    {
        for (var (since, isLate) = (_clock.GetTimestamp(), false); ; isLate = _clock.GetElapsedTime(since) >= _options.FetchTimeout)
        {
            Task fetch;
            lock (_gate)
            {
                if (Decide(permitCount, isLate) is { } lease) return lease;
                (fetch, _awaited) = (_window.Fetch!, _awaited + permitCount);
            }

            var left = TimeSpan.FromMilliseconds(Math.Max(1, (_options.FetchTimeout - _clock.GetElapsedTime(since)).TotalMilliseconds));
            await fetch.WaitAsync(left, _clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (_gate) _awaited -= permitCount;
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Returns null if the answer depends on the running fetch.</summary>
    private Lease? Decide(int permitCount, bool isLate)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(permitCount, _options.PermitLimit);
        var now = Now;
        var window = WindowAt(now);

        // A count of 0 asks whether any permit is left.
        var needed = Math.Max(1, permitCount);
        if (window.Permits < needed)
        {
            var isUsedUp = window.Used + needed > _options.PermitLimit;
            if (!isUsedUp) Fetch(window, _awaited + needed + _prefetch - window.Permits, now);
            if (isUsedUp || window.IsExhausted) return Deny(new TimeSpan(window.EndsAt - now));
            if (window.Fetch is not null && now - window.FetchedAt >= _options.FetchTimeout.Ticks) _state.IsAway = true;
            var arePermitsComing = window.Fetch is not null && !_state.IsAway && !isLate;
            if (arePermitsComing && _options.WaitForPermits) return null;
            if (!arePermitsComing && !_options.AllowWhenUnavailable) return Deny(new TimeSpan(PauseTicks));
        }

        (window.Permits, window.Used, _acquired) = (window.Permits - permitCount, window.Used + permitCount, _acquired + 1);
        if (_prefetch == 0) return Acquired;
        if (window.Permits <= _prefetch / 2) Fetch(window, _prefetch - window.Permits, now);
        if (_next is null && window.EndsAt - now < PauseTicks / 2) Fetch(_next = new Window(EndOfWindow(window.EndsAt)), _prefetch, now);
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

    private void Fetch(Window window, long amount, long now)
    {
        if (window.Fetch is null && now >= window.PausedUntil) (window.FetchedAt, window.Fetch) = (now, FetchAsync(window, Math.Min(amount, _options.PermitLimit)));
    }

    private async Task FetchAsync(Window window, long amount)
    {
        // Leaves the lock and the caller's thread.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var taken = await TakeAsync(window, amount);
        lock (_gate)
        {
            (window.Fetch, window.Permits) = (null, window.Permits + (taken ?? 0));
            if (taken is not null) window.IsExhausted = taken < amount;
            if (taken != amount) window.PausedUntil = Now + PauseTicks;
            _state.IsAway = taken is null || Now - window.FetchedAt > _options.FetchTimeout.Ticks;
            if (window.Permits < 0) Fetch(window, _prefetch - window.Permits, Now);
        }
    }

    /// <summary>Takes the amount, or what is left. Returns null if the cluster has failed.</summary>
    private async Task<long?> TakeAsync(Window window, long amount)
    {
        var key = StoreKey.Of(string.Create(CultureInfo.InvariantCulture, $"{_name}/{new DateTime(window.EndsAt):yyyy-MM-ddTHH:mm:ss}"));
        var expires = new WriteOptions { TimeToLive = _options.Window + KeptLonger };
        try
        {
            while (amount > 0 && await _store.Limits.TakeAsync(_options.Bucket, key, amount, _options.PermitLimit, expires) is { Succeeded: false } refused)
            {
                amount = Math.Min(amount - 1, refused.WithinReach);
            }

            _state.HasWarned = false;
            return amount;
        }
        catch (Exception failed)
        {
            if (!_state.HasWarned) SayFailed(_log, _options.AllowWhenUnavailable, failed);
            _state.HasWarned = true;
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Permits cannot be fetched. Until that works again, this instance decides alone (AllowWhenUnavailable: {Allows})")]
    private static partial void SayFailed(ILogger log, bool allows, Exception error);

    /// <summary>Shared by limiters with the same cluster, bucket and timeout, so that each user's limiter need not find out for itself that the cluster is away.</summary>
    private sealed class StoreState
    {
        public bool IsAway { get; set; }

        public bool HasWarned { get; set; }
    }

    /// <summary>Times are UTC ticks.</summary>
    private sealed class Window(long endsAt)
    {
        public long EndsAt { get; } = endsAt;

        /// <summary>Fetched and not used. Negative if requests were allowed on credit: the next fetch pays for them.</summary>
        public long Permits { get; set; }

        public long Used { get; set; }

        public bool IsExhausted { get; set; }

        public Task? Fetch { get; set; }

        public long FetchedAt { get; set; }

        public long PausedUntil { get; set; }
    }

    private sealed class Lease(TimeSpan? retryAfter) : RateLimitLease
    {
        public override bool IsAcquired => retryAfter is null;

        public override IEnumerable<string> MetadataNames => IsAcquired ? [] : [MetadataName.RetryAfter.Name];

        public override bool TryGetMetadata(string metadataName, out object? metadata) => (metadata = metadataName == MetadataName.RetryAfter.Name ? retryAfter : null) is not null;
    }
}
