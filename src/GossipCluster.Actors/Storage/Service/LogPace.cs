namespace GossipCluster.Actors.Storage.Service;

/// <summary>Tells whether the log grows so slowly that snapshots would delay nobody.</summary>
internal sealed class LogPace
{
    // A few background writes, such as the confirmed time, do not count.
    private const int CalmBytesMax = 64 << 10;

    private static readonly TimeSpan CalmAfter = TimeSpan.FromSeconds(5);

    private long _bytes;
    private TimeSpan _since;

    /// <summary>To be called at least once a second.</summary>
    /// <param name="loggedBytes">All that was written to the log.</param>
    /// <param name="now">Monotonic time.</param>
    public bool IsCalm(long loggedBytes, TimeSpan now)
    {
        if (loggedBytes - _bytes <= CalmBytesMax) return now - _since >= CalmAfter;

        _bytes = loggedBytes;
        _since = now;
        return false;
    }
}
