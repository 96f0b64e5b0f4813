using System.Collections.Concurrent;
using GossipCluster.Core.Causality;
using GossipCluster.Node.Settings;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Runs <c>BLMOVE</c> and <c>BRPOPLPUSH</c>: places a <see cref="PendingMove"/>, renews it, and withdraws it.</summary>
internal sealed class BlockingMoves(NodeOptions options)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    // The last move of each free session. After an error the move may still wait, so its session is not used again.
    private readonly ConcurrentStack<PendingMove> _ended = [];

    public async Task<RedisReply> RunAsync(RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> words, CancellationToken timeout)
    {
        var pending = _ended.TryPop(out var last) ? last with { Number = last.Number + 1 } : new PendingMove(Random.Shared.NextInt64(), 1);
        var placement = pending.Placement(NodeName.Of(options.Name), words);
        var result = await PlaceAsync(client, placement, isRenewal: false);
        result ??= await WaitAsync(client, pending, placement, timeout);
        _ended.Push(pending);

        if (result is Absent) client.Server.Stopping.ThrowIfCancellationRequested();
        return result is Failure failure ? throw new RedisCommandException(failure.Text) : result;
    }

    private static async Task<RedisReply> WaitAsync(
        RedisConnection client, PendingMove pending, IReadOnlyList<ReadOnlyMemory<byte>> placement, CancellationToken timeout)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout, client.Closed, client.Server.Stopping);
        var waiter = client.Server.Waiters.Enter(client.Bucket, [], type: string.Empty, isAtomic: true);
        try
        {
            client.IsBlocked = true;
            client.Output.Flush();
            while (!end.IsCancellationRequested)
            {
                var result = ResultIn(await BlockingCommands.AskAsync(client, pending.Question, PendingMove.RenewalInterval, end.Token));
                if (!end.IsCancellationRequested) result ??= await PlaceAsync(client, placement, isRenewal: true);
                if (result is not null) return result;
            }

            return await WithdrawAsync(client, pending);
        }
        catch (RedisCommandException)
        {
            WithdrawLater(client, pending);
            throw;
        }
        finally
        {
            client.IsBlocked = false;
            client.Server.Waiters.Leave(waiter);
        }
    }

    /// <summary>Once the move may be in the bucket, its client waits for a majority as it would for an element.</summary>
    private static async Task<RedisReply?> PlaceAsync(RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> placement, bool isRenewal)
    {
        try
        {
            return await SendAsync(client, placement);
        }
        catch (RedisCommandException error) when (IsUncertain(error) || (isRenewal && IsDeclined(error)))
        {
            client.Batch.Deadline.Reset();
            await Task.Delay(RetryPause, client.Server.Clock);
            return null;
        }
    }

    private static async Task<RedisReply> WithdrawAsync(RedisConnection client, PendingMove pending)
    {
        try
        {
            return await SendAsync(client, pending.Withdrawal) ?? Pop.Nothing;
        }
        catch (RedisCommandException error) when (IsUncertain(error) || IsDeclined(error))
        {
            throw new RedisCommandException("UNCERTAIN An element may have been moved: the wait timed out, and no majority answered.");
        }
    }

    /// <summary>The client gets its error now. The node tries for as long as the move could still take an element.</summary>
    private static void WithdrawLater(RedisConnection client, PendingMove pending)
    {
        var withdrawal = KeyGroup.ByKey([KeyCall.Atomic(pending.Withdrawal)]);
        _ = client.Server.Keyspace.RunAsync(client.Bucket, withdrawal, 2 * PendingMove.Lease, waitsForMajority: true).AsTask();
    }

    private static bool IsUncertain(RedisCommandException error) => error.Message.StartsWith("UNCERTAIN", StringComparison.Ordinal);

    private static bool IsDeclined(RedisCommandException error) => error.Message.StartsWith("TRYAGAIN", StringComparison.Ordinal);

    private static async Task<RedisReply?> SendAsync(RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> command) =>
        ResultIn(await client.RunAsync(CommandPlan.Of(KeyCall.Atomic(command))));

    private static RedisReply? ResultIn(RedisReply? reply) => reply is Aggregate { Items: [var result] } ? result : null;
}
