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

    private readonly Lock _gate = new();
    private readonly Dictionary<HostPort, Series> _series = [];
    private readonly long _startedAt = clock.GetTimestamp();

    private TimeSpan Now => clock.GetElapsedTime(_startedAt);

    public void Failed(HostPort peer, Exception cause)
    {
        SayFailed(log, cause, peer);
        lock (_gate)
        {
            var now = Now;
            var series = SeriesOf(peer);

            // The brief attempts that ran beside a successful one still time out.
            if (now - series.ConnectedAt <= 2 * NodePort.BriefPatience) return;
            if (series.Count == 0) series.BeganAt = now;
            series.Count++;
            if (now - series.BeganAt < WarnAfter || now < series.QuietUntil) return;

            series.QuietUntil = now + series.Pause;
            series.Pause = TimeSpan.FromTicks(Math.Min(2 * series.Pause.Ticks, PauseMax.Ticks));
            SayFailing(log, peer, series.Count, cause.GetBaseException().Message.TrimEnd('.'));
        }
    }

    public void Connected(HostPort peer)
    {
        lock (_gate)
        {
            var series = SeriesOf(peer);
            series.ConnectedAt = Now;
            series.Count = 0;
            series.Pause = PauseMin;
        }
    }

    private Series SeriesOf(HostPort peer)
    {
        if (_series.TryGetValue(peer, out var known)) return known;
        if (_series.Count >= AddressesMax) _series.Clear();
        var series = new Series();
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

        public TimeSpan BeganAt { get; set; }

        public TimeSpan? ConnectedAt { get; set; }

        public TimeSpan QuietUntil { get; set; }

        public TimeSpan Pause { get; set; } = PauseMin;
    }
}
