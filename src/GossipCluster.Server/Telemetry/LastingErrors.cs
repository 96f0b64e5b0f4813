namespace GossipCluster.Node.Telemetry;

/// <summary>Counts the failed requests of an interval, and forgets them when another node comes back. Safe for many threads.</summary>
/// <remarks>Requests that failed during a cut say nothing about the cluster after it.</remarks>
/// <param name="reachedNodes">Returns how many other nodes this node reaches.</param>
internal sealed class LastingErrors(Func<int> reachedNodes)
{
    private readonly Lock _lock = new();
    private int _reachedAtLastError;
    private long _running;
    private long _ended;

    /// <summary>The failures of the last interval that has ended.</summary>
    public long Count
    {
        get
        {
            lock (_lock) return reachedNodes() > _reachedAtLastError ? 0 : _ended;
        }
    }

    public void Add()
    {
        var reached = reachedNodes();
        lock (_lock)
        {
            if (reached > _reachedAtLastError)
            {
                _running = 0;
                _ended = 0;
            }

            _reachedAtLastError = reached;
            _running++;
        }
    }

    public void EndInterval()
    {
        lock (_lock)
        {
            _ended = _running;
            _running = 0;
        }
    }
}
