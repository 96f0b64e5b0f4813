using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Backup;

/// <summary>What <c>--put</c> can write of a key in a backup, without losing or repeating anything that the cluster has now.</summary>
/// <remarks>
/// Writing a counter, a limit or a list adds to it. So these are written only where the cluster has none. The same holds for a Redis
/// stream, whose old last id would let new entries repeat ids, and for a document, whose newer members would be lost.
/// </remarks>
internal sealed class MergePlan
{
    private const string BitsField = "bits_map";

    private readonly bool _isRedis;
    private readonly List<string> _kept = [];

    /// <param name="key">The key in the backup.</param>
    /// <param name="present">Its value in the cluster; null if it does not exist there.</param>
    public MergePlan(KeyContent key, JsonElement? present)
    {
        _isRedis = IsRedis(key);
        if (present is not { } now) Writes = key;
        else if (key.Datatype == "document") Keep(key.Value, now, "the document", key.Datatype);
        else if (IsStream(key.Value) || IsStream(now)) Keep(key.Value, now, "the stream");
        else if (IsBitmap(key.Value) || IsBitmap(now)) Keep(key.Value, now, "the bitmap");
        else if (PartOf(key.Datatype, key.Value, now, path: string.Empty) is { } part && !KeepsAll(part))
            Writes = key with { Value = JsonSerializer.SerializeToElement(part, KeyContent.Json) };
    }

    /// <summary>The part of the key to write; null for none.</summary>
    public KeyContent? Writes { get; }

    /// <summary>The parts that keep another value than in the backup, such as <c>the counter 'visits'</c>.</summary>
    public IReadOnlyList<string> Kept => _kept;

    /// <summary>False if the whole key can be written whatever the cluster has.</summary>
    public static bool DependsOnPresent(KeyContent key) =>
        key.Parts is not null || key.Datatype == "document" || IsRedis(key) || ValueForm.Adds(key.Datatype, key.Value);

    private static bool IsRedis(KeyContent key) =>
        key.Type is RedisTypes.Plain or RedisTypes.Atomic && IsMap(key.Datatype, key.Value);

    private static bool IsMap(string datatype, JsonElement value) => datatype == "map" && value.ValueKind == JsonValueKind.Object;

    private static string NameOf(string field) => field[..Math.Max(0, field.LastIndexOf('_'))];

    private bool IsStream(JsonElement value) =>
        _isRedis && value.ValueKind == JsonValueKind.Object && value.TryGetProperty(RedisEntry.StreamField, out _);

    /// <summary>Its old chunks would mix with the newer ones.</summary>
    private bool IsBitmap(JsonElement value) =>
        _isRedis && value.ValueKind == JsonValueKind.Object && value.TryGetProperty(BitsField, out var bits)
        && bits.TryGetProperty("head_register", out _);

    /// <summary>Even an empty write would give the key its old expiry.</summary>
    private bool KeepsAll(JsonNode part) => _kept.Count > 0 && part is JsonObject { Count: 0 };

    private JsonNode? PartOf(string datatype, JsonElement value, JsonElement now, string path)
    {
        if (IsMap(datatype, value) && now.ValueKind == JsonValueKind.Object) return FieldsOf(value, now, path);
        if (!ValueForm.Adds(datatype, value)) return JsonSerializer.SerializeToNode(value, KeyContent.Json);

        Keep(value, now, path.Length == 0 ? $"the {datatype}" : $"the {datatype} '{path}'");
        return null;
    }

    private JsonObject FieldsOf(JsonElement map, JsonElement now, string path)
    {
        var present = now.EnumerateObject().ToDictionary(field => field.Name, field => field.Value, StringComparer.Ordinal);
        var changed = _isRedis ? ChangedRedisValues(map, now, isTop: path.Length == 0) : [];
        var part = new JsonObject();
        foreach (var field in map.EnumerateObject())
        {
            var inner = path.Length == 0 ? NameOf(field.Name) : $"{path}/{NameOf(field.Name)}";
            if (changed.Contains(ValueOf(field.Name, isTop: path.Length == 0)))
            {
                var name = path.Length == 0 ? "the value" : $"the field '{NameOf(field.Name)}'";
                if (_kept is not [.., var last] || last != name) _kept.Add(name);
            }
            else if (!present.TryGetValue(field.Name, out var value))
            {
                part[field.Name] = JsonSerializer.SerializeToNode(field.Value, KeyContent.Json);
            }
            else if (PartOf(MapForm.TypeOf(field.Name), field.Value, value, inner) is { } written)
            {
                part[field.Name] = written;
            }
        }

        return part;
    }

    /// <summary>
    /// A Redis value can consist of several fields, such as a text and its increments. If the cluster has the value in other fields, or
    /// with another count, writing a part of it would give a value that never existed.
    /// </summary>
    private static HashSet<string> ChangedRedisValues(JsonElement map, JsonElement now, bool isTop)
    {
        // Here, chunks have no head: they are left from a deleted bitmap, and belong to no value.
        static IEnumerable<JsonProperty> Visible(JsonElement fields) => fields.EnumerateObject().Where(field => field.Name != BitsField);

        var old = Visible(map).ToLookup(field => ValueOf(field.Name, isTop), StringComparer.Ordinal);
        var changed = Visible(now).GroupBy(field => ValueOf(field.Name, isTop), StringComparer.Ordinal)
            .Where(fields => old.Contains(fields.Key) && !CanMerge([.. old[fields.Key]], [.. fields]));
        return new HashSet<string>(changed.Select(fields => fields.Key), StringComparer.Ordinal);
    }

    private static bool CanMerge(JsonProperty[] old, JsonProperty[] now) => old is [var only] && now is [var other]
        ? only.Name == other.Name
        : old.Length == now.Length && old.All(one => now.Any(same => same.Name == one.Name && IsSameCount(one, same)));

    private static bool IsSameCount(JsonProperty old, JsonProperty now) =>
        MapForm.TypeOf(old.Name) != "counter" || JsonElement.DeepEquals(old.Value, now.Value);

    /// <summary>A Redis key has one value, and a hash has one for each name.</summary>
    private static string ValueOf(string field, bool isTop) => isTop ? string.Empty : NameOf(field);

    private void Keep(JsonElement value, JsonElement now, string name, string? datatype = null)
    {
        if (!ValueEquality.Holds(datatype, value, now)) _kept.Add(name);
    }
}
