namespace GossipCluster.Node.Redis;

/// <summary>The calls of one command on this node, for INFO commandstats. Thread-safe.</summary>
internal sealed class CommandTotals(string name)
{
    private long _calls;
    private long _ticks;
    private long _rejected;
    private long _failed;

    public bool IsEmpty => _calls + _rejected == 0;

    public FormattableString Line
    {
        get
        {
            var usec = _ticks / TimeSpan.TicksPerMicrosecond;
            var mean = usec / (double)Math.Max(1, _calls);
            return $"cmdstat_{name}:calls={_calls},usec={usec},usec_per_call={mean:F2},rejected_calls={_rejected},failed_calls={_failed}";
        }
    }

    public void Add(long calls, TimeSpan time)
    {
        Interlocked.Add(ref _calls, calls);
        Interlocked.Add(ref _ticks, time.Ticks);
    }

    /// <summary>A call was refused before it ran.</summary>
    public void AddRejected() => Interlocked.Increment(ref _rejected);

    /// <summary>A call ran, and its reply is an error.</summary>
    public void AddFailed() => Interlocked.Increment(ref _failed);
}
