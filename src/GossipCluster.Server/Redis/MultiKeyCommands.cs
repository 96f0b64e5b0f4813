using GossipCluster.Redis;
using GossipCluster.Redis.Notifications;

namespace GossipCluster.Node.Redis;

/// <summary>Commands on several keys in a plain database. Each key gets its part as a command of its own.</summary>
internal static class MultiKeyCommands
{
    public static RedisCommand[] All =>
    [
        .. PlannedCommand.All.Select(Of),
        new("MSETNX", -3, "Always decides. In the databases 0 to 15, it accepts only one key.") { Plan = SetIfMissing, Keys = (1, -1, 2) },
        .. PopCommands.All,
    ];

    public static IEnumerable<KeyCall> Each(string command, IEnumerable<ReadOnlyMemory<byte>> keys) =>
        keys.Select(key => new KeyCall(command, key));

    private static RedisCommand Of(PlannedCommand command) => new(command.Name, command.Arity, command.Difference)
    {
        Keys = command.Keys,
        Plan = args => command.Plan(args) is { Then: null, WorkOf: null } plan
            ? CommandPlan.Of(plan)
            : throw Transaction.Refusal(command.Name),
        Run = command.Stores ? (client, args) => StoreAsync(client, command.Name, command.Plan(args))
            : command.RunsAlone ? (client, args) => ComputeAsync(client, command.Plan(args))
            : null,
        NeedsRun = command.StoresWith,
    };

    private static async ValueTask<RedisReply?> ComputeAsync(RedisConnection client, KeyPlan plan)
    {
        KeyCall[] calls = [.. plan.Steps.Select(step => new KeyCall(step))];
        return await client.RunAsync(new CommandPlan(calls, _ => Compute(client.Server.Memory, plan, calls)));
    }

    private static RedisReply Compute(RedisMemory memory, KeyPlan plan, KeyCall[] calls)
    {
        var replies = Array.ConvertAll(calls, call => call.Reply);
        var held = 0L;
        if (!memory.TryHold(ref held, plan.WorkOf!(replies))) return memory.Refusal().Reply;
        try
        {
            return plan.Combine(replies);
        }
        finally
        {
            memory.TryHold(ref held, 0);
        }
    }

    private static async ValueTask<RedisReply?> StoreAsync(RedisConnection client, string command, KeyPlan read)
    {
        var result = await client.RunAsync(CommandPlan.Of(read));
        if (read.Then is null) return result;

        var store = read.Then(result);
        return await client.RunAsync(CommandPlan.Of(client.Server.Events.UsesEventSteps ? EventSteps.For(command, store) : store));
    }

    private static CommandPlan SetIfMissing(Arguments args) => args.Pairs().ToArray() is [var (key, value)]
        ? CommandPlan.Of(new KeyCall("SETNX", key, value))
        : throw new RedisCommandException(
            $"ERR MSETNX is refused with several keys. Use SETNX for each key, or use one hash. {ScriptRefusals.Remedy}");
}
