using System.Diagnostics;
using System.Text;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Redis.Bitmaps;
using GossipCluster.Redis.Streams;

namespace GossipCluster.Redis;

/// <summary>What Redis clients see in the map of a key. <see cref="KeyView"/> reads parts of a key by the same rules.</summary>
public abstract record RedisValue
{
    private RedisValue(string type) => Type = type;

    /// <summary>The reply to <c>TYPE</c>, except that a HyperLogLog is <c>hyperloglog</c>.</summary>
    public string Type { get; }

    /// <summary>Decodes a map. Returns null if the key does not exist for Redis clients.</summary>
    /// <param name="key">The map.</param>
    /// <param name="isAtomic">True for a key of an atomic bucket, which can be a stream.</param>
    public static RedisValue? Of(DataValue.Map key, bool isAtomic = false)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (isAtomic && key[KeyView.StreamField] is DataValue.Register last) return StreamOf(key, last);
        if (TextOf(KeyView.StringFields.Select(field => key[field])) is { } text) return WithBits(key, text);
        return KeyView.Fields.Skip(KeyView.StringFields.Length).Select(field => Of(key, key[field])).OfType<RedisValue>().FirstOrDefault()
            ?? WithBits(key, text: null);
    }

    private static Text? WithBits(DataValue.Map key, ReadOnlyMemory<byte>? text) =>
        BitmapLayout.Decode(key, text) is { } bytes ? new Text(bytes) : null;

    private static RedisValue? Of(DataValue.Map key, DataValue? content) => content switch
    {
        DataValue.Hll hll =>
            new HyperLogLog(hll, key[KeyView.HllHashField] is DataValue.Register name ? Encoding.UTF8.GetString(name.Value.Span) : null),
        DataValue.Map hash when FieldsOf(hash) is { Count: > 0 } fields => new Hash(fields),
        DataValue.Elements { Items.Count: > 0 } => new Members(content.Type == DataType.List ? "list" : "set", content),
        DataValue.Scores { Members.Count: > 0 } => new Members("zset", content),
        null or DataValue.Map or DataValue.Elements or DataValue.Scores => null,
        _ => throw new UnreachableException($"Redis has no {content.Type}."),
    };

    private static StreamEntries? StreamOf(DataValue.Map key, DataValue.Register last)
    {
        var elements = (key[new FieldName(DataType.List, KeyView.Value)] as DataValue.Elements)?.Items ?? [];
        StreamEntry[] entries = [.. elements.Select(StreamEntry.TryRead).OfType<StreamEntry>()];
        if (StreamId.TryParse(last.Value.Span) is not { } id || entries.Length != elements.Count) return null;

        var removals = key[StreamRemovals.Field] is DataValue.Register text ? StreamRemovals.Parse(text.Value.Span) : default;
        var groups = ConsumerGroup.TryReadAll((key[GroupTable.Field] as DataValue.Elements)?.Items ?? []);
        return groups is null ? null : new StreamEntries(id, entries, removals, groups);
    }

    private static List<(ReadOnlyMemory<byte>, ReadOnlyMemory<byte>)> FieldsOf(DataValue.Map hash) =>
    [
        .. from parts in hash.Fields.GroupBy(field => field.Key.Bytes, field => field.Value, ElementList.ByContent)
           let text = TextOf(parts)
           where text is not null
           select (parts.Key, text.GetValueOrDefault()),
    ];

    private static ReadOnlyMemory<byte>? TextOf(IEnumerable<DataValue?> parts)
    {
        (ReadOnlyMemory<byte>? Text, Int128? Count, List<double>? Fraction) found = default;
        foreach (var part in parts)
        {
            if (part is DataValue.Register register) found.Text = register.Value;
            else if (part is DataValue.Counter counter) found.Count = counter.Sum;
            else if (part is DataValue.Scores { Members: [var first, ..] } scores) found.Fraction = scores.Terms ?? [first.Score];
        }

        return StringPlace.TextOf(found.Text, found.Count, found.Fraction);
    }

    /// <summary>A string, with its increments and bit writes.</summary>
    public sealed record Text(ReadOnlyMemory<byte> Bytes) : RedisValue("string");

    /// <summary>A hash. Its names are text, see <see cref="RedisText.ToStored"/>.</summary>
    public sealed record Hash(IReadOnlyList<(ReadOnlyMemory<byte> StoredName, ReadOnlyMemory<byte> Value)> Fields) : RedisValue("hash");

    /// <summary>A list, a set or a sorted set.</summary>
    public sealed record Members(string Type, DataValue Content) : RedisValue(Type);

    /// <summary>A stream. Its last id may be that of an entry that was deleted.</summary>
    public sealed record StreamEntries(
        StreamId LastId, IReadOnlyList<StreamEntry> Entries, StreamRemovals Removals, IReadOnlyList<ConsumerGroup> Groups)
        : RedisValue("stream");

    /// <summary>A HyperLogLog. One that came from another server names the hash function of that server.</summary>
    public sealed record HyperLogLog(DataValue.Hll Content, string? HashFunctionName) : RedisValue("hyperloglog");
}
