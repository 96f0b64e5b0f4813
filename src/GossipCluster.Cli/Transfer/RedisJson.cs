using System.Text;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Redis;

namespace GossipCluster.Cli.Transfer;

/// <summary>Reads a Redis key from its form in a file. It throws <see cref="InvalidDataException"/>.</summary>
internal static class RedisJson
{
    public static RedisEntry EntryOf(FileKey key, bool isAtomic = false)
    {
        if (RedisText.IntegerOf(Encoding.UTF8.GetBytes(key.Bucket)) is not (>= 0 and <= int.MaxValue and var database))
            throw new InvalidDataException($"The bucket of a Redis key is the number of its database, not {Excerpt.Quote(key.Bucket)}.");
        if (isAtomic) database -= RedisEntry.Databases;
        if (isAtomic && database is < 0 or >= RedisEntry.Databases) throw new InvalidDataException("The atomic databases are 16 to 31.");
        if (!isAtomic && database / RedisEntry.Databases == 1)
            throw new InvalidDataException("The databases 16 to 31 need --type redis-atomic.");
        if (!isAtomic && key.Datatype == "stream") throw new InvalidDataException("A stream needs --type redis-atomic --bucket 16.");
        var entry = new RedisEntry((int)database, NameOf(key.Key), DataOf(key), key.Expires == FileKey.Never ? null : key.Expires);
        return entry.Problem is { } problem ? throw new InvalidDataException(problem) : entry;
    }

    /// <summary>The name under which a key is stored. Two lines with the same stored name mean the same key.</summary>
    public static string StoredName(string name) => Encoding.UTF8.GetString(RedisText.ToStored(NameOf(name)).Span);

    private static RedisData DataOf(FileKey key) => key.Datatype switch
    {
        "string" => new RedisData.Text(SparseJson.Read(key.Value, RedisData.ValueBytesMax)),
        "hash" => new RedisData.Hash([.. JsonValues.Fields(key.Value, "value")
            .Select(field => (NameOf(field.Name), JsonValues.Bytes(field.Value, $"The field {Excerpt.Quote(field.Name)}")))]),
        "list" => new RedisData.List(ElementsOf(key)),
        "set" => new RedisData.Set(ElementsOf(key)),
        "zset" => new RedisData.SortedSet(JsonValues.Scores(key.Value, "value")),
        "stream" => StreamJson.Read(key.Value),
        "hyperloglog" =>
            new RedisData.HyperLogLog(HllForm.RegistersOf(key.Registers), key.HashFunction ?? RedisData.HyperLogLog.OwnHash),
        _ => throw new InvalidDataException(
            $"datatype is {Excerpt.Quote(key.Datatype!)}. A Redis key is a string, hash, list, set, zset, stream or hyperloglog."),
    };

    private static byte[][] ElementsOf(FileKey key) =>
        [.. JsonValues.Items(key.Value, "value").Select(element => JsonValues.Bytes(element, "An element"))];

    /// <summary>A name is in base64 only if an export would have written it so.</summary>
    private static byte[] NameOf(string name)
    {
        var text = Encoding.UTF8.GetBytes(name);
        var decoded = RedisText.FromStored(text);
        return RedisText.ToStored(decoded).Span.SequenceEqual(text) ? decoded.ToArray() : text;
    }
}
