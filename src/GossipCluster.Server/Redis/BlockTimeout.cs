using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>Ends the wait of a blocking command: after its time, or when another client sends CLIENT UNBLOCK.</summary>
internal sealed class BlockTimeout : IDisposable
{
    private readonly CancellationTokenSource _end;
    private volatile bool _isError;

    public BlockTimeout(RedisConnection client, TimeSpan time)
    {
        _end = new CancellationTokenSource(time, client.Server.Clock);
        client.BlockTimeout = this;
    }

    public CancellationToken Token => _end.Token;

    /// <summary>Returns false if the wait has ended already. Any thread may call it.</summary>
    public bool TryEnd(bool withError)
    {
        if (_end.IsCancellationRequested) return false;
        try
        {
            _isError = withError;
            _end.Cancel();
            return true;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>An element that the command has taken meanwhile is delivered, because it is stored nowhere else.</summary>
    public RedisReply Finish(RedisReply reply) =>
        reply is RedisReply.Absent && _isError ? throw new RedisCommandException("UNBLOCKED client unblocked via CLIENT UNBLOCK") : reply;

    public void Dispose() => _end.Dispose();
}
