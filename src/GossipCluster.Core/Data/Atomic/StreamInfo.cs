using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>XINFO. No stream has a consumer group.</summary>
internal static class StreamInfo
{
    private const long FullCountDefault = 10;

    public static BucketCommand Command => new("XINFO", -2, KeyUse.Read, Run)
    {
        Keys = (2, 2, 1),
        Difference = "`STREAM` lacks the fields `radix-tree-*`, `entries-added` and `max-deleted-entry-id`.",
    };

    private static async Sliced<RedisReply> Run(BucketDraft bucket, Arguments args)
    {
        var subcommand = args.NextWord();
        if (subcommand == "HELP") return Many([new Status("XINFO STREAM <key> [FULL [COUNT <count>]]"), new Status("XINFO GROUPS <key>")]);
        if (args.Left == 0) throw RedisCommandException.Subcommand("XINFO", args.Words[1]);

        var key = args.Next();
        if (await bucket.Call("EXISTS", key) == Of(false)) throw new RedisCommandException("ERR no such key");

        var length = await bucket.Call("XLEN", key);
        return (subcommand, args.Left) switch
        {
            ("STREAM", _) => await Describe(bucket, key, length, FullCountOf(args)),
            ("GROUPS", 0) => Many([]),
            ("CONSUMERS", 1) => throw new RedisCommandException(
                $"NOGROUP No such consumer group '{Arguments.TextOf(args.Next())}' for key name '{Arguments.TextOf(key)}'"),
            _ => throw RedisCommandException.Subcommand("XINFO", args.Words[1]),
        };
    }

    /// <summary>How many entries FULL asks for; null without that option.</summary>
    private static long? FullCountOf(Arguments args)
    {
        if (args.Left == 0) return null;
        if (args.Left is not (1 or 3) || !args.Take("FULL") || (args.Left > 0 && !args.Take("COUNT")))
            throw RedisCommandException.Subcommand("XINFO", args.Words[1]);

        return (args.Left == 0 ? FullCountDefault : args.NextInteger()) switch
        {
            < 0 => FullCountDefault,
            0 => long.MaxValue,
            var count => count,
        };
    }

    private static async Sliced<RedisReply> Describe(BucketDraft bucket, ReadOnlyMemory<byte> key, RedisReply length, long? fullCount)
    {
        var first = await Entries(bucket, key, fromEnd: false, fullCount ?? 1);
        List<RedisReply> fields =
        [
            Of("length"), length,
            Of("last-generated-id"), await bucket.Call(Blocking.LastId, key),
            Of("recorded-first-entry-id"), first is [Aggregate entry, ..] ? entry.Items[0] : Of("0-0"),
        ];
        if (fullCount is not null) return Many([.. fields, Of("entries"), Many(first), Of("groups"), Many([])], ReplyShape.Map);

        var last = await Entries(bucket, key, fromEnd: true, count: 1);
        return Many([.. fields, Of("groups"), Of(0), Of("first-entry"), OnlyOf(first), Of("last-entry"), OnlyOf(last)], ReplyShape.Map);
    }

    private static RedisReply OnlyOf(IReadOnlyList<RedisReply> entries) => entries is [var entry] ? entry : Nil;

    private static async Sliced<IReadOnlyList<RedisReply>> Entries(BucketDraft bucket, ReadOnlyMemory<byte> key, bool fromEnd, long count)
    {
        string[] words = fromEnd ? ["+", "-", "COUNT"] : ["-", "+", "COUNT"];
        var command = fromEnd ? "XREVRANGE" : "XRANGE";
        var entries = await bucket.Call(command, key, [.. words.Select(RedisText.WordOf), RedisText.WordOf(count)]);
        return ((Aggregate)entries).Items;
    }
}
