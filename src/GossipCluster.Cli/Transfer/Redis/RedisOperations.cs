using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using GossipCluster.Redis.Bitmaps;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>Turns a part of a Redis collection into an operation on the map that stores it.</summary>
internal static class RedisOperations
{
    public static JsonNode Of(RedisData part) => Update(part switch
    {
        RedisData.Hash hash => new() { ["value_map"] = Update(FieldsOf(hash)) },
        RedisData.List list => new() { ["value_list"] = Elements("append", list.Elements.Select(TextOf)) },
        RedisData.Set set => new() { ["value_set"] = Elements("add_all", set.Members.Select(TextOf)) },
        RedisData.SortedSet sorted => new() { ["value_sortedset"] = Elements("add_all", sorted.Members.Select(PairOf)) },
        RedisData.HyperLogLog hll => FieldsOf(hll),
        RedisData.Entries stream => FieldsOf(stream),
        RedisData.GroupRows groups => new() { ["groups_set"] = Elements("add_all", groups.Rows.Select(TextOf)) },
        _ => throw new UnreachableException(part.GetType().Name),
    });

    public static JsonNode Of(SparseString text)
    {
        var registers = new JsonObject();
        var generation = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        foreach (var (name, bytes) in text.ToRegisters(generation)) registers[name.ToString()] = Base64Of(bytes.Span);
        return Update(new() { [SparseString.Map.ToString()] = Update(registers) });
    }

    private static JsonObject Update(JsonObject fields) => new() { ["update"] = fields };

    private static JsonObject Elements(string verb, IEnumerable<JsonNode> elements) => new() { [verb] = new JsonArray([.. elements]) };

    /// <summary>A scan can return a field twice.</summary>
    private static JsonObject FieldsOf(RedisData.Hash hash)
    {
        var fields = new JsonObject();
        foreach (var (name, value) in hash.Fields) fields[$"{RedisName.TextOf(name)}_register"] = TextOf(value);
        return fields;
    }

    private static JsonObject FieldsOf(RedisData.HyperLogLog hll)
    {
        var fields = new JsonObject { ["value_hll"] = new JsonObject { ["merge"] = Convert.ToBase64String(hll.Registers) } };
        if (hll.HashFunction != RedisData.HyperLogLog.OwnHash) fields["hash_register"] = hll.HashFunction;
        return fields;
    }

    private static JsonObject FieldsOf(RedisData.Entries stream)
    {
        var fields = new JsonObject { [RedisEntry.StreamField] = stream.LastId.ToString() };
        if (stream.Removals != default) fields["removed_register"] = stream.Removals.ToString();
        if (stream.Count > 0) fields["value_list"] = Elements("append", stream.Items.Select(entry => TextOf(entry.ToBytes())));
        return fields;
    }

    private static JsonNode PairOf((byte[] Name, double Score) member) =>
        new JsonArray(TextOf(member.Name), double.IsFinite(member.Score) ? (JsonNode)member.Score : member.Score > 0 ? "inf" : "-inf");

    private static JsonNode TextOf(byte[] bytes) => Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : Base64Of(bytes);

    private static JsonObject Base64Of(ReadOnlySpan<byte> bytes) => new() { ["base64"] = Convert.ToBase64String(bytes) };
}
