using System.Collections.Concurrent;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Node.Settings;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Runs <c>BLMOVE</c> and <c>BRPOPLPUSH</c>: places a <see cref="MoveOrder"/>, renews it while it waits, withdraws it.</summary>
internal sealed class BlockingMoves(NodeOptions options)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    // The last order of each free session. A session stays out if its order has ended with an error, because that may still wait.
    private readonly ConcurrentStack<MoveOrder> _ended = [];

    public async Task<RedisReply> RunAsync(RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> words, CancellationToken timeout)
    {
        var order = _ended.TryPop(out var last) ? last with { Number = last.Number + 1 } : new MoveOrder(Random.Shared.NextInt64(), 1);
        var placement = order.Placement(NodeName.Of(options.Name), words);
        var result = await SendAsync(client, placement) ?? await WaitAsync(client, order, placement, timeout);
        _ended.Push(order);
        return result is Failure failure ? throw new RedisCommandException(failure.Text) : result;
    }

    private static async Task<RedisReply> WaitAsync(
        RedisConnection client, MoveOrder order, IReadOnlyList<ReadOnlyMemory<byte>> placement, CancellationToken timeout)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout, client.Closed, client.Server.Stopping);
        var waiter = client.Server.Waiters.Enter(client.Bucket, [], type: string.Empty, isAtomic: true);
        try
        {
            client.IsBlocked = true;
            client.Output.Flush();
            while (!end.IsCancellationRequested)
            {
                var result = ResultIn(await BlockingCommands.AskAsync(client, order.Question, MoveOrder.RenewalInterval, end.Token));
                if (!end.IsCancellationRequested) result ??= await RenewAsync(client, placement);
                if (result is not null) return result;
            }

            var last = await WithdrawAsync(client, order);
            if (last is Absent) client.Server.Stopping.ThrowIfCancellationRequested();
            return last;
        }
        finally
        {
            client.IsBlocked = false;
            client.Server.Waiters.Leave(waiter);
        }
    }

    /// <summary>While there is no majority, the client goes on waiting, as it would for an element.</summary>
    private static async Task<RedisReply?> RenewAsync(RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> placement)
    {
        try
        {
            return await SendAsync(client, placement);
        }
        catch (RedisCommandException error) when (IsUndecided(error))
        {
            client.Batch.Deadline.Reset();
            await Task.Delay(RetryPause, client.Server.Clock);
            return null;
        }
    }

    private static async Task<RedisReply> WithdrawAsync(RedisConnection client, MoveOrder order)
    {
        try
        {
            return await SendAsync(client, order.Withdrawal) ?? Pop.Nothing;
        }
        catch (RedisCommandException error) when (IsUndecided(error))
        {
            throw new RedisCommandException("UNCERTAIN An element may have been moved: the wait has ended while no majority answers.");
        }
    }

    private static bool IsUndecided(RedisCommandException error) =>
        error.Message.StartsWith("TRYAGAIN", StringComparison.Ordinal) || error.Message.StartsWith("UNCERTAIN", StringComparison.Ordinal);

    private static async Task<RedisReply?> SendAsync(RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> command) =>
        ResultIn(await client.RunAsync(CommandPlan.Of(KeyCall.Atomic(command))));

    private static RedisReply? ResultIn(RedisReply? reply) => reply is Aggregate { Items: [var result] } ? result : null;
}
