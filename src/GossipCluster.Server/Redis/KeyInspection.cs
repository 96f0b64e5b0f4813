using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis;

/// <summary>The commands with which <c>redis-cli</c> looks for big and hot keys.</summary>
internal static class KeyInspection
{
    public static RedisCommand[] All =>
    [
        new(
            "MEMORY", -2,
            "Supports only `USAGE`, which returns the size of one copy. "
            + "A small key can take less, because nodes pack small keys together.")
        { ClientPlan = Memory },
        new(
            "OBJECT", -2,
            "Supports only `FREQ`, which counts the requests for the key on all nodes in the last minute. "
            + "It returns 0 if the key is not among the most requested ones.")
        {
            Run = FrequencyAsync,
            Admit = client => client.Require(Access.Read, client.Bucket),
            FollowsKeys = true,
        },

        // Newer versions of redis-cli send this before they scan, and stop at an error.
        RedisCommand.Local("READONLY", 1, (_, _) => RedisReply.Ok, difference: "Has no effect, because every node serves reads.")
            with { FollowsKeys = true },
    ];

    private static CommandPlan Memory(RedisConnection client, Arguments args)
    {
        if (args.Take("HELP")) return CommandPlan.Of(Help("MEMORY USAGE <key>: the bytes of one copy of the key."));
        if (!args.Take("USAGE")) throw new RedisCommandException("ERR MEMORY is refused without USAGE. Use INFO memory, or gossip top.");

        var key = args.Next();
        while (args.Take("SAMPLES"))
        {
            if (args.NextInteger() < 0) throw RedisCommandException.Syntax;
        }

        args.End();
        return CommandPlan.Of(client.IsAtomic ? KeyCall.Atomic(SizeCommand.Name, key) : new KeyCall(SizeCommand.Name, key));
    }

    private static async ValueTask<RedisReply?> FrequencyAsync(RedisConnection client, Arguments args) =>
        args.Take("HELP") ? Help("OBJECT FREQ <key>: the requests for the key in the last minute.")
        : args.Take("FREQ") ? RedisReply.Of(await client.Server.Frequencies.OfAsync(client, KeyCall.KeyOf(args.Next())))
        : throw new RedisCommandException("ERR OBJECT is refused without FREQ. The rest is about the internals of Redis.");

    private static RedisReply Help(string line) => RedisReply.Many([new RedisReply.Status(line)]);
}
