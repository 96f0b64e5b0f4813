using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Offline.Tests.EditPairs;

/// <summary>Says how a pair of edits may end. It runs their callbacks on plain objects, and uses no code of the client.</summary>
internal sealed class Oracle(EditPair pair)
{
    private const string Computed = "total";
    private const string Unknown = "ofNewerClass";
    private const int FirstNewId = 10;

    public JsonObject Start()
    {
        var start = After();
        if (pair.Missing is { } missing) start.Remove(missing);
        return start;
    }

    public void RequireAnnThenBob(JsonObject stored) => RequireOneOf(stored, After(pair.Ann, pair.Bob));

    public void RequireSerial(JsonObject stored) => RequireOneOf(stored, After(pair.Ann, pair.Bob), After(pair.Bob, pair.Ann));

    /// <summary>An edit is refused as a whole, and only for a reason.</summary>
    public void RequireBobRefused(JsonObject stored, string message)
    {
        var hasReason = pair.OfAnn.Any(ann => pair.OfBob.Any(bob => ann.Competes(bob) || (bob.UsesIndex && ann.Member == bob.Member)));
        Assert.True(hasReason, $"Refused without a competing change: {message}");
        RequireOneOf(stored, After(pair.Ann));
    }

    /// <summary>Each member has both changes, in either order. Only if they compete may it have just one of them.</summary>
    public void RequireMerged(JsonObject stored, bool isSplit = false)
    {
        JsonObject[] both = [After(pair.Ann, pair.Bob), After(pair.Bob, pair.Ann)];
        foreach (var member in MembersOf(stored).Where(member => member != Computed))
        {
            var ann = Array.Find(pair.OfAnn, change => change.Member == member);
            var bob = Array.Find(pair.OfBob, change => change.Member == member);
            var allowed = bob is not null && ann?.Competes(bob) == true ? [.. both, After(pair.Ann), After(pair.Bob)] : both;
            if (isSplit && member == pair.Missing) allowed = [.. allowed, .. allowed.Select(one => WithDefaultEntries(member, one))];

            // A sort says nothing about the place of an element that it has not seen there.
            var ignoresOrder = ann is { Positions: true } && bob is { Positions: true } && (ann.Sorts || bob.Sorts);
            if (!Array.Exists(allowed, one => AreEqual(member, stored, one, ignoresOrder))) Fail(member, stored, both[0]);
        }
    }

    private static bool AreEqual(string member, JsonObject left, JsonObject right, bool ignoresOrder = false)
    {
        var isSet = member.EndsWith("Set", StringComparison.Ordinal);
        if (!(isSet || ignoresOrder) || left[member] is not JsonArray some || right[member] is not JsonArray others)
            return JsonNode.DeepEquals(left[member], right[member]);

        // A set reads an element that is stored twice as one.
        return (isSet || some.Count == others.Count) && HasAll(some, others) && HasAll(others, some);

        static bool HasAll(JsonArray array, JsonArray wanted) => wanted.All(one => array.Any(other => JsonNode.DeepEquals(one, other)));
    }

    private static void Fail(string member, JsonObject stored, JsonObject example) =>
        Assert.Fail($"'{member}' is {stored[member]?.ToJsonString()}\n  but could be {example[member]?.ToJsonString()}");

    private void RequireOneOf(JsonObject stored, params JsonObject[] allowed)
    {
        var members = MembersOf(stored);
        if (Array.Exists(allowed, one => members.TrueForAll(member => AreEqual(member, stored, one)))) return;
        Fail(members.First(member => !AreEqual(member, stored, allowed[0])), stored, allowed[0]);
    }

    /// <summary>Each side stores the default of a missing dictionary, and a remove takes only the entry that it has seen.</summary>
    private JsonObject WithDefaultEntries(string member, JsonObject document)
    {
        var copy = document.DeepClone().AsObject();
        if (copy[member] is not JsonObject entries || After()[member] is not JsonObject defaults) return copy;

        foreach (var (key, value) in defaults) entries.TryAdd(key, value?.DeepClone());
        return copy;
    }

    private List<string> MembersOf(JsonObject stored) =>
        [.. stored.Concat(After()).Select(member => member.Key).Distinct(StringComparer.Ordinal)];

    /// <summary>The document, and each element with an id that was stored at the start, has a member that the class lacks.</summary>
    private JsonObject After(params Func<object, object>[] edits)
    {
        var value = edits.Aggregate(pair.Subject.Create(), (edited, edit) => edit(edited));
        var document = JsonNode.Parse(JsonSerializer.Serialize(value, pair.Subject.Class, JsonSerializerOptions.Web))!.AsObject();
        var arrays = document.Where(member => member.Key != pair.Missing).Select(member => member.Value).OfType<JsonArray>();
        foreach (var element in arrays.SelectMany(array => array).OfType<JsonObject>())
        {
            if ((int?)element["id"] is < FirstNewId and var id) element[Unknown] = id;
        }

        document[Unknown] = true;
        return document;
    }
}
