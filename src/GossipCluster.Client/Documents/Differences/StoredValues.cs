using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Differences;

/// <summary>Where a value is written whole, this keeps what the callback has left alone: digits, spelling and unknown members.</summary>
internal sealed class StoredValues(MovedObjects moved)
{
    /// <summary>True to spell names as the class does, and to leave out those that it reads but does not write.</summary>
    public bool Renames { get; init; }

    /// <summary>True to store each member that is missing.</summary>
    public bool Completes { get; init; }

    /// <summary>True to store unchanged values as the class has read them.</summary>
    public bool Converts { get; init; }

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

    /// <summary>True if another object has taken this place, and one of the two has unknown members.</summary>
    public bool IsMoved(Place place, Snapshot before, Snapshot after) =>
        moved.OriginOf(after, before) is { } origin && (origin.HasUnknown || HasUnknown(place.Value, before));

    /// <summary>The value to write for a new element.</summary>
    public JsonElement OfNew(Snapshot added) => added.Instance is not null && moved.MayExist
        ? KeepIn(new Place(string.Empty, Value: default), Snapshot.Missing, added).ToElement()
        : added.Json;

    /// <summary>The value to write at a place.</summary>
    /// <exception cref="InvalidOperationException">An element with unknown members may have been either changed or replaced.</exception>
    public JsonNode? KeepIn(Place place, Snapshot before, Snapshot after)
    {
        if (after.IsComputed || !moved.MayExist) return after.Json.ToNode();

        if (moved.OriginOf(after, before) is { } origin) (place, before) = (place with { Value = origin.Stored.Value }, origin.Read);
        var isOtherObject = !place.IsRoot && Replacements.IsWhollyNew(before, after);
        if (place.Value.IsMissing() || isOtherObject) return WithMovedParts(place, after);

        var isSame = before.IsSame(after);
        var hasParts = after.Kind is JsonValueKind.Object or JsonValueKind.Array;
        var isAlike = before.Kind == after.Kind && place.Value.ValueKind == after.Kind;
        if (isSame && !Converts && !(Renames && hasParts && isAlike)) return place.Value.ToNode();
        if (!isAlike || !hasParts) return WithMovedParts(place, after);

        return after.Kind == JsonValueKind.Object ? KeepInObject(place, before, after) : KeepInArray(place, before, after);
    }

    private JsonNode? WithMovedParts(Place place, Snapshot after)
    {
        if (after.Instance is null) return after.Json.ToNode();

        var empty = place with { Value = default };
        return after.Kind == JsonValueKind.Array
            ? new JsonArray([.. after.Elements.Select(Keep)])
            : new JsonObject(after.Members.Select(member => KeyValuePair.Create(member.Key, Keep(member.Value))));

        JsonNode? Keep(Snapshot part) => KeepIn(empty, Snapshot.Missing, part);
    }

    private JsonObject KeepInObject(Place place, Snapshot before, Snapshot after)
    {
        var stored = new StoredMembers(place.Value, before);
        var isSameKind = !Replacements.IsOtherKind(before, after);
        var kept = new JsonObject();
        foreach (var (name, value) in after.Members)
        {
            var (storedName, old) = stored.Find(name);
            var isDefault = isSameKind && old.IsMissing() && before[name].IsSame(value) && !Completes;
            if (isDefault && value.Member is { IsComputed: false } member && (Renames || !member.IsConstantDefault(value.Json))) continue;

            var read = before.OmittedStruct(name) ?? before[name];
            kept[Renames && value.Member is not null ? name : storedName] = KeepIn(place.Member(storedName, old), read, value);
        }

        if (!isSameKind) return kept;

        foreach (var (name, read) in before.Members)
        {
            if (after.OmittedStruct(name) is not { } omitted) continue;

            var (storedName, old) = stored.Find(name);
            if (HasUnknown(old, read)) kept[Renames ? name : storedName] = KeepIn(place.Member(storedName, old), read, omitted);
        }

        foreach (var (name, value) in stored.Unknown().Where(one => !Renames || before.Shape?.Reads(one.Key) != true))
            kept.TryAdd(name, value.ToNode());

        return kept;
    }

    private JsonArray KeepInArray(Place place, Snapshot before, Snapshot after)
    {
        var origins = new ElementOrigins(place.Value, before);
        var pairs = new ElementPairs(before, after);
        pairs.RequireRecognized(place.Pointer, origins);
        return new JsonArray([.. after.Elements.Select((element, index) => pairs.OldOf(index) is { } old
            ? KeepIn(place with { Value = origins.ValueOf(old) }, before.Elements[old], element)
            : KeepIn(place with { Value = default }, Snapshot.Missing, element))]);
    }
}
