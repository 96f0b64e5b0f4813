using System.Text.Json;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Edits;
using static GossipCluster.Extensions.Devices.StepChecks;

namespace GossipCluster.Extensions.Devices;

/// <summary>Lists what the operations of one change write, for the application's rules.</summary>
/// <remarks>It refuses everything that it does not know, so that no node, however new, does more than the rules have seen.</remarks>
internal sealed class StepReader(List<OfflineStep> steps, bool isExtended)
{
    // A mark keeps 256 bytes of a message.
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

    private static string TextOf(JsonElement json, string name)
    {
        Require(json.ValueKind == JsonValueKind.String, name, "must be a string");
        return json.GetString()!;
    }

    private static JsonElement.ArrayEnumerator ElementsOf(JsonElement json, string name)
    {
        Require(json.ValueKind == JsonValueKind.Array, name, "must be an array");
        return json.EnumerateArray();
    }

    private static JsonElement.ObjectEnumerator MembersOf(JsonElement json, string name, string complaint)
    {
        Require(json.ValueKind == JsonValueKind.Object, name, complaint);
        return json.EnumerateObject();
    }

    private void ReadOperation(JsonElement operation)
    {
        foreach (var member in MembersOf(operation, "operations", "must list objects"))
        {
            var isKnown = member.Name is "key" or "op" or "number" or "delete" or "if_match" or "if_none_match";
            Require(isKnown, member.Name, "is not allowed. An operation can have key, op, number, delete, if_match and if_none_match");
        }

        Require(operation.TryGetProperty("key", out var name), "key", "is missing in an operation");
        var key = TextOf(name, "key");
        var hasDelete = operation.TryGetProperty("delete", out var delete);
        Require(!hasDelete || delete.ValueKind is JsonValueKind.True or JsonValueKind.False, "delete", "must be true or false");

        var deletes = delete.ValueKind == JsonValueKind.True;
        var edits = operation.TryGetProperty("op", out var edit) && edit.ValueKind != JsonValueKind.Null;
        if (operation.TryGetProperty("number", out var number))
        {
            Require(!deletes && !edits, key, "needs an operation of its own for a number");
            ReadNumber(key, number);
            return;
        }

        Require(deletes != edits, key, "needs either op or \"delete\":true");
        if (deletes)
        {
            if (steps.Count <= StepsMax) steps.Add(new OfflineStep { Key = key, Kind = OfflineStepKind.Delete, Path = string.Empty });
            return;
        }

        var hasTag = operation.TryGetProperty("if_none_match", out var tag) && tag.ValueKind != JsonValueKind.Null;
        var onlyCreates = hasTag && TextOf(tag, "if_none_match") == "*";
        Require(edit.ValueKind == JsonValueKind.Object, "op", "must be an object");
        new EditSteps(key, onlyCreates ? OfflineStepKind.Create : OfflineStepKind.Replace, steps) { IsExtended = isExtended }.Read(edit);
    }

    private void ReadNumber(string key, JsonElement number)
    {
        const string Form = "must be an object with counter and into";
        Require(isExtended, "number", "needs \"extended\":true");
        Require(MembersOf(number, "number", Form).Count() == 2, "number", Form);
        Require(number.TryGetProperty("counter", out var counter), "number", Form);
        Require(number.TryGetProperty("into", out var into), "number", Form);

        var path = TextOf(into, "into");
        Require(path.StartsWith('/') && !ElementMatch.IsIn(path), "into", "must be a JSON pointer to a member outside arrays");
        if (steps.Count > StepsMax) return;

        steps.Add(new OfflineStep { Key = key, Kind = OfflineStepKind.Number, Path = path });
        steps.Add(new OfflineStep { Key = TextOf(counter, "counter"), Kind = OfflineStepKind.Number, Path = "/last" });
    }
}
