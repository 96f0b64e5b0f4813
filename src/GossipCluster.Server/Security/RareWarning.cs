namespace GossipCluster.Node.Security;

/// <summary>Allows a warning once a minute, so that refused connections cannot fill the log. Thread-safe.</summary>
internal sealed class RareWarning
{
    private const long IntervalMs = 60_000;

    private long _warnedAt = -IntervalMs;

    /// <summary>True if the caller should log the warning now.</summary>
    public bool IsDue()
    {
        var (now, warnedAt) = (Environment.TickCount64, Volatile.Read(ref _warnedAt));
        return now - warnedAt >= IntervalMs && Interlocked.CompareExchange(ref _warnedAt, now, warnedAt) == warnedAt;
    }
}
