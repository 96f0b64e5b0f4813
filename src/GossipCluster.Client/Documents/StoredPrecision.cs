using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>A class can round a number, or move a time into the local zone. What an edit has not touched must stay as stored.</summary>
internal static class StoredPrecision
{
    /// <summary>True if the class writes a stored number or time in another way.</summary>
    public static bool IsLost(JsonNode? stored, JsonNode? written)
    {
        if (stored is not JsonValue exact || written is not JsonValue read || JsonNode.DeepEquals(exact, read)) return false;
        if (exact.GetValueKind() == JsonValueKind.String)
            return exact.TryGetValue(out DateTimeOffset time) && read.TryGetValue(out DateTimeOffset moved) && time == moved;

        // Two large integers can be equal as floats.
        if (exact.TryGetValue(out long _)) return false;
        return exact.TryGetValue(out float number) && read.TryGetValue(out float rounded) && number == rounded;
    }

    /// <summary>Puts the stored numbers and times back into an edited array.</summary>
    public static void KeepInArray(JsonArray stored, JsonArray before, JsonArray after)
    {
        // A value that is stored as it is written has only moved, as in a sorted set.
        var texts = stored.OfType<JsonValue>().Select(value => value.ToJsonString()).ToHashSet(StringComparer.Ordinal);
        var originals = stored.Zip(before)
            .Where(pair => IsLost(pair.First, pair.Second) && !texts.Contains(pair.Second!.ToJsonString()))
            .GroupBy(pair => pair.Second!.ToJsonString(), pair => pair.First!, StringComparer.Ordinal)
            .ToDictionary(group => group.Key, group => new Queue<JsonNode>(group), StringComparer.Ordinal);
        for (var place = 0; place < after.Count; place++)
        {
            if (after[place] is not JsonValue value || !originals.TryGetValue(value.ToJsonString(), out var queue)) continue;
            if (queue.TryDequeue(out var original)) after[place] = original.DeepClone();
        }
    }
}
