using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Writing;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Redis;

namespace GossipCluster.Cli.Backup;

/// <summary>A Redis key as its clients see it, in the form of an export. A backup has the map in which it is stored.</summary>
/// <param name="Type">As in an export, such as <c>hash</c>.</param>
/// <param name="Value">The value.</param>
internal sealed record RedisView(string Type, JsonElement Value)
{
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Null for other keys, and for a map that Redis clients do not see.</summary>
    public static RedisView? Of(KeyContent key)
    {
        if (key is not { Type: RedisTypes.Plain or RedisTypes.Atomic, Datatype: "map", Value.ValueKind: JsonValueKind.Object }) return null;
        if (RedisValue.Of(MapOf(key.Value), key.Type == RedisTypes.Atomic) is not { } value) return null;

        var json = JsonSerializer.SerializeToElement(JsonOf(value, key.Value), Readable);
        return new RedisView(value.Type, value is RedisValue.Text ? SparseJson.Shorten(json) : json);
    }

    /// <summary>What a person should see of any key.</summary>
    public static JsonElement ValueOf(KeyContent key) => Of(key)?.Value ?? key.Value;

    private static object JsonOf(RedisValue value, JsonElement stored) => value switch
    {
        RedisValue.Text text => JsonValues.Of(text.Bytes.Span),
        RedisValue.Hash hash => new JsonObject(hash.Fields.Select(field =>
            KeyValuePair.Create(Encoding.UTF8.GetString(field.StoredName.Span), (JsonNode?)JsonValues.Of(field.Value.Span)))),
        RedisValue.Members members => stored.GetProperty(FieldName.Of(members.Content.Type, "value").ToString()),
        RedisValue.StreamEntries stream => StreamJson.Of(stream),
        RedisValue.HyperLogLog hll => hll.Content.Estimate,
        _ => throw new UnreachableException($"No JSON for a Redis {value.Type}."),
    };

    private static DataValue.Map MapOf(JsonElement map) => new([.. map.EnumerateObject().Select(FieldOf)]);

    private static KeyValuePair<FieldName, DataValue> FieldOf(JsonProperty field)
    {
        var type = Enum.Parse<DataType>(MapForm.TypeOf(field.Name), ignoreCase: true);
        var name = FieldName.Of(type, field.Name[..field.Name.LastIndexOf('_')]);
        return KeyValuePair.Create(name, ValueOf(type, field.Value));
    }

    private static DataValue ValueOf(DataType type, JsonElement json) => type switch
    {
        DataType.Map => MapOf(json),
        DataType.Counter => new DataValue.Counter(Int128.Parse(json.GetRawText(), CultureInfo.InvariantCulture)),
        DataType.Flag => new DataValue.Flag(json.GetBoolean()),
        DataType.Register => new DataValue.Register([new RegisterVersion(Timestamp: 0, Dot: default, BytesOf(json))]),
        DataType.Set or DataType.List => new DataValue.Elements(type, [.. json.EnumerateArray().Select(BytesOf)]),
        DataType.SortedSet => new DataValue.Scores(MembersOf(json)),
        DataType.Hll => new DataValue.Hll(json.GetProperty("estimate").GetInt64()),
        _ => throw new UnreachableException($"A map has no field of the type {type}."),
    };

    private static ScoredMember[] MembersOf(JsonElement json) =>
        [.. JsonValues.Scores(json, "value").Select(member => new ScoredMember(member.Name, member.Score))];

    private static ReadOnlyMemory<byte> BytesOf(JsonElement json) => JsonValues.Bytes(json, "value");
}
