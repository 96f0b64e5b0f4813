using GossipCluster.Core.Data.Redis;
using StackExchange.Redis;
using StreamEntry = GossipCluster.Core.Data.Redis.StreamEntry;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>What XINFO STREAM says.</summary>
internal readonly record struct StreamFacts(long Length, StreamId LastId, long Groups);

/// <summary>Reads the replies of a server about a stream.</summary>
internal static class StreamReplies
{
    public static StreamFacts FactsOf(RedisResult info)
    {
        var fields = info.ToDictionary();
        return new StreamFacts((long)fields["length"], IdOf(fields["last-generated-id"]), (long)fields["groups"]);
    }

    /// <summary>Reads the reply to XRANGE.</summary>
    public static StreamEntry[] EntriesOf(RedisResult range) => Array.ConvertAll(
        (RedisResult[])range!,
        entry => new StreamEntry(IdOf(entry[0]), Array.ConvertAll((byte[][])entry[1]!, word => (ReadOnlyMemory<byte>)word)));

    public static bool AreEqual(RedisResult range, IReadOnlyList<StreamEntry> expected) => range.Length == expected.Count
        && EntriesOf(range).Zip(expected).All(pair => pair.First.ToBytes().AsSpan().SequenceEqual(pair.Second.ToBytes()));

    private static StreamId IdOf(RedisResult id) =>
        StreamId.TryParse((byte[]?)id) ?? throw new KeyRefusedException("The server has sent an id of a stream that is not valid.");
}
