namespace GossipCluster.Core.Shards.Hosting;

/// <summary>The monotonic time of a shard's inputs.</summary>
internal sealed class InputClock
{
    // While a request is open, a tick comes every 20 ms.
    private static readonly TimeSpan GapMax = TimeSpan.FromMilliseconds(50);

    private TimeSpan? _firstInputAt;

    /// <summary>When the current input began.</summary>
    public TimeSpan Now { get; private set; }

    /// <summary>The time since the first input.</summary>
    public TimeSpan Uptime => Now - (_firstInputAt ?? Now);

    /// <summary>The sum of all long gaps between inputs. If it grows during a request, the shard was held up for that long.</summary>
    public TimeSpan Stalled { get; private set; }

    public void AdvanceTo(TimeSpan now)
    {
        _firstInputAt ??= now;
        if (now - Now > GapMax) Stalled += now - Now;
        Now = now;
    }
}
