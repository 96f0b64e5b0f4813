using System.Text.Json;
using GossipCluster.Client.Devices;

namespace GossipCluster.Extensions.Devices;

/// <summary>Lists what the operations of one change write, for the application's rules.</summary>
/// <remarks>It refuses everything that it does not know, so that no node, however new, does more than the rules have seen.</remarks>
internal sealed class StepReader(List<OfflineStep> steps)
{
    // A document has 32 levels. Around it are the list of operations, an operation, its edit, and a part of that.
    private const int DepthMax = 32 + 4;

    // A short step takes many times its size in memory. A node takes no more in one change either.
    private const int StepsMax = 100_000;

    // A mark keeps 256 bytes of a message, and the reason follows the name.
    private const int ShownNameLengthMax = 60;
    private const int MessageLengthMax = 256;

    private static readonly JsonDocumentOptions Strict = new() { MaxDepth = DepthMax, AllowDuplicateProperties = false };
    private static readonly SyncError TooDeep = new("too-deep", "A document can have at most 32 levels of objects and arrays.");
    private static readonly SyncError TooLarge = new("operation-too-large", "The change has more than 100,000 steps.");

    /// <summary>Returns null, or why the change is refused.</summary>
    public SyncError? Read(ReadOnlySpan<byte> operations)
    {
        try
        {
            if (IsTooDeep(operations)) return TooDeep;

            RequireWholeCharacters(operations);
            foreach (var operation in ElementsOf(JsonElement.Parse(operations, Strict), "operations")) ReadOperation(operation);
            return steps.Count > StepsMax ? TooLarge : null;
        }
        catch (Exception bad) when (bad is JsonException or InvalidOperationException)
        {
            return new SyncError("bad-operation", bad.Message[..Math.Min(bad.Message.Length, MessageLengthMax)]);
        }
    }

    private static bool IsTooDeep(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        while (reader.Read())
        {
            if (reader is { CurrentDepth: DepthMax, TokenType: JsonTokenType.StartObject or JsonTokenType.StartArray }) return true;
        }

        return false;
    }

    /// <summary>Half of a surrogate pair would throw in the application's rule, at each attempt.</summary>
    private static void RequireWholeCharacters(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        while (reader.Read())
        {
            if (reader.ValueIsEscaped) _ = reader.GetString();
        }
    }

    private static void Require(bool condition, string name, string complaint)
    {
        if (condition) return;

        var shown = name.Length > ShownNameLengthMax ? $"{name[..ShownNameLengthMax]}…" : name;
        throw new JsonException($"'{shown}' {complaint}.");
    }

    private static string TextOf(JsonElement json, string name, string complaint = "must be a string")
    {
        Require(json.ValueKind == JsonValueKind.String, name, complaint);
        return json.GetString()!;
    }

    private static JsonElement.ArrayEnumerator ElementsOf(JsonElement json, string name)
    {
        Require(json.ValueKind == JsonValueKind.Array, name, "must be an array");
        return json.EnumerateArray();
    }

    private static JsonElement.ObjectEnumerator MembersOf(JsonElement json, string name, string complaint = "must be an object")
    {
        Require(json.ValueKind == JsonValueKind.Object, name, complaint);
        return json.EnumerateObject();
    }

    private static JsonElement AmountOf(JsonElement increment)
    {
        if (increment.ValueKind != JsonValueKind.Object) return increment;

        foreach (var member in increment.EnumerateObject())
            Require(member.Name is "by" or "at_least", member.Name, "is unknown. An increment can have by and at_least");
        Require(increment.TryGetProperty("by", out var amount), "by", "is missing in an increment");
        return amount;
    }

    private void ReadOperation(JsonElement operation)
    {
        foreach (var member in MembersOf(operation, "operations", "must list objects"))
        {
            var isKnown = member.Name is "key" or "op" or "delete" or "if_match" or "if_none_match";
            Require(isKnown, member.Name, "is not allowed. An operation can have key, op, delete, if_match and if_none_match");
        }

        Require(operation.TryGetProperty("key", out var name), "key", "is missing in an operation");
        var key = TextOf(name, "key");
        var hasDelete = operation.TryGetProperty("delete", out var delete);
        Require(!hasDelete || delete.ValueKind is JsonValueKind.True or JsonValueKind.False, "delete", "must be true or false");

        var deletes = delete.ValueKind == JsonValueKind.True;
        var edits = operation.TryGetProperty("op", out var edit) && edit.ValueKind != JsonValueKind.Null;
        Require(deletes != edits, key, "needs either op or \"delete\":true");
        if (deletes)
        {
            Add(key, OfflineStepKind.Delete, string.Empty, default);
            return;
        }

        var hasTag = operation.TryGetProperty("if_none_match", out var tag) && tag.ValueKind != JsonValueKind.Null;
        var onlyCreates = hasTag && TextOf(tag, "if_none_match") == "*";
        foreach (var part in MembersOf(edit, "op")) ReadPart(key, part, onlyCreates ? OfflineStepKind.Create : OfflineStepKind.Replace);
    }

    private void ReadPart(string key, JsonProperty part, OfflineStepKind put)
    {
        switch (part.Name)
        {
            case "put":
                Add(key, put, string.Empty, part.Value);
                break;
            case "patch":
                Add(key, OfflineStepKind.Patch, string.Empty, part.Value);
                break;
            case "set":
                foreach (var (path, value) in Members()) Add(key, path is [] ? put : OfflineStepKind.Set, path, value);
                break;
            case "default":
                foreach (var (path, value) in Members())
                    Add(key, path is [] ? OfflineStepKind.Create : OfflineStepKind.Default, path, value);
                break;
            case "remove":
                foreach (var path in ElementsOf(part.Value, part.Name))
                    Add(key, OfflineStepKind.Remove, TextOf(path, part.Name, "must list strings"), default);
                break;
            case "increment":
                foreach (var (path, value) in Members()) Add(key, OfflineStepKind.Increment, path, AmountOf(value));
                break;
            case "append":
                foreach (var (path, value) in Members()) Add(key, OfflineStepKind.Append, path, value);
                break;
            default:
                Require(
                    part.Name is "expect" or "expect_missing", part.Name,
                    "is unknown. An op can have put, patch, set, default, remove, increment, append, expect and expect_missing");
                break;
        }

        IEnumerable<(string, JsonElement)> Members() => MembersOf(part.Value, part.Name).Select(member => (member.Name, member.Value));
    }

    private void Add(string key, OfflineStepKind kind, string path, JsonElement value)
    {
        if (kind is OfflineStepKind.Create or OfflineStepKind.Replace or OfflineStepKind.Patch)
            Require(value.ValueKind == JsonValueKind.Object, key, "needs an object as its document or patch");
        else if (kind != OfflineStepKind.Delete)
            Require(path.StartsWith('/'), path, "must start with a slash, because it is a JSON pointer");

        if (kind == OfflineStepKind.Increment)
            Require(value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out _), path, "needs a 64-bit integer as its increment");
        if (kind == OfflineStepKind.Append)
            Require(value.ValueKind == JsonValueKind.Array, path, "needs an array of the elements to append");

        if (steps.Count <= StepsMax) steps.Add(new OfflineStep { Key = key, Kind = kind, Path = path, Value = value });
    }
}
