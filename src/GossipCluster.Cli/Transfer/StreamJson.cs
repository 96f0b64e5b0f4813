using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Redis;
using GossipCluster.Redis.Streams;

namespace GossipCluster.Cli.Transfer;

/// <summary>The form of a Redis stream in a file. Reading throws <see cref="InvalidDataException"/>.</summary>
internal static class StreamJson
{
    public static RedisData.Entries Read(JsonElement value)
    {
        if (Find(value, "last_id") is not { } last || Find(value, "entries") is null)
            throw new InvalidDataException("The value of a stream is an object with last_id and entries.");

        var entries = ListOf(value, "entries", EntryOf);
        var added = Find(value, "entries_added") is { } count ? NumberOf(count, "entries_added") : entries.Length;
        if (added < entries.Length) throw new InvalidDataException("entries_added is less than the number of entries.");

        return new RedisData.Entries(IdOf(last), entries)
        {
            Removals = new StreamRemovals(added - entries.Length, Find(value, "max_deleted_id") is { } id ? IdOf(id) : default),
            Groups = ListOf(value, "groups", GroupOf),
        };
    }

    /// <summary>The reverse of <see cref="Read"/>. Nodes write the same form for an export.</summary>
    public static JsonObject Of(RedisValue.StreamEntries stream)
    {
        var json = new JsonObject { ["last_id"] = $"{stream.LastId}", ["entries"] = new JsonArray([.. stream.Entries.Select(Of)]) };
        if (stream.Removals.Count > 0) json["entries_added"] = stream.Removals.AddedWith(stream.Entries.Count);
        if (stream.Removals.DeletedMax != default) json["max_deleted_id"] = $"{stream.Removals.DeletedMax}";
        if (stream.Groups.Count > 0) json["groups"] = new JsonArray([.. stream.Groups.Select(Of)]);
        return json;
    }

    private static JsonArray Of(StreamEntry entry) => [(JsonNode)$"{entry.Id}", .. entry.Words.Select(word => JsonValues.Of(word.Span))];

    private static JsonObject Of(ConsumerGroup group)
    {
        var json = new JsonObject { ["name"] = JsonValues.Of(group.Name.Span), ["last_id"] = $"{group.Position.LastId}" };
        if (group.Position.EntriesRead is { } read) json["entries_read"] = read;
        json["consumers"] = new JsonArray([.. group.Consumers.Select(Of)]);
        return json;
    }

    private static JsonObject Of(GroupConsumer consumer) => new()
    {
        ["name"] = JsonValues.Of(consumer.Name.Span),
        ["seen_at"] = consumer.SeenAt,
        ["pending"] = new JsonArray([.. consumer.Pending.Select(one => new JsonArray($"{one.Id}", one.DeliveredAt, one.Deliveries))]),
    };

    private static StreamEntry EntryOf(JsonElement entry) => JsonValues.Items(entry, "An entry").ToArray() is [var id, .. var words]
        ? new StreamEntry(IdOf(id), [.. words.Select(word => (ReadOnlyMemory<byte>)JsonValues.Bytes(word, "A field or value"))])
        : throw new InvalidDataException("An entry is an array: its id, and then fields and values in turn.");

    private static ConsumerGroup GroupOf(JsonElement group)
    {
        if (Find(group, "name") is not { } name || Find(group, "last_id") is not { } last)
            throw new InvalidDataException("A consumer group is an object with name and last_id.");

        var position = new GroupPosition(IdOf(last), Find(group, "entries_read") is { } read ? NumberOf(read, "entries_read") : null);
        return new ConsumerGroup(JsonValues.Bytes(name, "name"), position, ListOf(group, "consumers", ConsumerOf));
    }

    private static GroupConsumer ConsumerOf(JsonElement consumer)
    {
        if (Find(consumer, "name") is not { } name || Find(consumer, "seen_at") is not { } seen)
            throw new InvalidDataException("A consumer is an object with name and seen_at.");

        var pending = ListOf(consumer, "pending", PendingOf).OrderBy(entry => entry.Id.Number);
        return new GroupConsumer(JsonValues.Bytes(name, "name"), NumberOf(seen, "seen_at"), [.. pending]);
    }

    private static PendingEntry PendingOf(JsonElement entry) =>
        JsonValues.Items(entry, "A pending entry").ToArray() is [var id, var time, var count]
            ? new PendingEntry(IdOf(id), NumberOf(time, "The time of a delivery"), NumberOf(count, "The number of deliveries"))
            : throw new InvalidDataException("A pending entry is an array: its id, the time of its last delivery, and their number.");

    private static StreamId IdOf(JsonElement id) => StreamId.TryParse(JsonValues.Bytes(id, "An id"))
        ?? throw new InvalidDataException("An id of a stream has the form 1700000000000-0.");

    private static long NumberOf(JsonElement json, string what) =>
        JsonValues.Whole(json, what) is >= 0 and var number ? number : throw new InvalidDataException($"{what} must not be negative.");

    private static T[] ListOf<T>(JsonElement json, string name, Func<JsonElement, T> read) =>
        Find(json, name) is { } list ? [.. JsonValues.Items(list, name).Select(read)] : [];

    private static JsonElement? Find(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var member) ? member : null;
}
