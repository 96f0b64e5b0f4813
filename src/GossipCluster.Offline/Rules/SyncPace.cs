namespace GossipCluster.Offline.Rules;

/// <summary>How long a device lets the server hold a request, and how long it pauses after a failure.</summary>
internal sealed class SyncPace(TimeSpan longPoll, TimeSpan retryDelayMax)
{
    private const int PollsBelowCut = 100;

    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromMinutes(10);

    private readonly int _pollSecondsMax = (int)longPoll.TotalSeconds;
    private TimeSpan _retryDelay;
    private int _cutSeconds;
    private int _pollsBelowCutLeft;

    public int WaitSeconds { get; private set; } = (int)longPoll.TotalSeconds;

    /// <summary>Proxies and NAT end idle connections, so the next polls are shorter.</summary>
    public void PollWasCut()
    {
        _cutSeconds = WaitSeconds;
        _pollsBelowCutLeft = PollsBelowCut;
        WaitSeconds = Math.Max(1, WaitSeconds / 2);
    }

    /// <summary>Polls grow again, but only seldom to the length that was cut, because the cause is often a fixed timeout.</summary>
    public void PollEnded()
    {
        _pollsBelowCutLeft = Math.Max(0, _pollsBelowCutLeft - 1);
        if (_pollsBelowCutLeft > 0 && WaitSeconds + 1 >= _cutSeconds) return;

        WaitSeconds = Math.Min(WaitSeconds + 1, _pollSecondsMax);
    }

    public void Succeeded() => _retryDelay = TimeSpan.Zero;

    /// <summary>The pause after a failure. A random <paramref name="jitter"/> from 0 to 1 keeps devices from returning together.</summary>
    public TimeSpan Failed(TimeSpan? retryAfter, double jitter)
    {
        _retryDelay = Min(_retryDelay == TimeSpan.Zero ? FirstRetryDelay : 2 * _retryDelay, retryDelayMax);
        return Min(retryAfter ?? TimeSpan.Zero, RetryAfterMax) + (_retryDelay * (1 + jitter) / 2);
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
