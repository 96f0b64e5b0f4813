using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Cli.Backup;

/// <summary>Writes values back: turns the value of a key into the operations that make it.</summary>
internal static class Rebuild
{
    // Large values take several steps. An element has at least 3 characters, so a map stays below a node's 100,000 items.
    private const int ItemsMax = 1_000;
    private const int LengthMax = 1 << 18;

    // The operations of a smaller map cannot reach that length, even if every character is escaped.
    private const int UnmeasuredBytesMax = LengthMax / 16;

    /// <summary>The operations that make the value of a key, as for <c>op</c> of a batch. They keep what is there.</summary>
    /// <exception cref="CommandException">The data type is unknown, or the value does not fit it.</exception>
    public static IReadOnlyList<JsonNode> OperationsOf(BackupKey key)
    {
        try
        {
            return [.. OperationsOfKey(key)];
        }
        catch (Exception wrong) when (wrong is InvalidOperationException or FormatException or OverflowException or KeyNotFoundException)
        {
            throw new CommandException($"The backup is damaged: {key.Type}/{key.Bucket}/{key.Key} has no value of a {key.Datatype}.");
        }
    }

    private static IEnumerable<JsonNode> OperationsOfKey(BackupKey key) =>
        key.Registers is { } registers ? [new JsonObject { ["merge"] = registers }]
        : key.Initial is { } initial ? [new JsonObject { ["initial"] = initial, ["increment"] = key.Value.GetInt64() - initial }]
        : OperationsOf(key.Datatype, key.Value);

    private static IEnumerable<JsonNode> OperationsOf(string datatype, JsonElement value)
    {
        switch (datatype)
        {
            case "counter":
                foreach (var step in StepsOf(Int128.Parse(value.GetRawText(), CultureInfo.InvariantCulture))) yield return step;
                break;
            case "set" or "gset" or "sortedset":
                foreach (var part in PartsOf(value)) yield return new JsonObject { ["add_all"] = part };
                break;
            case "list":
                foreach (var part in PartsOf(value)) yield return new JsonObject { ["append"] = part };
                break;
            case "hll":
                yield return new JsonObject { ["merge"] = value.GetProperty("registers").GetString() };
                break;
            case "register":
                yield return value.ValueKind == JsonValueKind.Object ? JsonObject.Create(value.Clone())! : new JsonObject { ["assign"] = value.GetString() };
                break;
            case "flag":
                yield return value.GetBoolean() ? "enable" : "disable";
                break;
            case "map":
                foreach (var update in UpdatesOf(value)) yield return new JsonObject { ["update"] = update };
                break;
            case "document":
                yield return new JsonObject { ["put"] = JsonObject.Create(value.Clone()) };
                break;
            default:
                throw new CommandException($"This version of gossip does not know the data type '{datatype}'. Use a newer one.");
        }
    }

    /// <summary>Small fields share an update. A field that needs several operations is in several updates.</summary>
    private static IEnumerable<JsonObject> UpdatesOf(JsonElement map)
    {
        var update = new JsonObject();
        var (isFirst, length) = (true, 0);
        var mayBeLong = JsonMarshal.GetRawUtf8Value(map).Length > UnmeasuredBytesMax;
        foreach (var field in map.EnumerateObject())
        {
            foreach (var operation in OperationsOf(field.Name[(field.Name.LastIndexOf('_') + 1)..], field.Value))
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

    private static IEnumerable<JsonArray> PartsOf(JsonElement elements)
    {
        var (part, length) = (new JsonArray(), 0);
        foreach (var element in elements.Clone().EnumerateArray())
        {
            if (part.Count >= ItemsMax || length > LengthMax)
            {
                yield return part;
                (part, length) = ([], 0);
            }

            part.Add(NodeOf(element));
            length += JsonMarshal.GetRawUtf8Value(element).Length;
        }

        // An empty set exists, too.
        yield return part;
    }

    /// <summary>The node refers to the element. A copy would take far more memory.</summary>
    private static JsonNode? NodeOf(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Array => JsonArray.Create(element),
        JsonValueKind.Object => JsonObject.Create(element),
        _ => JsonValue.Create(element),
    };

    private static IEnumerable<JsonNode> StepsOf(Int128 count)
    {
        do
        {
            var step = (long)Int128.Clamp(count, long.MinValue, long.MaxValue);
            yield return step;
            count -= step;
        }
        while (count != 0);
    }
}
