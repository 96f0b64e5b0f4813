using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Streams;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic.Streams;

/// <summary>XGROUP and XINFO, whose key follows a subcommand. They read their options, and then run a command on that key.</summary>
internal static class StreamSubcommands
{
    private const long FullCountDefault = 10;

    private static readonly string[] GroupHelp =
    [
        "XGROUP CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]",
        "XGROUP SETID <key> <group> <id|$> [ENTRIESREAD <count>]",
        "XGROUP DESTROY <key> <group>",
        "XGROUP CREATECONSUMER <key> <group> <consumer>",
        "XGROUP DELCONSUMER <key> <group> <consumer>",
    ];

    private static readonly string[] InfoHelp =
        ["XINFO STREAM <key> [FULL [COUNT <count>]]", "XINFO GROUPS <key>", "XINFO CONSUMERS <key> <group>"];

    public static BucketCommand[] All =>
    [
        new("XGROUP", -2, KeyUse.Edit, Manage) { Keys = (2, 2, 1) },
        new("XINFO", -2, KeyUse.Read, Describe)
        {
            Keys = (2, 2, 1),
            Difference = "There is no radix tree. `radix-tree-keys` counts blocks of 100 entries, and `radix-tree-nodes` is one more.",
        },
    ];

    private static Sliced<RedisReply> Manage(DatabaseDraft bucket, Arguments args)
    {
        var subcommand = args.NextWord();
        return (subcommand, args.Left) switch
        {
            ("HELP", 0) => Many(GroupHelp.Select(line => new Status(line))),
            ("CREATE" or "SETID", >= 3) => SetPosition(bucket, args, creates: subcommand == "CREATE"),
            ("DESTROY", 2) => bucket.Call(key: args.Next(), command: GroupCommands.Destroy(args.Next())),
            ("CREATECONSUMER", 3) => bucket.Call(key: args.Next(), command: GroupCommands.CreateConsumer(args.Next(), args.Next())),
            ("DELCONSUMER", 3) => bucket.Call(key: args.Next(), command: GroupCommands.DeleteConsumer(args.Next(), args.Next())),
            _ => throw RedisCommandException.Subcommand("XGROUP", args.Words[1]),
        };
    }

    private static async Sliced<RedisReply> SetPosition(DatabaseDraft bucket, Arguments args, bool creates)
    {
        var key = args.Next();
        var group = args.Next();
        var id = args.Next();
        var hasTooMany = args.Left > (creates ? 3 : 2);
        var makesStream = false;
        var read = -1L;
        while (args.Left > 0)
        {
            if (creates && args.Take("MKSTREAM")) makesStream = true;
            else if (args.Left > 1 && args.Take("ENTRIESREAD")) read = args.NextInteger();
            else throw RedisCommandException.Subcommand("XGROUP", args.Words[1]);

            if (read < -1) throw new RedisCommandException("ERR value for ENTRIESREAD must be positive or -1");
        }

        if (makesStream && await bucket.Call("EXISTS", key) == Of(false)) await bucket.Call(StreamCommands.Appending(last: default), key);
        if (hasTooMany)
        {
            // A missing key or group is reported first.
            await bucket.Call(GroupCommands.Require(creates ? default(ReadOnlyMemory<byte>?) : group), key);
            throw RedisCommandException.Subcommand("XGROUP", args.Words[1]);
        }

        var start = new GroupCommands.Start(id, read < 0 ? null : read);
        return await bucket.Call(creates ? GroupCommands.Create(group, start) : GroupCommands.SetPosition(group, start), key);
    }

    private static async Sliced<RedisReply> Describe(DatabaseDraft bucket, Arguments args)
    {
        var subcommand = args.NextWord();
        if (subcommand == "HELP") return Many(InfoHelp.Select(line => new Status(line)));
        if (args.Left == 0) throw RedisCommandException.Subcommand("XINFO", args.Words[1]);

        var key = args.Next();
        if (await bucket.Call("EXISTS", key) == Of(false)) throw new RedisCommandException("ERR no such key");

        // A wrong type is reported before a wrong option.
        await bucket.Call(Blocking.LastId, key);
        var description = (subcommand, args.Left) switch
        {
            ("STREAM", 0) => StreamInfo.Stream,
            ("STREAM", 1 or 3) => StreamInfo.Full(FullCountOf(args)),
            ("GROUPS", 0) => StreamInfo.Groups,
            ("CONSUMERS", 1) => StreamInfo.Consumers(args.Next()),
            _ => throw RedisCommandException.Subcommand("XINFO", args.Words[1]),
        };
        return await bucket.Call(description, key);
    }

    private static long FullCountOf(Arguments args)
    {
        if (!args.Take("FULL") || (args.Left > 0 && !args.Take("COUNT"))) throw RedisCommandException.Subcommand("XINFO", args.Words[1]);

        return (args.Left == 0 ? FullCountDefault : args.NextInteger()) switch
        {
            < 0 => FullCountDefault,
            0 => long.MaxValue,
            var count => count,
        };
    }
}
