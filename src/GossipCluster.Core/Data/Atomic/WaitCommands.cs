using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Slicing;
using static GossipCluster.Core.Data.Redis.RedisReply;

namespace GossipCluster.Core.Data.Atomic;

/// <summary>Reads that look for something new in keys.</summary>
internal static class WaitCommands
{
    public const string Ready = "KEYS.READY";

    public static BucketCommand[] All =>
    [
        new("XREAD", -4, KeyUse.Read, (bucket, args) => Read(bucket, StreamRead.Of(args)))
        {
            BlockingOf = args => StreamRead.Of(args).Blocking,
        },
        StreamInfo.Command,
        new(Ready, -3, KeyUse.Read, FindReady),
    ];

    private static async Sliced<RedisReply> Read(BucketDraft bucket, StreamRead read)
    {
        List<RedisReply> found = [];
        foreach (var (key, id) in read.Keys.Zip(read.Ids))
        {
            var after = id.Span is [(byte)'$'] ? WordOf(await bucket.Call(Blocking.LastId, key)) : id;
            var entries = (Aggregate)await bucket.Call("X.AFTER", key, after, RedisText.WordOf(read.Count));
            if (entries.Items.Count > 0) found.Add(Many([Of(key), entries]));
        }

        return found.Count == 0 ? Pop.Nothing : new Aggregate(found, ReplyShape.MapOfPairs);
    }

    /// <summary>Each key is followed by the type that it must have, or by the id after which its stream must have an entry.</summary>
    private static async Sliced<RedisReply> FindReady(BucketDraft bucket, Arguments args)
    {
        var pairs = args.Pairs().ToArray();
        foreach (var (key, wanted) in pairs)
        {
            var isReady = StreamId.TryParse(wanted.Span) is null
                ? await bucket.Call("TYPE", key) is Status type && System.Text.Ascii.Equals(wanted.Span, type.Text)
                : await bucket.Try(KeyStep.Of("X.AFTER", key, wanted, RedisText.WordOf(1))) is Aggregate { Items.Count: > 0 };
            if (isReady) return Of(true);
        }

        bucket.Awaited = Array.ConvertAll(pairs, pair => bucket.KeyOf(pair.Name));
        return Of(false);
    }

    private sealed record StreamRead(ReadOnlyMemory<byte>[] Keys, ReadOnlyMemory<byte>[] Ids, long Count, TimeSpan? Timeout)
    {
        public Blocking? Blocking => Timeout is { } timeout ? new Blocking(Keys, "stream", timeout) { Ids = Ids } : null;

        public static StreamRead Of(Arguments args)
        {
            var count = 0L;
            TimeSpan? timeout = null;
            while (!args.Take("STREAMS"))
            {
                if (args.Take("COUNT")) count = args.NextInteger();
                else if (args.Left > 1 && args.Take("BLOCK")) timeout = ReadTimeout(args);
                else if (args.Left > 2 && args.Take("GROUP")) throw OnlyForGroups("GROUP");
                else throw args.Take("NOACK") ? OnlyForGroups("NOACK") : RedisCommandException.Syntax;
            }

            if (args.Left == 0) throw RedisCommandException.Syntax;
            if (args.Left % 2 != 0)
                throw new RedisCommandException(
                    "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");

            var keys = args.Next(args.Left / 2);
            return new StreamRead(keys, args.Rest(), count > 0 ? count : long.MaxValue, timeout);
        }

        private static RedisCommandException OnlyForGroups(string option) =>
            new($"ERR The {option} option is only supported by XREADGROUP. You called XREAD instead.");

        private static TimeSpan ReadTimeout(Arguments args) => RedisText.IntegerOf(args.Next().Span) is { } milliseconds
            ? Pop.TimeoutOf(milliseconds / 1000.0)
            : throw new RedisCommandException("ERR timeout is not an integer or out of range");
    }
}
