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

    private static readonly JsonDocumentOptions Strict = new() { MaxDepth = DepthMax, AllowDuplicateProperties = false };
    private static readonly SyncError TooDeep = new("too-deep", "A document can have at most 32 levels of objects and arrays.");
    private static readonly SyncError TooLarge = new("operation-too-large", "The change has more than 100,000 steps.");
    private static readonly SyncError Malformed =
        new("bad-operation", "In the change, a member is missing, unknown, repeated or of the wrong form.");

    /// <summary>Returns null, or why the change is refused.</summary>
    public SyncError? Read(ReadOnlySpan<byte> operations)
    {
        try
        {
            if (IsTooDeep(operations)) return TooDeep;

            RequireWholeCharacters(operations);
            foreach (var operation in JsonElement.Parse(operations, Strict).EnumerateArray()) ReadOperation(operation);
            return steps.Count > StepsMax ? TooLarge : null;
        }
        catch (Exception bad) when (bad is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return Malformed;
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

    private static void Require(bool condition)
    {
        if (!condition) throw new JsonException();
    }

    private static string TextOf(JsonElement json) => json.GetString() ?? throw new JsonException();

    private static JsonElement AmountOf(JsonElement increment)
    {
        if (increment.ValueKind != JsonValueKind.Object) return increment;

        Require(increment.EnumerateObject().All(member => member.Name is "by" or "at_least"));
        return increment.GetProperty("by");
    }

    private void ReadOperation(JsonElement operation)
    {
        Require(operation.EnumerateObject().All(member => member.Name is "key" or "op" or "delete" or "if_match" or "if_none_match"));
        var key = TextOf(operation.GetProperty("key"));
        var deletes = operation.TryGetProperty("delete", out var delete) && delete.GetBoolean();
        var edits = operation.TryGetProperty("op", out var edit) && edit.ValueKind != JsonValueKind.Null;
        Require(deletes != edits);
        if (deletes)
        {
            Add(key, OfflineStepKind.Delete, string.Empty, default);
            return;
        }

        var onlyCreates = operation.TryGetProperty("if_none_match", out var tag) && tag.GetString() == "*";
        foreach (var part in edit.EnumerateObject()) ReadPart(key, part, onlyCreates ? OfflineStepKind.Create : OfflineStepKind.Replace);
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
                foreach (var path in part.Value.EnumerateArray()) Add(key, OfflineStepKind.Remove, TextOf(path), default);
                break;
            case "increment":
                foreach (var (path, value) in Members()) Add(key, OfflineStepKind.Increment, path, AmountOf(value));
                break;
            case "append":
                foreach (var (path, value) in Members()) Add(key, OfflineStepKind.Append, path, value);
                break;
            default:
                Require(part.Name is "expect" or "expect_missing");
                break;
        }

        IEnumerable<(string, JsonElement)> Members() => part.Value.EnumerateObject().Select(member => (member.Name, member.Value));
    }

    private void Add(string key, OfflineStepKind kind, string path, JsonElement value)
    {
        Require(kind switch
        {
            OfflineStepKind.Delete => true,
            OfflineStepKind.Create or OfflineStepKind.Replace or OfflineStepKind.Patch => value.ValueKind == JsonValueKind.Object,
            OfflineStepKind.Increment => path.StartsWith('/') && value.TryGetInt64(out _),
            OfflineStepKind.Append => path.StartsWith('/') && value.ValueKind == JsonValueKind.Array,
            _ => path.StartsWith('/'),
        });
        if (steps.Count <= StepsMax) steps.Add(new OfflineStep { Key = key, Kind = kind, Path = path, Value = value });
    }
}
