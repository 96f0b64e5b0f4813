using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>An array is written whole. This copies into it the members of its stored elements that their class does not know.</summary>
/// <remarks>
/// An element that the edit has not changed is recognized by its value, wherever it has moved. A changed element is recognized by all
/// its ids and strings, or else by an <i>identity</i> that no other element has.
/// That is the member <c>id</c>, or else the first whose name ends in <c>Id</c>, or else the first string.
/// </remarks>
internal static class UnknownMembers
{
    /// <summary>Adds to <paramref name="after"/> what <paramref name="stored"/> has and <paramref name="before"/> lacks.</summary>
    /// <exception cref="InvalidOperationException">An element with such members may have been either changed or replaced.</exception>
    public static void Keep(string pointer, JsonNode? stored, JsonNode? before, JsonNode? after)
    {
        if ((stored, before, after) is (JsonObject storedObject, JsonObject oldObject, JsonObject newObject))
            KeepInObject(pointer, storedObject, oldObject, newObject);
        else if ((stored, before, after) is (JsonArray storedArray, JsonArray oldArray, JsonArray newArray))
            KeepInArray(pointer, storedArray, oldArray, newArray);
    }

    /// <summary>The name under which a member is stored; null if it is not. A class can read a name in another case.</summary>
    public static string? StoredName(string name, JsonObject stored, JsonObject before) => stored.ContainsKey(name)
        ? name
        : stored.Select(member => member.Key).LastOrDefault(other => IsSameName(other, name) && !before.ContainsKey(other));

    private static bool IsSameName(string one, string other) => string.Equals(one, other, StringComparison.OrdinalIgnoreCase);

    private static void KeepInObject(string pointer, JsonObject stored, JsonObject before, JsonObject after)
    {
        var known = new HashSet<string>(StringComparer.Ordinal);
        foreach (var name in before.Concat(after).Select(member => member.Key).ToList())
        {
            if (StoredName(name, stored, before) is not { } storedName || !known.Add(storedName)) continue;

            Keep(pointer, stored[storedName], before[name], after[name]);
            if (StoredPrecision.IsLost(stored[storedName], before[name]) && JsonNode.DeepEquals(before[name], after[name]))
                after[name] = stored[storedName]!.DeepClone();
        }

        foreach (var (name, value) in stored.Where(member => !known.Contains(member.Key))) after[name] = value?.DeepClone();
    }

    private static void KeepInArray(string pointer, JsonArray stored, JsonArray before, JsonArray after)
    {
        var old = ElementsOf(stored, before).ToList();
        var edited = after.Where(element => element is JsonObject or JsonArray).OfType<JsonNode>().ToList();
        var identities = old.ToLookup(element => IdentityOf(element.Before), StringComparer.Ordinal);
        PairUnchanged(pointer, old, edited);
        PairChanged(pointer, old, edited, IdsAndStringsOf);
        PairChanged(pointer, old, edited, element => identities[IdentityOf(element)].Skip(1).Any() ? null : IdentityOf(element));
        StoredPrecision.KeepInArray(stored, before, after);
        if (edited.Count == 0 || !old.Exists(element => !HasId(element.Before) && HasUnknown(element))) return;

        throw new InvalidOperationException(
            $"An element of {pointer} has members that its class does not know, and the edit may have changed or replaced that element. "
            + "Nothing was written. Give the class an Id or a property with [JsonExtensionData], or remove and add in two edits.");
    }

    /// <summary>Pairs equal elements, and takes them out of both lists.</summary>
    private static void PairUnchanged(string pointer, List<Element> old, List<JsonNode> edited)
    {
        var candidates = edited.ToLookup(element => element.ToJsonString(), StringComparer.Ordinal);
        var pairs = new List<(Element, JsonNode)>();
        foreach (var group in old.GroupBy(element => element.Before.ToJsonString(), StringComparer.Ordinal))
        {
            // If only some of several equal elements are left, prefer those that are still in their place.
            var partners = candidates[group.Key].ToList();
            HashSet<int> places = group.Skip(partners.Count).Any() ? [.. partners.Select(partner => partner.GetElementIndex())] : [];
            var chosen = group.OrderByDescending(element => places.Contains(element.Place)).Take(partners.Count);
            pairs.AddRange(chosen.OrderBy(element => element.Place).Zip(partners));
        }

        KeepInPairs(pointer, pairs, old, edited);
    }

    /// <summary>The same for elements that are the only ones with their mark in both lists. Null is no mark.</summary>
    private static void PairChanged(string pointer, List<Element> old, List<JsonNode> edited, Func<JsonNode, string?> markOf)
    {
        var candidates = edited.ToLookup(markOf, StringComparer.Ordinal);
        var pairs = old.GroupBy(element => markOf(element.Before), StringComparer.Ordinal)
            .Where(group => group.Key is not null && !group.Skip(1).Any() && !candidates[group.Key].Skip(1).Any())
            .SelectMany(group => group.Zip(candidates[group.Key]));
        KeepInPairs(pointer, [.. pairs], old, edited);
    }

    private static void KeepInPairs(string pointer, List<(Element, JsonNode)> pairs, List<Element> old, List<JsonNode> edited)
    {
        var paired = new HashSet<JsonNode>();
        foreach (var (element, partner) in pairs)
        {
            Keep(pointer, element.Stored, element.Before, partner);
            paired.Add(element.Before);
            paired.Add(partner);
        }

        old.RemoveAll(element => paired.Contains(element.Before));
        edited.RemoveAll(paired.Contains);
    }

    /// <summary>A list has the stored order. A set or a stack has another, so its elements are found by their identity.</summary>
    private static IEnumerable<Element> ElementsOf(JsonArray stored, JsonArray before)
    {
        foreach (var (place, element) in before.Index())
        {
            if (element is not (JsonObject or JsonArray)) continue;

            var origin = stored.ElementAtOrDefault(place);
            if (element is JsonObject known && IdentityName(known) is { } name && origin is JsonObject there && there.ContainsKey(name))
            {
                var others = stored.OfType<JsonObject>().Prepend(there);
                origin = others.FirstOrDefault(other => JsonNode.DeepEquals(other[name], known[name]), there);
            }

            yield return new Element(place, origin, element);
        }
    }

    private static string IdsAndStringsOf(JsonNode element) => string.Join(',', (element as JsonObject ?? [])
        .Where(member => IsId(member.Key) || member.Value?.GetValueKind() == JsonValueKind.String)
        .Select(member => $"{member.Key}:{member.Value?.ToJsonString()}"));

    private static bool IsId(string name) =>
        IsSameName(name, "id") || name.EndsWith("Id", StringComparison.Ordinal) || name.EndsWith("_id", StringComparison.Ordinal);

    private static string IdentityOf(JsonNode element) =>
        element is JsonObject members && IdentityName(members) is { } name ? $"{name}:{members[name]}" : string.Empty;

    private static string? IdentityName(JsonObject element)
    {
        var names = element.Where(member => member.Value is not null && !member.Key.StartsWith('$')).Select(member => member.Key).ToList();
        return names.Find(name => IsSameName(name, "id"))
            ?? names.Find(IsId)
            ?? names.Find(name => element[name]!.GetValueKind() == JsonValueKind.String);
    }

    private static bool HasId(JsonNode element) => element is JsonObject members && IsSameName(IdentityName(members) ?? string.Empty, "id");

    private static bool HasUnknown(Element element)
    {
        var whole = element.Before.DeepClone();
        Keep(string.Empty, element.Stored, element.Before, whole);
        return SizeOf(whole) > SizeOf(element.Before);
    }

    private static int SizeOf(JsonNode? node) => node switch
    {
        JsonObject members => members.Sum(member => 1 + SizeOf(member.Value)),
        JsonArray elements => elements.Sum(SizeOf),
        _ => 0,
    };

    private readonly record struct Element(int Place, JsonNode? Stored, JsonNode Before);
}
