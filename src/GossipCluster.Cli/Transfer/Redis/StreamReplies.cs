using GossipCluster.Redis.Streams;
using StackExchange.Redis;
using StreamEntry = GossipCluster.Redis.Streams.StreamEntry;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>The reply to XINFO STREAM. The removals are null if the server does not count them.</summary>
internal readonly record struct StreamFacts(long Length, StreamId LastId, long Groups, StreamRemovals? Removals);

/// <summary>Reads the replies of a server about a stream.</summary>
internal static class StreamReplies
{
    public static StreamFacts FactsOf(RedisResult info)
    {
        var fields = info.ToDictionary();
        var length = (long)fields["length"];
        StreamRemovals? removals = fields.TryGetValue("entries-added", out var added)
            ? new StreamRemovals(Math.Max(0, (long)added - length), IdOf(fields["max-deleted-entry-id"]))
            : null;
        return new StreamFacts(length, IdOf(fields["last-generated-id"]), (long)fields["groups"], removals);
    }

    /// <summary>Reads the reply to XRANGE.</summary>
    public static StreamEntry[] EntriesOf(RedisResult range) => Array.ConvertAll(
        (RedisResult[])range!,
        entry => new StreamEntry(IdOf(entry[0]), Array.ConvertAll((byte[][])entry[1]!, word => (ReadOnlyMemory<byte>)word)));

    public static bool AreEqual(RedisResult range, IReadOnlyList<StreamEntry> expected) => range.Length == expected.Count
        && EntriesOf(range).Zip(expected).All(pair => pair.First.ToBytes().AsSpan().SequenceEqual(pair.Second.ToBytes()));

    public static StreamId IdOf(RedisResult id) =>
        StreamId.TryParse((byte[]?)id) ?? throw new KeyRefusedException("The server has sent an id of a stream that is not valid.");
}
