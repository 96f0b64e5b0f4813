using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>The steps that do to a stored document what an application has done to its object.</summary>
/// <remarks>
/// Three values are compared. <i>Before</i> and <i>after</i> are the object as its class writes it, and show what has changed.
/// <i>Stored</i> can have members that the class does not know, and can lack members for which the class has a default.
/// </remarks>
internal sealed class DocumentDifference
{
    private readonly Dictionary<string, JsonNode?> _replaced = new(StringComparer.Ordinal);

    private DocumentDifference()
    {
    }

    public DocumentSteps Steps { get; } = new();

    /// <summary>What is stored where an array or a first object is written whole. That would drop concurrent changes.</summary>
    public IReadOnlyDictionary<string, JsonNode?> Replaced => _replaced;

    /// <summary>Such places that are not stored yet, so that they are not in <see cref="Replaced"/>.</summary>
    public List<string> ReplacedMissing { get; } = [];

    public bool ReplacesMissing => ReplacedMissing.Count > 0;

    /// <param name="stored">Null if the document does not exist. The steps then create it, unless another client is faster.</param>
    /// <param name="before">The object before the edit.</param>
    /// <param name="after">The object after the edit.</param>
    public static DocumentDifference Between(JsonObject? stored, JsonObject before, JsonObject after)
    {
        var difference = new DocumentDifference();
        if (stored is null) difference.Steps.Default(string.Empty, before);
        difference.CompareObjects(string.Empty, stored, before, after);
        return difference;
    }

    /// <summary>If stored is null, a default creates the object.</summary>
    private void CompareObjects(string pointer, JsonObject? stored, JsonObject before, JsonObject after)
    {
        foreach (var (name, _) in before.Where(member => !after.ContainsKey(member.Key)))
        {
            var place = PlaceOf(name);
            if (place.Stored is JsonArray) NoteReplaced(place);
            Steps.Remove(place.Pointer);
        }

        foreach (var (name, value) in after)
        {
            var isUnchanged = before.TryGetPropertyValue(name, out var old) && JsonNode.DeepEquals(old, value);
            if (!isUnchanged) CompareMembers(PlaceOf(name), old, value);
        }

        Place PlaceOf(string name)
        {
            var storedName = stored is null ? null : UnknownMembers.StoredName(name, stored, before);
            var member = DocumentMember.PointerTo(pointer, storedName ?? name);
            if (storedName is not null) return new Place(member, Origin.Stored, stored![storedName]);
            return new Place(member, stored is null && before.ContainsKey(name) ? Origin.Default : Origin.Missing, Stored: null);
        }
    }

    private void CompareMembers(Place place, JsonNode? before, JsonNode? after)
    {
        if (place.Origin == Origin.Missing && before is null && after is JsonObject added)
        {
            AddObject(place.Pointer, added);
            return;
        }

        if (before is JsonObject old && after is JsonObject edited && place.CanHave<JsonObject>())
        {
            if (!JsonNode.DeepEquals(old["$type"], edited["$type"]))
            {
                Steps.Set(place.Pointer, edited);
                return;
            }

            if (place.Origin == Origin.Missing) Steps.Default(place.Pointer, old);
            CompareObjects(place.Pointer, place.Stored as JsonObject, old, edited);
            return;
        }

        if (after is JsonArray elements && TryAppend(place, before, elements)) return;
        if (before is JsonArray || after is JsonArray or JsonObject) NoteReplaced(place);

        var value = after?.DeepClone();
        UnknownMembers.Keep(place.Pointer, place.Stored, before, value);
        Steps.Set(place.Pointer, value);
    }

    /// <summary>Another client may add the same object meanwhile. Members that are left empty must not replace its values.</summary>
    private void AddObject(string pointer, JsonObject added)
    {
        var empty = new JsonObject(added
            .Where(member => member.Value is null or JsonArray { Count: 0 })
            .Select(member => KeyValuePair.Create(member.Key, member.Value?.DeepClone())));
        Steps.Default(pointer, empty);
        CompareObjects(pointer, stored: null, empty, added);
    }

    private bool TryAppend(Place place, JsonNode? before, JsonArray after)
    {
        if (before is null && place.Origin == Origin.Missing) before = new JsonArray();
        if (before is not JsonArray old || !place.CanHave<JsonArray>()) return false;
        if (after.Count <= old.Count || !old.Zip(after).All(pair => JsonNode.DeepEquals(pair.First, pair.Second))) return false;

        if (place.Origin == Origin.Missing && old.Count > 0) Steps.Default(place.Pointer, old);
        foreach (var element in after.Skip(old.Count)) Steps.Append(place.Pointer, element);
        return true;
    }

    private void NoteReplaced(Place place)
    {
        if (place.Origin == Origin.Stored) _replaced[place.Pointer] = place.Stored;
        else ReplacedMissing.Add(place.Pointer);
    }

    /// <summary>Whether a member is stored, comes with the default of an object above it, or neither.</summary>
    private enum Origin
    {
        Stored,
        Default,
        Missing,
    }

    private readonly record struct Place(string Pointer, Origin Origin, JsonNode? Stored)
    {
        public bool CanHave<TKind>() => Origin != Origin.Stored || Stored is TKind;
    }
}
