using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Differences;

/// <summary>Where a value is written whole, this keeps what the callback has left alone: digits, spelling and unknown members.</summary>
internal static class StoredValues
{
    /// <summary>The value to write at a place.</summary>
    /// <exception cref="InvalidOperationException">An element with unknown members may have been either changed or replaced.</exception>
    public static JsonNode? KeepIn(Place place, Snapshot before, Snapshot after)
    {
        if (place.Value.IsMissing() || after.IsComputed) return after.Json.ToNode();
        if (before.IsSame(after)) return place.Value.ToNode();
        if (before.Kind != after.Kind || place.Value.ValueKind != after.Kind) return after.Json.ToNode();

        return after.Kind switch
        {
            JsonValueKind.Object => KeepInObject(place, before, after),
            JsonValueKind.Array => KeepInArray(place, before, after),
            _ => after.Json.ToNode(),
        };
    }

    public static bool HasUnknown(JsonElement stored, Snapshot read)
    {
        if (stored.ValueKind != read.Kind || stored.IsSame(read.Json)) return false;
        if (read.Kind == JsonValueKind.Array)
            return stored.EnumerateArray().Zip(read.Elements).Any(pair => HasUnknown(pair.First, pair.Second));
        if (read.Kind != JsonValueKind.Object) return false;

        // A class can leave out a member that it knows, for example a null.
        var members = new StoredMembers(stored, read);
        return members.Unknown().Any(member => read.Shape?.Member(member.Key) is null)
            || read.Members.Any(member => HasUnknown(members.Find(member.Key).Value, member.Value));
    }

    private static JsonObject KeepInObject(Place place, Snapshot before, Snapshot after)
    {
        var stored = new StoredMembers(place.Value, before);
        var isSameKind = !Replacements.IsOtherKind(before, after);
        var kept = new JsonObject();
        foreach (var (name, value) in after.Members)
        {
            var (storedName, old) = stored.Find(name);
            var isDefault = isSameKind && old.IsMissing() && before[name].IsSame(value);
            if (isDefault && value.Member is { IsComputed: false } member && !member.IsConstantDefault(value.Json)) continue;

            kept[storedName] = KeepIn(place.Member(storedName, old), before[name], value);
        }

        if (!isSameKind) return kept;

        foreach (var (name, value) in stored.Unknown()) kept.TryAdd(name, value.ToNode());
        return kept;
    }

    private static JsonArray KeepInArray(Place place, Snapshot before, Snapshot after)
    {
        var origins = new ElementOrigins(place.Value, before);
        var pairs = new ElementPairs(before, after);
        pairs.RequireRecognized(place.Pointer, origins);
        return new JsonArray([.. after.Elements.Select((element, index) => pairs.OldOf(index) is { } old
            ? KeepIn(place with { Value = origins.ValueOf(old) }, before.Elements[old], element)
            : element.Json.ToNode())]);
    }
}
