using GossipCluster.Core.Data.Redis.Streams;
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
        if (await ask("XINFO", ["STREAM", key, "FULL", "COUNT", 1]) is not { } info) return null;

        var described = MapsOf(info.ToDictionary()["groups"]);
        if (RedisData.TooLarge("The list of pending entries", described.Sum(PendingBytesOf), RedisEntry.BytesMax) is { } problem)
            throw new KeyRefusedException(problem);

        List<ConsumerGroup> groups = [];
        foreach (var group in described)
        {
            var read = (long?)group.GetValueOrDefault("entries-read");
            var position = new GroupPosition(StreamReplies.IdOf(group["last-delivered-id"]), read < 0 ? null : read);
            var pending = await ReadPendingAsync(key, NameOf(group), (long)group["pel-count"], ask)
                .ToLookupAsync(row => row.Consumer, row => row.Entry, RedisName.ByContent);
            var consumers = MapsOf(group["consumers"])
                .Select(consumer => new GroupConsumer(NameOf(consumer), SeenAtOf(consumer), [.. pending[NameOf(consumer)]]));
            groups.Add(new ConsumerGroup(NameOf(group), position, [.. consumers]));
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
                yield return ((byte[])row[1]!, new PendingEntry(id, Math.Max(0, now - (long)row[2]), Math.Max(0, (long)row[3])));
                from = new StreamId(id.Number + 1);
            }
        }
    }

    private static long PendingBytesOf(Dictionary<string, RedisResult> group) => MapsOf(group["consumers"])
        .Sum(consumer => (long)consumer["pel-count"] * (PendingBytes + (2 * (NameOf(group).Length + NameOf(consumer).Length))));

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
