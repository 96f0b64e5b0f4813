using System.Text.Json.Nodes;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Edits;

namespace GossipCluster.Extensions.Devices;

/// <summary>What a refused change does to one document.</summary>
/// <param name="Key">The document.</param>
/// <param name="Operations">The operations on it, in order.</param>
/// <param name="Start">The document on the device before them.</param>
/// <param name="Present">The document in the bucket.</param>
internal sealed record ReportedDocument(string Key, IReadOnlyList<JsonObject> Operations, JsonObject? Start, JsonObject? Present)
{
    /// <summary>The document that the edits were made on, also if they may create it.</summary>
    public JsonObject? Base => Start ?? Edits.Select(edit => edit.Initial).OfType<JsonObject>().FirstOrDefault();

    public JsonObject? Mine => Operations.Aggregate(Start, After);

    /// <summary>True if the change may build on something that the device had stored, and in whose place is somebody else's.</summary>
    public bool HasOtherGround => Edits.SelectMany(edit => edit.Steps).Where(step => step.IsWrite).Any(IsInOtherObject);

    private IEnumerable<ParsedEdit> Edits => Operations.Select(EditOf).OfType<JsonObject>().Select(edit => new ParsedEdit(edit));

    public static JsonObject OperationOf(string key, JsonObject edit) => new() { ["key"] = key, ["op"] = edit };

    /// <summary>A delete does not depend on what the document was before.</summary>
    public IEnumerable<VersionRange> RangesOfRepeat(IReadOnlyList<Migration> migrations) =>
        Operations[0].ContainsKey("delete") ? [] : RangesOfBase(migrations);

    public IEnumerable<VersionRange> RangesOfBase(IReadOnlyList<Migration> migrations) =>
        Base is { } document ? VersionRange.Around(Key, member => Migration.VersionOf(document, member), migrations) : [];

    public IEnumerable<JsonObject> Numbers() => Operations.Where(IsNumber);

    /// <summary>Runs the change on the present document, and lets its assignments win. Null if anything else stands in its way.</summary>
    /// <param name="editBetween">Turns a put into an edit, so that it keeps the changes of others. Only the class knows its sums.</param>
    public (JsonObject Document, List<JsonObject> Edits)? Merge(Func<JsonObject, JsonObject, JsonObject> editBetween)
    {
        var draft = new EditedDocument(Present!.DeepClone().AsObject());
        List<JsonObject> edits = [];
        var before = Start;
        foreach (var (place, operation) in Operations.Index().Where(one => !IsNumber(one.Item)))
        {
            var edit = PutOf(operation) is { } put && before is not null ? editBetween(before, put) : EditOf(operation);
            if (edit is null) return null;

            var isBeforePut = Operations.Skip(place + 1).Take(1).Any(next => PutOf(next) is not null);
            edit = WithoutValueGuards(edit, isBeforePut);
            if (draft.Edit(new ParsedEdit(edit), checksGuards: true) is not null) return null;

            if (edit.Count > 0) edits.Add(OperationOf(Key, edit));
            before = After(before, operation);
        }

        return (draft.Document!, edits);
    }

    private static bool IsNumber(JsonObject operation) => operation.ContainsKey("number");

    private static JsonObject? PutOf(JsonObject operation) => operation["op"]?["put"] as JsonObject;

    private static JsonObject? EditOf(JsonObject operation) => PutOf(operation) is null ? operation["op"] as JsonObject : null;

    private static JsonObject? After(JsonObject? document, JsonObject operation)
    {
        if (IsNumber(operation)) return document;
        if (EditOf(operation) is not { } edit) return PutOf(operation);

        var draft = new EditedDocument(document?.DeepClone().AsObject());
        draft.Edit(new ParsedEdit(edit), checksGuards: false);
        return draft.Document;
    }

    /// <summary>A guard of a value that the edit takes away stays, because the change may store a copy of it elsewhere.</summary>
    private static JsonObject WithoutValueGuards(JsonObject edit, bool isBeforePut)
    {
        var steps = new ParsedEdit(edit).Steps;
        var assigned = steps.Where(step => step is { Kind: EditKind.Set, Pointer: not [] })
            .ToLookup(step => step.Pointer, StringComparer.Ordinal);
        return EditStep.JsonOf(steps.Where(step => step.Kind is not (EditKind.Expect or EditKind.ExpectMissing) || !IsOverruled(step)));

        bool IsOverruled(EditStep guard) => guard.Pointer is []
            ? isBeforePut
            : assigned[guard.Pointer].Any(set => set.Value is not null || guard.Value is not (JsonObject or JsonArray));
    }

    private bool IsInOtherObject(EditStep write)
    {
        var slash = write.Pointer.LastIndexOf('/');
        var isElement = ElementMatch.IsToken(write.Pointer.AsSpan(slash + 1));
        var owner = isElement ? write.Pointer : write.Pointer[..Math.Max(slash, 0)];
        return owner.Length > 0 && Slot.TryFind(Start, owner, out var seen)
            && !(Slot.TryFind(Present, owner, out var found) && JsonNode.DeepEquals(seen, found));
    }
}
