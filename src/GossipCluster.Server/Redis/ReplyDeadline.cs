namespace GossipCluster.Node.Redis;

/// <summary>How long the commands of one connection may wait for the store.</summary>
/// <remarks>
/// redis-py and go-redis send a command again after 5 s without a reply, which is also the default timeout of HTTP. So commands get four
/// fifths of that. After one has timed out, the commands that are already behind it share one more tenth.
/// </remarks>
internal sealed class ReplyDeadline(TimeSpan timeoutDefault, TimeProvider clock)
{
    private long? _lateSince;

    /// <summary>True if the last commands have timed out.</summary>
    public bool IsLate => _lateSince is not null;

    /// <summary>The time for the next commands. They must not run if it is not positive.</summary>
    public TimeSpan Left => _lateSince is { } since && (timeoutDefault * 0.9) - clock.GetElapsedTime(since) is var rest && rest < Timeout
        ? rest
        : Timeout;

    private TimeSpan Timeout => timeoutDefault * 0.8;

    /// <summary>Commands have ended. A failure that came early is no timeout, but only a success ends being late.</summary>
    public void Note(long startedAt, TimeSpan timeout, bool hasFailed) =>
        _lateSince = hasFailed && (IsLate || clock.GetElapsedTime(startedAt) >= timeout / 2) ? _lateSince ?? startedAt : null;

    /// <summary>All commands that the client has sent are answered.</summary>
    public void Reset() => _lateSince = null;
}
