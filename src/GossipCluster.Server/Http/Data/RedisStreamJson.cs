using GossipCluster.Node.Http.Messages;
using GossipCluster.Redis;
using GossipCluster.Redis.Streams;

namespace GossipCluster.Node.Http.Data;

/// <summary>A Redis stream in a <see cref="FullView"/>, and thus in exported files. Members with their default are left out.</summary>
internal static class RedisStreamJson
{
    public static void Write(JsonBuffer json, RedisValue.StreamEntries stream)
    {
        json.Raw((byte)'{').Name("last_id"u8).String(stream.LastId.ToString());
        WriteAll(json.Name("entries"u8), stream.Entries, Write);
        if (stream.Removals.Count > 0) json.Name("entries_added"u8).Number(stream.Removals.AddedWith(stream.Entries.Count));
        if (stream.Removals.DeletedMax != default) json.Name("max_deleted_id"u8).String(stream.Removals.DeletedMax.ToString());
        if (stream.Groups.Count > 0) WriteAll(json.Name("groups"u8), stream.Groups, Write);
        json.Raw((byte)'}');
    }

    private static void Write(JsonBuffer json, StreamEntry entry)
    {
        json.Raw((byte)'[').String(entry.Id.ToString());
        foreach (var word in entry.Words) json.Comma().Bytes(word.Span);
        json.Raw((byte)']');
    }

    private static void Write(JsonBuffer json, ConsumerGroup group)
    {
        json.Raw((byte)'{').Name("name"u8).Bytes(group.Name.Span).Name("last_id"u8).String(group.Position.LastId.ToString());
        if (group.Position.EntriesRead is { } read) json.Name("entries_read"u8).Number(read);
        WriteAll(json.Name("consumers"u8), group.Consumers, Write);
        json.Raw((byte)'}');
    }

    private static void Write(JsonBuffer json, GroupConsumer consumer)
    {
        json.Raw((byte)'{').Name("name"u8).Bytes(consumer.Name.Span).Name("seen_at"u8).Number(consumer.SeenAt);
        WriteAll(json.Name("pending"u8), consumer.Pending, Write);
        json.Raw((byte)'}');
    }

    private static void Write(JsonBuffer json, PendingEntry entry) =>
        json.Raw((byte)'[').String(entry.Id.ToString()).Comma().Number(entry.DeliveredAt).Comma().Number(entry.Deliveries).Raw((byte)']');

    private static void WriteAll<T>(JsonBuffer json, IEnumerable<T> items, Action<JsonBuffer, T> write)
    {
        json.Raw((byte)'[');
        foreach (var item in items) write(json.Comma(), item);
        json.Raw((byte)']');
    }
}
