using System.Diagnostics;
using System.Globalization;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Redis.Bitmaps;
using GossipCluster.Redis.Streams;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Atomic;

/// <summary>Commands that give a whole value another name.</summary>
/// <remarks>Items belong to their key, so the value is read and written again. A large value is renamed by <see cref="Aliases"/>.</remarks>
internal static class CopyCommands
{
    // A copy reads and writes each byte, and each element counts with some more.
    private const int KeyBytesMax = 12 << 20;
    private const int ItemsAtOnce = 10_000;
    private const int BytesAtOnce = 2 << 20;

    public static BucketCommand[] All =>
    [
        new("RENAME", 3, KeyUse.Edit, (bucket, args) => Rename(bucket, args, replaces: true)) { Keys = (1, 2, 1) },
        new("RENAMENX", 3, KeyUse.Edit, (bucket, args) => Rename(bucket, args, replaces: false)) { Keys = (1, 2, 1) },
        new("COPY", -3, KeyUse.Write, Copy)
        {
            Keys = (1, 2, 1),
            Difference = "Refuses to copy to another database, or to copy a value of more than 12 MiB.",
        },
    ];

    private static async Sliced<bool> Exists(DatabaseDraft bucket, ReadOnlyMemory<byte> key) =>
        await bucket.Call("EXISTS", key) == Of(true);

    private static async Sliced<RedisReply> Rename(DatabaseDraft bucket, Arguments args, bool replaces)
    {
        var from = args.Next();
        var to = args.Next();
        if (!await Exists(bucket, from)) throw new RedisCommandException("ERR no such key");
        if (!replaces && await Exists(bucket, to)) return Of(false);

        if (!from.Span.SequenceEqual(to.Span)) await Move(bucket, from, to);
        return replaces ? Ok : Of(true);
    }

    private static async Sliced Move(DatabaseDraft bucket, ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to)
    {
        var source = bucket.KeyOf(from);

        // A copy of a sparse bitmap would store all its zeros.
        var hasChunks = bucket.Drafts.TreeOf(bucket.Drafts.HomeOf(source)).Below(Chunks.Path).MoveNext();
        if (!hasChunks && bucket.Draft.BytesOf(source) < bucket.Drafts.Options.AliasBytesMin)
        {
            await Replace(bucket, from, to);
            await bucket.Call("DEL", from);
            return;
        }

        await bucket.Call("DEL", to);
        await bucket.Draft.Swap(source, bucket.KeyOf(to));
        BucketEvents.NoteSwap(bucket, source);
    }

    private static async Sliced<RedisReply> Copy(DatabaseDraft bucket, Arguments args)
    {
        var from = args.Next();
        var to = args.Next();
        var replaces = false;
        var database = bucket.Key.Bucket;
        while (args.Left > 0)
        {
            if (args.Take("REPLACE")) replaces = true;
            else if (args.Take("DB")) database = DatabaseNumbers.Read(args).ToString(CultureInfo.InvariantCulture);
            else throw RedisCommandException.Syntax;
        }

        if (database != bucket.Key.Bucket) throw new RedisCommandException("CROSSSLOT COPY cannot leave its database.");
        if (from.Span.SequenceEqual(to.Span)) throw new RedisCommandException("ERR source and destination objects are the same");
        if (!await Exists(bucket, from) || (!replaces && await Exists(bucket, to))) return Of(false);

        await Replace(bucket, from, to);
        return Of(true);
    }

    private static async Sliced Replace(DatabaseDraft bucket, ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to)
    {
        var bytes = bucket.Draft.BytesOf(bucket.KeyOf(from));
        if (bytes > KeyBytesMax)
            throw new ScriptAbortedException($"ERR The key has {bytes} bytes; at most {KeyBytesMax} can be copied. Nothing was changed.");

        await bucket.Call("DEL", to);
        await Write(bucket, from, to);
        var end = (Whole)await bucket.Call("PEXPIRETIME", from);
        if (end.Value < 0) await bucket.Call("PERSIST", to);
        else await bucket.Call("PEXPIREAT", to, RedisText.WordOf(end.Value));
    }

    private static async Sliced Write(DatabaseDraft bucket, ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to)
    {
        switch (((Status)await bucket.Call("TYPE", from)).Text)
        {
            case "string" when await bucket.Try(KeyStep.Of("GET", from)) is Bulk text:
                await bucket.Call("SET", to, text.Bytes);
                break;
            case "string":
                await bucket.Call("PFIMPORT", to, [.. WordsOf(await bucket.Call("PFEXPORT", from))]);
                break;
            case "hash":
                await Add(bucket, KeyStep.Of("HSET", to), WordsOf(await bucket.Call("HGETALL", from)), wordsInItem: 2);
                break;
            case "set":
                await Add(bucket, KeyStep.Of("SADD", to), WordsOf(await bucket.Call("SMEMBERS", from)), wordsInItem: 1);
                break;
            case "zset":
                await Add(bucket, KeyStep.Of("ZADD", to), WordsOf(await bucket.Call("Z.GET", from)).Reverse(), wordsInItem: 2);
                break;
            case "list":
                await Push(bucket, to, await bucket.Call("LRANGE", from, RedisText.WordOf(0), RedisText.WordOf(-1)));
                break;
            case "stream":
                await WriteStream(bucket, from, to);
                break;
            case var type:
                throw new UnreachableException($"No copy of a {type}.");
        }
    }

    private static async Sliced WriteStream(DatabaseDraft bucket, ReadOnlyMemory<byte> from, ReadOnlyMemory<byte> to)
    {
        StreamId last = default;
        StreamRemovals removals = default;
        var entries = await bucket.Call(StreamCommands.ReadingStep("X.GET", ReadEntries), from);
        var rows = await bucket.Call(StreamCommands.ReadingStep("X.ROWS", ReadRows), from);

        var append = new KeyStep(StreamCommands.Appending(last), to, Args: []);
        await bucket.Call(append);
        await Add(bucket, append, WordsOf(entries), wordsInItem: 1);
        if (removals != default) await bucket.Call(StreamCommands.GroupStep("X.REMOVALS", SaveRemovals), to);
        await bucket.Call("X.SETROWS", to, [.. WordsOf(rows)]);

        async Sliced<RedisReply> ReadEntries(KeyDraft key)
        {
            last = StreamCommands.LastIdOf(key);
            removals = StreamRemovals.Of(key.View);
            return await Collections.Values(key, DataType.List, await key.Members(DataType.List));
        }

        static Sliced<RedisReply> ReadRows(KeyDraft key) => key.Many(new GroupTable(key).Scan([]).Select(row => Of(row)));

        async Sliced<RedisReply> SaveRemovals(KeyDraft key)
        {
            await removals.Save(key);
            return Ok;
        }
    }

    /// <summary>Appends the items of a reply to a list.</summary>
    public static Sliced Push(DatabaseDraft bucket, ReadOnlyMemory<byte> to, RedisReply elements) =>
        Add(bucket, KeyStep.Of("RPUSH", to), WordsOf(elements), wordsInItem: 1);

    private static IEnumerable<ReadOnlyMemory<byte>> WordsOf(RedisReply reply) => ((Aggregate)reply).Items.Select(WordOf);

    /// <summary>Repeats a command with further arguments, so that each call stays within the limits of one operation.</summary>
    private static async Sliced Add(DatabaseDraft bucket, KeyStep add, IEnumerable<ReadOnlyMemory<byte>> words, int wordsInItem)
    {
        foreach (var items in words.Chunk(wordsInItem).InChunks(ItemsAtOnce, BytesAtOnce, item => item.Sum(word => word.Length)))
            await bucket.Call(add with { Args = [.. add.Args, .. items.SelectMany(item => item)] });
    }
}
