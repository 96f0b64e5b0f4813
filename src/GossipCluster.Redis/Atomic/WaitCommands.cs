using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Streams;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic;

/// <summary>Reads that look for something new in keys.</summary>
internal static class WaitCommands
{
    public const string Ready = "KEYS.READY";
    public const string GroupReady = "GROUP.READY";

    public static BucketCommand[] All =>
    [
        new(Ready, -3, KeyUse.Read, FindReady),
        new(GroupReady, -3, KeyUse.Read, FindUndelivered),
    ];

    /// <summary>Each key is followed by the type that it must have, or by the id after which its stream must have an entry.</summary>
    private static async Sliced<RedisReply> FindReady(DatabaseDraft bucket, Arguments args)
    {
        var pairs = args.Pairs().ToArray();
        foreach (var (key, wanted) in pairs)
        {
            var isReady = StreamId.TryParse(wanted.Span) is null
                ? await bucket.Call("TYPE", key) is Status type && System.Text.Ascii.Equals(wanted.Span, type.Text)
                : await bucket.Try(new KeyStep(StreamCommands.After(wanted, countMax: 1), key, [])) is Aggregate { Items.Count: > 0 };
            if (isReady) return Of(true);
        }

        bucket.Draft.Awaited = Array.ConvertAll(pairs, pair => bucket.KeyOf(pair.Name));
        return Of(false);
    }

    /// <summary>Takes a group, the entries of one read, and streams. Replies how many such reads would find entries.</summary>
    private static async Sliced<RedisReply> FindUndelivered(DatabaseDraft bucket, Arguments args)
    {
        var group = args.Next();
        var count = args.NextPositive("count");
        var keys = args.Rest();
        foreach (var key in keys)
        {
            var entries = (Whole)await bucket.Call(DeliveryCommands.CountNew(group), key);
            if (entries.Value > 0) return Of(1 + ((entries.Value - 1) / count));
        }

        bucket.Draft.Awaited = Array.ConvertAll(keys, bucket.KeyOf);
        return Of(false);
    }
}
