using System.Threading.RateLimiting;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Queries;

/// <summary>Limits how many queries run at once, because each can hold a page of matches and a page of reads.</summary>
/// <param name="bytesMax">The memory for all running queries.</param>
internal sealed class QueryTurns(long bytesMax) : IDisposable
{
    private const int QueryBytes = 8 << 20;

    private readonly ConcurrencyLimiter _limiter =
        new(new() { PermitLimit = (int)Math.Clamp(bytesMax / QueryBytes, 2, 64), QueueLimit = int.MaxValue });

    /// <summary>All nodes in a process share it.</summary>
    public static QueryTurns OfProcess { get; } = new(ReplyMemory.OfProcess.BytesMax);

    /// <summary>The answer to a query that got no turn in time.</summary>
    public static Refusal Busy { get; } = Refusal.Unavailable("This node is running too many queries. Try again, or use another node.");

    /// <summary>The turn lasts until the result is first disposed. Null if there is none in time.</summary>
    public async ValueTask<IDisposable?> WaitAsync(TimeSpan patience, CancellationToken cancel)
    {
        if (_limiter.AttemptAcquire() is { IsAcquired: true } free) return free;

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(patience);
        try
        {
            return await _limiter.AcquireAsync(1, deadline.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    public void Dispose() => _limiter.Dispose();
}
