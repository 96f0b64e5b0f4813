using GossipCluster.Node.Http.Data;
using GossipCluster.Redis;
using GossipCluster.Redis.Atomic;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Runs a blocking pop or read in an atomic database: it tries, waits until a key is ready, and tries again.</summary>
/// <remarks>Of this node's clients that want an element of one key, only the first waits at the proposer. The others queue here.</remarks>
internal static class BlockingCommands
{
    // After this time the question is asked again, so a proposer keeps nothing for long on behalf of a client that has left.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    public static async ValueTask<RedisReply?> RunAsync(RedisConnection client, BucketCommand command, Arguments args)
    {
        var words = args.Words;
        if (command.BlockingOf!(args) is not { } blocking) return await TryAsync(client, words) ?? Pop.Nothing;

        RedisLimits.Check(blocking.Keys.Count, RedisLimits.PopKeysMax, "keys in a pop");
        using var timeout = new BlockTimeout(client, blocking.Timeout);
        if (blocking.IsMove) return timeout.Finish(await client.Server.Moves.RunAsync(client, words, timeout.Token));
        if (blocking.Ids is { } given)
        {
            blocking = blocking with { Ids = await WithLastIdsAsync(client, blocking.Keys, given) };
            words = [.. words.SkipLast(given.Count), .. blocking.Ids];
        }

        var reply = await TryAsync(client, words) ?? await WaitAsync(client, words, blocking, timeout.Token);
        if (!client.Closed.IsCancellationRequested) return timeout.Finish(reply ?? Pop.Nothing);

        if (reply is Aggregate taken && blocking.Pop?.Undo(taken) is { } undo)
            await client.RunAsync(CommandPlan.Of(KeyCall.Atomic(undo.Command.Name, [undo.Key, .. undo.Args])));
        throw new OperationCanceledException(client.Closed);
    }

    /// <summary>Sends a read that may wait at the proposer. Returns null if it is cancelled, or its reply is large.</summary>
    /// <remarks>It also returns null while there is no majority, so the client goes on waiting, as it would for an element.</remarks>
    public static async Task<RedisReply?> AskAsync(
        RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> words, TimeSpan patience, CancellationToken end)
    {
        var question = KeyCall.Atomic(words);
        question.Patience = patience;
        question.Room = ReplyMemory.SmallBytes;
        var timeout = patience + client.Server.TimeoutDefault;
        Task asking = client.Server.Keyspace.RunAsync(client.Bucket, KeyGroup.ByKey([question]), timeout, waitsForMajority: true).AsTask();
        await asking.WaitAsync(end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (end.IsCancellationRequested) return null;

        await asking;
        if (question.Reply is Failure failure && !failure.Text.StartsWith("TRYAGAIN", StringComparison.Ordinal))
            throw new RedisCommandException(failure.Text);
        return question.HasRun ? question.Reply : null;
    }

    /// <summary>Returns null if the command has found nothing.</summary>
    private static async Task<RedisReply?> TryAsync(RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> words) =>
        await client.RunAsync(CommandPlan.Of(KeyCall.Atomic(words))) is not Absent and var reply ? reply : null;

    /// <summary><c>$</c> means the last id when the command began, also in later tries.</summary>
    private static async Task<ReadOnlyMemory<byte>[]> WithLastIdsAsync(
        RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> keys, IReadOnlyList<ReadOnlyMemory<byte>> given)
    {
        ReadOnlyMemory<byte>[] ids = [.. given];
        int[] places = [.. Enumerable.Range(0, ids.Length).Where(place => ids[place].Span is [(byte)'$'])];
        if (places.Length == 0) return ids;

        var reads = places.Select(place => KeyCall.Atomic(Blocking.LastId, keys[place]));
        var last = (Aggregate)await client.RunAsync(CommandPlan.Of<Bulk>(reads, all => Many(all)));
        foreach (var (place, id) in places.Zip(last.Items)) ids[place] = WordOf(id);
        return ids;
    }

    /// <summary>Only the wait is cancelled. A try that has begun gets its reply, also after the timeout.</summary>
    private static async Task<RedisReply?> WaitAsync(
        RedisConnection client, IReadOnlyList<ReadOnlyMemory<byte>> words, Blocking blocking, CancellationToken timeout)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout, client.Closed, client.Server.Stopping);

        // A reader of a stream without a group gets every entry, so it need not wait for its turn.
        var takesTurns = blocking.Ids is null;
        var waiter = client.Server.Waiters.Enter(client.Bucket, takesTurns ? blocking.Keys : [], blocking.Queue, isAtomic: true);
        try
        {
            client.IsBlocked = true;
            client.Output.Flush();
            while (takesTurns && await waiter.WaitAsync(end.Token) && !client.Server.Waiters.IsFirst(waiter))
            {
                if (await TryAsync(client, words) is { } reply) return reply;
            }

            while (!end.IsCancellationRequested)
            {
                if (await AskAsync(client, blocking.Question, Patience, end.Token) is not Whole { Value: > 0 } ready) continue;
                if (ready.Value > 1) client.Server.Waiters.WakeOthers(waiter, int.CreateSaturating(ready.Value - 1));
                if (await TryAsync(client, words) is { } reply) return reply;
            }
        }
        finally
        {
            client.IsBlocked = false;
            client.Server.Waiters.Leave(waiter);
        }

        client.Server.Stopping.ThrowIfCancellationRequested();
        return null;
    }
}
