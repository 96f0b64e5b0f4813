using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic;

/// <summary>Commands on all keys. They walk through the partition by the hashes of the keys, so a cursor works on every node.</summary>
/// <remarks>A renamed value is found at its name, which always has an alias. Its home could move behind the cursor.</remarks>
internal static class ScanCommands
{
    // One page ends after so many keys of the partition, because its other requests wait meanwhile.
    private const int PageKeysMax = 10_000;

    public static BucketCommand[] All =>
    [
        new("SCAN", -2, KeyUse.Read, Scan),
        new("KEYS", 2, KeyUse.Read, async (bucket, args) => Many((await FindAll(bucket, new Glob(args.Next()))).Select(name => Of(name)))),
        new("DBSIZE", 1, KeyUse.Read, async (bucket, _) => Of((await FindAll(bucket, match: null)).Count)),
        new("FLUSHDB", -1, KeyUse.Edit, Flush),
        new("SCAN.DELETE", -2, KeyUse.Edit, DeletePage),
    ];

    private static async Sliced<RedisReply> Scan(DatabaseDraft bucket, Arguments args)
    {
        var page = await Find(bucket, ScanOptions.Read(args), PageKeysMax);
        return Many([Of(RedisText.WordOf(page.Cursor)), Many(page.Names.Select(name => Of(name)))]);
    }

    /// <summary>Replies like SCAN, without the names.</summary>
    private static async Sliced<RedisReply> DeletePage(DatabaseDraft bucket, Arguments args)
    {
        var page = await Find(bucket, ScanOptions.Read(args), PageKeysMax);
        foreach (var name in page.Names) await bucket.Call("DEL", name);
        return Many([Of(RedisText.WordOf(page.Cursor)), Many([])]);
    }

    private static async Sliced<RedisReply> Flush(DatabaseDraft bucket, Arguments args)
    {
        _ = args.Take("ASYNC") || args.Take("SYNC");
        args.End();
        foreach (var name in await FindAll(bucket, match: null)) await bucket.Call("DEL", name);
        return Ok;
    }

    private static async Sliced<List<ReadOnlyMemory<byte>>> FindAll(DatabaseDraft bucket, Glob? match)
    {
        bucket.EarnWork();
        return (await Find(bucket, new ScanOptions(0, match, long.MaxValue), long.MaxValue)).Names;
    }

    private static async Sliced<Page> Find(DatabaseDraft bucket, ScanOptions scan, long visitedMax)
    {
        List<ReadOnlyMemory<byte>> names = [];
        var position = (ulong)scan.Cursor;
        for (long visited = 0, seen = 0; position < KeyTable.WalkEnd && seen < scan.Count && visited < visitedMax;)
        {
            var keys = bucket.Drafts.Walk(position, out position);
            visited += keys.Count;
            bucket.Spend(keys.Count * Slicer.LookupBytes);
            await bucket.Slicer.Visit(keys.Count * Slicer.LookupBytes);
            foreach (var key in keys.Where(key => key.BucketPrefix.SequenceEqual(bucket.Key.BucketPrefix) && !key.IsHidden))
            {
                seen++;
                var name = RedisText.FromStored(key.NameBytes.ToArray());
                if (scan.Match?.Matches(name.Span) == false) continue;

                var type = ((Status)await bucket.Call("TYPE", name)).Text;
                if (type != "none" && type == (scan.Type ?? type)) names.Add(name);
            }
        }

        return new Page(names, position < KeyTable.WalkEnd ? (long)position : 0);
    }

    private sealed record Page(List<ReadOnlyMemory<byte>> Names, long Cursor);
}
