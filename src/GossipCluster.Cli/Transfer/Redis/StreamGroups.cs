using GossipCluster.Redis.Streams;
using StackExchange.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>Reads, checks and compares the consumer groups of a stream.</summary>
internal static class StreamGroups
{
    // The two rows of a pending entry, without the names in them.
    private const int PendingBytes = 48;

    /// <summary>Sends a command. The reply is null if the key has another type now.</summary>
    public delegate Task<RedisResult?> Ask(string command, object[] args);

    /// <summary>Reads from Redis or from a node. Returns null if the key has another type now.</summary>
    /// <exception cref="KeyRefusedException">The groups are larger than a key of an import may be.</exception>
    public static async Task<List<ConsumerGroup>?> ReadAsync(RedisKey key, Ask ask)
    {
        if (await DescribeAsync(key, ask) is not { } described) return null;

        if (RedisData.TooLarge("The list of pending entries", described.Sum(PendingBytesOf), RedisEntry.BytesMax) is { } problem)
            throw new KeyRefusedException(problem);

        List<ConsumerGroup> groups = [];
        foreach (var group in described)
        {
            var read = (long?)group.GetValueOrDefault("entries-read");
            var position = new GroupPosition(StreamReplies.IdOf(group["last-delivered-id"]), read < 0 ? null : read);
            var pending = await ReadPendingAsync(key, NameOf(group), PendingCountOf(group), ask).ToListAsync();
            if (pending.Count != PendingCountOf(group)) await RequireChangeAsync(key, group, pending.Count, ask);

            groups.Add(new ConsumerGroup(NameOf(group), position, ConsumersOf(group, pending)));
        }

        return groups;
    }

    /// <summary>The times of deliveries are inexact, and are ignored. Each delivery also changes the exact time of its consumer.</summary>
    public static bool AreEqual(IEnumerable<ConsumerGroup> one, IEnumerable<ConsumerGroup> other) =>
        one.SelectMany(RowsWithoutTimes).ToHashSet(RedisName.ByContent).SetEquals(other.SelectMany(RowsWithoutTimes));

    /// <summary>Null, or why the cluster cannot hold these groups.</summary>
    public static string? ProblemOf(IReadOnlyList<ConsumerGroup> groups) =>
        ProblemOf("group", [.. groups.Select(group => group.Name.ToArray())], GroupLimits.GroupsMax)
        ?? groups.Select(ProblemOf).FirstOrDefault(problem => problem is not null);

    private static string? ProblemOf(ConsumerGroup group)
    {
        var ids = new HashSet<StreamId>();
        foreach (var entry in group.Consumers.SelectMany(consumer => consumer.Pending))
        {
            if (!ids.Add(entry.Id)) return $"The entry {entry.Id} is pending twice in one group.";
        }

        return ProblemOf("consumer", [.. group.Consumers.Select(consumer => consumer.Name.ToArray())], GroupLimits.ConsumersMax);
    }

    private static string? ProblemOf(string kind, byte[][] names, int countMax)
    {
        if (names.Length > countMax) return $"There are {names.Length:N0} {kind}s; at most {countMax:N0} are allowed.";
        if (names.ToHashSet(RedisName.ByContent).Count < names.Length) return $"Two {kind}s have the same name.";

        return RedisData.TooLarge($"The name of a {kind}", names.Max(name => (long?)name.Length) ?? 0, GroupLimits.NameBytesMax);
    }

    private static async Task<Dictionary<string, RedisResult>[]?> DescribeAsync(RedisKey key, Ask ask) =>
        await ask("XINFO", ["STREAM", key, "FULL", "COUNT", 1]) is { } info ? MapsOf(info.ToDictionary()["groups"]) : null;

    /// <summary>Every pending entry gets a consumer. One that XNACK has released has none, and XPENDING shows an empty name.</summary>
    private static GroupConsumer[] ConsumersOf(Dictionary<string, RedisResult> group, List<(byte[] Consumer, PendingEntry Entry)> pending)
    {
        var seenAt = MapsOf(group["consumers"]).ToDictionary(NameOf, SeenAtOf, RedisName.ByContent);
        var entries = pending.ToLookup(row => row.Consumer, row => row.Entry, RedisName.ByContent);
        var names = seenAt.Keys.Union(entries.Select(owned => owned.Key), RedisName.ByContent);
        return [.. names.Select(name => new GroupConsumer(name, seenAt.GetValueOrDefault(name), [.. entries[name]]))];
    }

    /// <summary>A list may differ from the server's own total only if consumers have worked meanwhile.</summary>
    private static async Task RequireChangeAsync(RedisKey key, Dictionary<string, RedisResult> group, int listed, Ask ask)
    {
        var now = Array.Find(await DescribeAsync(key, ask) ?? [], other => RedisName.ByContent.Equals(NameOf(other), NameOf(group)));
        if (now is null || PendingCountOf(now) != PendingCountOf(group)) return;
        if (StreamReplies.IdOf(now["last-delivered-id"]) != StreamReplies.IdOf(group["last-delivered-id"])) return;

        throw new KeyRefusedException($"A consumer group has {PendingCountOf(group):N0} pending entries, but XPENDING lists {listed:N0}.");
    }

    /// <summary>XINFO has no pages, and XPENDING says only how long ago each delivery was.</summary>
    private static async IAsyncEnumerable<(byte[] Consumer, PendingEntry Entry)> ReadPendingAsync(
        RedisKey key, byte[] group, long count, Ask ask)
    {
        StreamId from = default;
        for (var left = count; left > 0; left -= RedisData.PartItemsMax)
        {
            var page = (RedisResult[]?)await ask("XPENDING", [key, group, $"{from}", "+", RedisData.PartItemsMax]) ?? [];
            var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            foreach (var row in page)
            {
                var id = StreamReplies.IdOf(row[0]);

                // A released entry can be claimed at once, as if it had been idle for ever.
                var consumer = (byte[]?)row[1] ?? [];
                var idle = (long)row[2];
                var deliveredAt = consumer is [] && idle < 0 ? 0 : Math.Max(0, now - idle);
                yield return (consumer, new PendingEntry(id, deliveredAt, Math.Max(0, (long)row[3])));
                from = new StreamId(id.Number + 1);
            }
        }
    }

    private static long PendingBytesOf(Dictionary<string, RedisResult> group)
    {
        var consumerNames = MapsOf(group["consumers"]).Sum(consumer => PendingCountOf(consumer) * NameOf(consumer).Length);
        return (PendingCountOf(group) * (PendingBytes + (2 * NameOf(group).Length))) + (2 * consumerNames);
    }

    private static long PendingCountOf(Dictionary<string, RedisResult> fields) => (long)fields["pel-count"];

    /// <summary>Since Redis 7.2, an empty poll changes <c>seen-time</c> too, and <c>active-time</c> has its earlier meaning.</summary>
    private static long SeenAtOf(Dictionary<string, RedisResult> consumer) =>
        (long?)consumer.GetValueOrDefault("active-time") is long active and >= 0 ? active : (long)consumer["seen-time"];

    private static byte[] NameOf(Dictionary<string, RedisResult> fields) => (byte[])fields["name"]!;

    private static Dictionary<string, RedisResult>[] MapsOf(RedisResult list) =>
        Array.ConvertAll((RedisResult[])list!, item => item.ToDictionary());

    private static IEnumerable<byte[]> RowsWithoutTimes(ConsumerGroup group)
    {
        var consumers = group.Consumers
            .Select(consumer => consumer with { Pending = [.. consumer.Pending.Select(entry => entry with { DeliveredAt = 0 })] });
        return (group with { Consumers = [.. consumers] }).ToRows();
    }
}
