using System.Globalization;
using System.Text;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using GossipCluster.Redis;

namespace GossipCluster.Node.Redis.Notifications;

/// <summary>A <see cref="KeyEvent"/> in the terms of Redis clients, as it travels between nodes.</summary>
/// <param name="Database">0 to 31.</param>
/// <param name="KeyName">The key as clients send it.</param>
/// <param name="Event">Such as <c>set</c>.</param>
/// <param name="Moment">See <see cref="KeyEvent.Moment"/>.</param>
internal readonly record struct Notification(int Database, ReadOnlyMemory<byte> KeyName, string Event, long Moment)
{
    private const int EventBytesMax = 64;
    private const int LastDatabase = (2 * RedisLimits.Databases) - 1;

    public static readonly Form<IReadOnlyList<Notification>> ListForm = Forms.Versioned("notifications", 1, Forms.ListOf(Forms.Fields(
        Forms.Number(0, LastDatabase, "a database"), Forms.Bytes(Key.NameBytesMax), Forms.Text(EventBytesMax), Forms.Long,
        (database, key, name, moment) => new Notification(database, key, name, moment),
        one => (one.Database, one.KeyName, one.Event, one.Moment))));

    /// <summary>The approximate memory that it takes in a queue.</summary>
    public int HeapBytes => KeyName.Length + 128;

    /// <summary>Null for a key that Redis clients cannot see.</summary>
    public static int? DatabaseOf(Key key)
    {
        if (key.Type != (key.IsAtomic ? BucketType.RedisAtomic : BucketType.Redis).Name) return null;
        if (RedisText.IntegerOf(Encoding.UTF8.GetBytes(key.Bucket)) is not (>= 0 and <= LastDatabase and long number)) return null;

        var isAtomic = number >= RedisLimits.Databases;
        return isAtomic == key.IsAtomic ? (int)number : null;
    }

    /// <inheritdoc cref="DatabaseOf"/>
    public static Notification? Of(KeyEvent source) => DatabaseOf(source.Key) is { } database
        ? new Notification(database, RedisText.FromStored(Encoding.UTF8.GetBytes(source.Key.Name)), source.Name, source.Moment)
        : null;

    /// <summary>The number of the database in the name of a key's channel; null for other channels.</summary>
    public static int? NumberIn(ReadOnlySpan<byte> channel)
    {
        var prefix = "__keyspace@"u8;
        if (!channel.StartsWith(prefix)) return null;

        var rest = channel[prefix.Length..];
        var length = rest.IndexOf("__:"u8);
        return length > 0 && byte.TryParse(rest[..length], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>The message on the channel of the key, for clients that give the database this number.</summary>
    public Publication OnKeyspace(int number) => On("keyspace", number, KeyName, RedisText.WordOf(Event));

    /// <summary>The message on the channel of the event.</summary>
    public Publication OnKeyevent(int number) => On("keyevent", number, RedisText.WordOf(Event), KeyName);

    private static Publication On(string kind, int number, ReadOnlyMemory<byte> subject, ReadOnlyMemory<byte> text)
    {
        var prefix = RedisText.WordOf(string.Create(CultureInfo.InvariantCulture, $"__{kind}@{number}__:"));
        byte[] channel = [.. prefix.Span, .. subject.Span];
        return new Publication(TopicKind.Channel, channel, text);
    }
}
