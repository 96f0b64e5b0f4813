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
    public static List<Slot> Along(JsonNode? document, string[] tokens)
    {
        List<Slot> path = [];
        var parent = document;
        foreach (var token in tokens)
        {
            if (In(parent, token) is not { } slot) break;

            path.Add(slot);
            parent = slot.Value;
        }

        return path;
    }

    public static bool TryFind(JsonObject? document, string pointer, out JsonNode? found)
    {
        var tokens = JsonPointer.TokensOf(pointer);
        var path = Along(document, tokens);
        found = null;
        if (document is null || path.Count < tokens.Length || path is [.., { Exists: false }]) return false;

        found = path is [.., var last] ? last.Value : document;
        return true;
    }

    /// <summary>The guard that a pointer leads to what it leads to now.</summary>
    public static EditStep GuardOf(JsonObject? document, string pointer) => TryFind(document, pointer, out var found)
        ? new EditStep(EditKind.Expect, pointer, found?.DeepClone())
        : new EditStep(EditKind.ExpectMissing, pointer, Value: null);

    private static Slot? In(JsonNode? parent, string token)
    {
        if (!ElementMatch.IsToken(token)) return parent is JsonObject ? new Slot(parent, JsonPointer.Unescape(token), Index: 0) : null;

        var index = parent is JsonArray elements ? ElementMatch.Parse(token)?.IndexIn(elements) : null;
        return index >= 0 ? new Slot(parent!, Name: null, index.Value) : null;
    }
}
