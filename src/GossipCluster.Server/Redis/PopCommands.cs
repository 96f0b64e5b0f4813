using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Node.Redis;

/// <summary>Pops from the first of several keys that has an element. The blocking ones wait until there is one.</summary>
internal static class PopCommands
{
    private const string Difference =
        "In the databases 0 to 15, it tries its keys one after another, and accepts only one key inside `MULTI`. "
        + "In these databases, two clients can get the same element if no majority is reachable.";

    public static IEnumerable<RedisCommand> All => Pop.Commands.Select(command => Command(command.Name, command.Arity, command.Read));

    private static RedisCommand Command(string name, int arity, Func<Arguments, Pop> read) => new(name, arity, Difference)
    {
        Keys = name.EndsWith("MPOP", StringComparison.Ordinal) ? default : (1, -2, 1),
        Admit = client => client.Require(Access.Write, client.Bucket),
        Run = (client, args) => RunAsync(client, read(args)),
        Plan = args => read(args) is { Keys: [var key] } pop
            ? PlanOf(pop, key)
            : throw new RedisCommandException($"CROSSSLOT In a transaction, a pop can have only one key. {ScriptRefusals.Remedy}"),
    };

    private static CommandPlan PlanOf(Pop pop, ReadOnlyMemory<byte> key) =>
        new([new KeyCall(pop.StepOn(key))], calls => pop.ReplyOf(key, calls[0].Reply));

    private static async ValueTask<RedisReply?> RunAsync(RedisConnection client, Pop pop)
    {
        RedisLimits.Check(pop.Keys.Count, RedisLimits.PopKeysMax, "keys in a pop");
        using var timeout = new BlockTimeout(client, pop.Timeout ?? Timeout.InfiniteTimeSpan);
        var taken = await TryAsync(client, pop, pop.Keys.Count == 1 ? pop.Keys : await FindAsync(client, pop, type => type != "none"));
        if (pop.Timeout is not null) taken ??= await WaitAsync(client, pop, timeout.Token);
        if (pop.Timeout is not null && client.Closed.IsCancellationRequested)
        {
            if (taken is not null) await client.RunAsync(CommandPlan.Of(new KeyCall(pop.Undo(taken))));
            throw new OperationCanceledException(client.Closed);
        }

        return timeout.Finish(taken ?? Pop.Nothing);
    }

    /// <summary>Only the wait is cancelled. A pop that has begun gets its reply, also after the timeout.</summary>
    private static async Task<Aggregate?> WaitAsync(RedisConnection client, Pop pop, CancellationToken timeout)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout, client.Closed, client.Server.Stopping);
        var (waiter, taken) = (client.Server.Waiters.Enter(client.Bucket, pop.Keys, pop.Type), default(Aggregate));
        try
        {
            client.IsBlocked = true;
            client.Output.Flush();
            while (taken is null && await waiter.WaitAsync(end.Token))
            {
                var keys = await FindAsync(client, pop, type => type == pop.Type);
                if (!client.Closed.IsCancellationRequested) taken = await TryAsync(client, pop, keys);
            }
        }
        finally
        {
            client.IsBlocked = false;
            client.Server.Waiters.Leave(waiter);
        }

        if (taken is null) client.Server.Stopping.ThrowIfCancellationRequested();
        return taken;
    }

    /// <summary>Reads the types of all keys at once, so that empty keys cost no decision.</summary>
    private static async Task<IEnumerable<ReadOnlyMemory<byte>>> FindAsync(RedisConnection client, Pop pop, Func<string, bool> isWanted)
    {
        var types = (Aggregate)await client.RunAsync(CommandPlan.Of<Status>(MultiKeyCommands.Each("TYPE", pop.Keys), all => Many(all)));
        return pop.Keys.Where((_, i) => isWanted(((Status)types.Items[i]).Text));
    }

    private static async Task<Aggregate?> TryAsync(RedisConnection client, Pop pop, IEnumerable<ReadOnlyMemory<byte>> keys)
    {
        foreach (var key in keys)
        {
            if (await client.RunAsync(PlanOf(pop, key)) is Aggregate taken) return taken;
        }

        return null;
    }
}
