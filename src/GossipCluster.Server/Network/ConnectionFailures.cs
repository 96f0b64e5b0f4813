using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Network;

/// <summary>Warns of addresses to which connections keep failing, and names the cause. Thread-safe.</summary>
/// <remarks>The pause between warnings doubles, because a node can be away for days.</remarks>
internal sealed partial class ConnectionFailures(ILogger log, TimeProvider clock)
{
    private const int AddressesMax = 4_096;

    // A node that restarts, or starts a moment after this one, is worth no warning.
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromHours(1);

    // Longer than the time between two attempts. A later failure begins a new series.
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<HostPort, Series> _series = [];
    private readonly long _startedAt = clock.GetTimestamp();

    public void Failed(HostPort peer, Exception cause)
    {
        SayFailed(log, cause, peer);
        lock (_gate)
        {
            var now = clock.GetElapsedTime(_startedAt);
            var series = SeriesOf(peer, now);
            series.Count++;
            series.FailedAt = now;
            if (now < series.WarnAt) return;

            series.WarnAt = now + series.Pause;
            series.Pause = TimeSpan.FromTicks(Math.Min(2 * series.Pause.Ticks, PauseMax.Ticks));
            SayFailing(log, peer, series.Count, cause.GetBaseException().Message.TrimEnd('.'));
        }
    }

    public void Connected(HostPort peer)
    {
        lock (_gate) _series.Remove(peer);
    }

    private Series SeriesOf(HostPort peer, TimeSpan now)
    {
        if (_series.TryGetValue(peer, out var known) && now - known.FailedAt < ForgetAfter) return known;
        if (_series.Count >= AddressesMax) _series.Clear();
        var series = new Series { WarnAt = now + WarnAfter };
        _series[peer] = series;
        return series;
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "A connection to {Address} failed")]
    private static partial void SayFailed(ILogger log, Exception error, HostPort address);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "Cannot connect to {Address} after {Attempts} attempts: {Cause}. This node keeps trying")]
    private static partial void SayFailing(ILogger log, HostPort address, long attempts, string cause);

    private sealed class Series
    {
        public long Count { get; set; }

        public TimeSpan FailedAt { get; set; }

        public TimeSpan WarnAt { get; set; }

        public TimeSpan Pause { get; set; } = PauseMin;
    }
}
