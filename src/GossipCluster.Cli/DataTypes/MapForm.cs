using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Cli.DataTypes;

/// <summary>An object whose names end with the data types of their values.</summary>
internal sealed class MapForm : ValueForm
{
    // The operations of a smaller map cannot reach LengthMax, even if every character is escaped.
    private const int UnmeasuredBytesMax = LengthMax / 16;

    private static readonly string[] FieldTypes = ["counter", "set", "register", "flag", "map"];
    private static readonly string[] RedisFieldTypes = [.. FieldTypes, "list", "sortedset", "hll"];

    public static string TypeOf(string field) => field[(field.LastIndexOf('_') + 1)..];

    protected override void Check(JsonElement value, ValuePlace place)
    {
        foreach (var field in JsonValues.Fields(value, place.What)) CheckField(field, place.IsRedis, place.Depth + 1);
    }

    protected override IEnumerable<JsonNode> OperationsOf(JsonElement value) =>
        UpdatesOf(value).Select(update => new JsonObject { ["update"] = update });

    protected override bool Adds(JsonElement value) =>
        value.ValueKind == JsonValueKind.Object && value.EnumerateObject().Any(field => Adds(TypeOf(field.Name), field.Value));

    private static void CheckField(JsonProperty field, bool isRedis, int depth)
    {
        var (what, separator) = ($"The field {Excerpt.Quote(field.Name)}", field.Name.LastIndexOf('_'));
        var datatype = field.Name[(separator + 1)..];
        if (separator < 0 || !(isRedis ? RedisFieldTypes : FieldTypes).Contains(datatype, StringComparer.Ordinal))
            throw new InvalidDataException($"{what} must end with its type: _{string.Join(", _", FieldTypes)}.");
        CheckSize(Encoding.UTF8.GetBytes(field.Name[..separator]), "The name of a field", OperationLimits.FieldNameBytesMax);
        if (depth > OperationLimits.DepthMax) throw new InvalidDataException($"Maps are nested more than {OperationLimits.DepthMax} deep.");
        Check(datatype, field.Value, new ValuePlace(what, isRedis, depth));
    }

    /// <summary>Small fields share an update. A field that needs several operations is in several updates.</summary>
    private static IEnumerable<JsonObject> UpdatesOf(JsonElement map)
    {
        var update = new JsonObject();
        var (isFirst, length) = (true, 0);
        var mayBeLong = JsonMarshal.GetRawUtf8Value(map).Length > UnmeasuredBytesMax;
        foreach (var field in map.EnumerateObject())
        {
            foreach (var operation in OperationsOf(TypeOf(field.Name), field.Value))
            {
                var added = mayBeLong ? field.Name.Length + operation.ToJsonString().Length : 0;
                if (update.ContainsKey(field.Name) || update.Count >= ItemsMax || (update.Count > 0 && length + added > LengthMax))
                {
                    yield return update;
                    (update, isFirst, length) = ([], false, 0);
                }

                update[field.Name] = operation;
                length += added;
            }
        }

        // An empty map exists, too.
        if (update.Count > 0 || isFirst) yield return update;
    }
}
