namespace GossipCluster.Node;

/// <summary>Keeps the thread of the background garbage collector alive, so that a large heap is not collected in one long pause.</summary>
/// <remarks>
/// That thread ends after 20 s without work. If .NET 10 then starts it too slowly, it compacts the heap with all threads stopped
/// (dotnet/runtime#13238). This takes more than a second for each GiB, and a node that is silent for 2 s counts as unreachable.
/// </remarks>
internal sealed class CollectorKeepAlive
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(4);

    // A smaller heap is compacted before other nodes notice the pause.
    private const long HeapBytesMin = 256 << 20;
    private const int IdleChecksMax = 3;

    private long _lastIndex;
    private int _idleChecks;

    /// <summary>Checks until the result is disposed.</summary>
    public static IDisposable Start()
    {
        var keepAlive = new CollectorKeepAlive();
        return new Timer(_ => keepAlive.Check(), state: null, CheckInterval, CheckInterval);
    }

    /// <summary>True if a background collection must start now. Call it every <see cref="CheckInterval"/>.</summary>
    /// <param name="lastIndex">The index of the last background collection that has ended.</param>
    /// <param name="heapBytes">The size of the heap.</param>
    public bool IsDue(long lastIndex, long heapBytes)
    {
        _idleChecks = lastIndex == _lastIndex ? _idleChecks + 1 : 0;
        _lastIndex = lastIndex;
        if (_idleChecks < IdleChecksMax || heapBytes < HeapBytesMin) return false;

        _idleChecks = 0;
        return true;
    }

    private void Check()
    {
        if (IsDue(GC.GetGCMemoryInfo(GCKind.Background).Index, GC.GetTotalMemory(forceFullCollection: false)))
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
    }
}
