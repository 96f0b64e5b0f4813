using System.Text.Json.Nodes;

namespace GossipCluster.Json.Edits;

/// <summary>Where a pointer leads: to a member of an object, which may be missing, or to an existing element of an array.</summary>
internal readonly record struct Slot(JsonNode Parent, string? Name, int Index)
{
    public bool IsElement => Name is null;

    public bool Exists => Name is null || Parent.AsObject().ContainsKey(Name);

    public JsonNode? Value
    {
        get => Name is null ? Parent[Index] : Parent[Name];
        set
        {
            if (Name is null) Parent[Index] = value;
            else Parent[Name] = value;
        }
    }

    /// <summary>One slot for each token. The list ends early where the document has nothing to go on with.</summary>
    public static List<Slot> Along(JsonNode? document, string[] tokens, ElementIndex? index = null)
    {
        List<Slot> path = [];
        var parent = document;
        foreach (var token in tokens)
        {
            if (In(parent, token, index) is not { } slot) break;

            path.Add(slot);
            parent = slot.Value;
        }

        return path;
    }

    public static bool TryFind(JsonObject? document, string pointer, out JsonNode? found, ElementIndex? index = null)
    {
        var tokens = JsonPointer.TokensOf(pointer);
        var path = Along(document, tokens, index);
        found = null;
        if (document is null || path.Count < tokens.Length || path is [.., { Exists: false }]) return false;

        found = path is [.., var last] ? last.Value : document;
        return true;
    }

    /// <summary>The guard that a pointer leads to what it leads to now.</summary>
    public static EditStep GuardOf(JsonObject? document, string pointer, ElementIndex? index = null) =>
        TryFind(document, pointer, out var found, index)
            ? new EditStep(EditKind.Expect, pointer, found?.DeepClone())
            : new EditStep(EditKind.ExpectMissing, pointer, Value: null);

    private static Slot? In(JsonNode? parent, string token, ElementIndex? index)
    {
        if (!ElementMatch.IsToken(token)) return parent is JsonObject ? new Slot(parent, JsonPointer.Unescape(token), Index: 0) : null;

        if (parent is not JsonArray elements || ElementMatch.Parse(token) is not { } match) return null;

        var place = (index?.IndexesOf(match, elements) ?? match.IndexesIn(elements)).FirstOrDefault(-1);
        return place >= 0 ? new Slot(elements, Name: null, place) : null;
    }
}
