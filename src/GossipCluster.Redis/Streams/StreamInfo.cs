using GossipCluster.Core.Slicing;
using static GossipCluster.Redis.RedisReply;

namespace GossipCluster.Redis.Streams;

/// <summary>The subcommands of XINFO, for a stream that exists.</summary>
internal static class StreamInfo
{
    public static KeyCommand Stream { get; } = StreamCommands.ReadingStep("XINFO", DescribeStream);

    public static KeyCommand Groups { get; } = StreamCommands.ReadingStep("XINFO", DescribeGroups);

    public static KeyCommand Consumers(ReadOnlyMemory<byte> group) =>
        StreamCommands.ReadingStep("XINFO", key => DescribeConsumers(key, group));

    public static KeyCommand Full(long count) => StreamCommands.ReadingStep("XINFO", key => DescribeAll(key, int.CreateSaturating(count)));

    private static async Sliced<RedisReply> DescribeStream(KeyDraft key)
    {
        var stream = await StreamView.Of(key);
        var groups = await StoredGroup.AllOf(key);
        return Map(
        [
            .. FieldsOf(stream.ReadCounts()),
            ("groups", Of(groups.Count)),
            ("first-entry", stream.Length > 0 ? stream.EntryAt(0).ToReply() : Nil),
            ("last-entry", stream.Length > 0 ? stream.EntryAt(stream.Length - 1).ToReply() : Nil),
        ]);
    }

    private static async Sliced<RedisReply> DescribeGroups(KeyDraft key)
    {
        var stream = await StreamView.Of(key);
        return await Each(key, await StoredGroup.AllOf(key), async group =>
        {
            var pending = StoredGroup.PendingCountOf(await group.Consumers());
            return Map(
            [
                ("name", Of(group.Row.Name)),
                ("consumers", Of(group.Row.ConsumerCount)),
                ("pending", Of(pending)),
                .. FieldsOf(group.Row.Position, stream),
            ]);
        });
    }

    private static async Sliced<RedisReply> DescribeConsumers(KeyDraft key, ReadOnlyMemory<byte> name)
    {
        var group = StoredGroup.Find(key, name) ?? throw GroupErrors.NoGroup(key, name);
        var consumers = await group.Consumers();
        return await key.Many(consumers.Select(consumer =>
            Map([("name", Of(consumer.Name)), ("pending", Of(consumer.PendingCount)), ("idle", Of(group.IdleSince(consumer.SeenAt)))])));
    }

    /// <summary>Each list of entries or of pending entries has at most <paramref name="count"/> items.</summary>
    private static async Sliced<RedisReply> DescribeAll(KeyDraft key, int count)
    {
        var stream = await StreamView.Of(key);
        var counts = stream.ReadCounts();
        var entries = await key.Many(stream.Members.Between((0, count)).Select(stream.ReplyOf));
        var groups = await Each(key, await StoredGroup.AllOf(key), group => DescribeAll(key, group, stream, count));
        return Map([.. FieldsOf(counts), ("entries", entries), ("groups", groups)]);
    }

    private static async Sliced<RedisReply> DescribeAll(KeyDraft key, StoredGroup group, StreamView stream, int count)
    {
        var rows = await group.Consumers();
        var consumers = await Each(key, rows, consumer => DescribeAll(key, group, consumer, count));
        var pending = await key.Many(group.Pending().Take(count).Select(row =>
            Many([Of(row.Entry.Id.Word), Of(row.Consumer), Of(row.Entry.DeliveredAt), Of(row.Entry.Deliveries)])));
        return Map(
        [
            ("name", Of(group.Row.Name)),
            .. FieldsOf(group.Row.Position, stream),
            ("pel-count", Of(StoredGroup.PendingCountOf(rows))),
            ("pending", pending),
            ("consumers", consumers),
        ]);
    }

    private static async Sliced<RedisReply> DescribeAll(KeyDraft key, StoredGroup group, ConsumerRow consumer, int count)
    {
        var pending = await key.Many(group.PendingOf(consumer.Name).Take(count).Select(row =>
            Many([Of(row.Entry.Id.Word), Of(row.Entry.DeliveredAt), Of(row.Entry.Deliveries)])));
        return Map(
        [
            ("name", Of(consumer.Name)),
            ("seen-time", Of(consumer.SeenAt)),
            ("pel-count", Of(consumer.PendingCount)),
            ("pending", pending),
        ]);
    }

    /// <summary>Clients expect the fields of a radix tree. Ours are those of a root above the blocks that XTRIM removes.</summary>
    private static (string, RedisReply)[] FieldsOf(StreamCounts counts)
    {
        var blocks = (counts.Length + StreamTrim.BlockCount - 1) / StreamTrim.BlockCount;
        return
        [
            ("length", Of(counts.Length)),
            ("radix-tree-keys", Of(blocks)),
            ("radix-tree-nodes", Of(blocks + 1)),
            ("last-generated-id", Of(counts.LastId.Word)),
            ("max-deleted-entry-id", Of(counts.Removals.DeletedMax.Word)),
            ("entries-added", Of(counts.Added)),
            ("recorded-first-entry-id", Of(counts.FirstId.Word)),
        ];
    }

    /// <summary>Redis derives the lag from counters, which trims and deletes spoil. Here, the entries after an id can be counted.</summary>
    private static (string, RedisReply)[] FieldsOf(GroupPosition position, StreamView stream) =>
    [
        ("last-delivered-id", Of(position.LastId.Word)),
        ("entries-read", position.EntriesRead is { } read ? Of(read) : Nil),
        ("lag", Of(stream.Length - stream.RankAfter(position.LastId.Number))),
    ];

    private static RedisReply Map((string Name, RedisReply Value)[] fields) =>
        Many(fields.SelectMany(field => new[] { Of(field.Name), field.Value }), ReplyShape.Map);

    /// <summary>Like <see cref="KeyDraft.Many"/>, for items whose making may pause.</summary>
    private static async Sliced<RedisReply> Each<T>(KeyDraft key, List<T> items, Func<T, Sliced<RedisReply>> describe)
    {
        List<RedisReply> replies = [];
        var bytes = 0L;
        foreach (var item in items)
        {
            replies.Add(await describe(item));
            bytes += replies[^1].Size;
            if (bytes > key.ReplyBytesMax) throw key.ReplyTooLarge;

            await key.Slicer.Visit(Slicer.LookupBytes);
        }

        return new Aggregate(replies, ReplyShape.List);
    }
}
