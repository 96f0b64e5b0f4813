using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Atomic;

/// <summary>Says when the <see cref="SharedReads"/> of one replica are worth a wait. No answer depends on it.</summary>
internal sealed class SharingPace
{
    private static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(200);

    private DotSet? _lastClock;
    private TimeSpan _restsUntil;
    private int _runningCount;
    private bool _areQuick;

    /// <summary>True if new reads wait for the end of a running decision, so that more of them share the next one.</summary>
    public bool Gathers => _runningCount > 0 && _areQuick;

    public bool RestsAt(TimeSpan now) => now < _restsUntil;

    public void Begin() => _runningCount++;

    /// <summary>Beside writes, decisions wait for disks. <paramref name="clock"/> is null if this one has failed.</summary>
    public void End(DotSet? clock, TimeSpan duration)
    {
        _runningCount--;
        _areQuick = clock is not null && clock.Equals(_lastClock) && duration < Quick;
        _lastClock = clock;
    }

    /// <summary>A read that shares in vain waits for two decisions. So nothing is shared for a while.</summary>
    public void Miss(TimeSpan now) => _restsUntil = now + Rest;
}
