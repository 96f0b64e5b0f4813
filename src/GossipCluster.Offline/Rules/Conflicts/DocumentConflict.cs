using System.Text.Json.Nodes;
using GossipCluster.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>A refused step.</summary>
/// <param name="Change">Its change.</param>
/// <param name="Step">The step.</param>
/// <param name="Overwritten">The pointers that later, applied changes of the device have assigned.</param>
/// <param name="Replaced">The document before it, if its steps mean something only there: for a put, or a rewrite by a class.</param>
internal sealed record RefusedWrite(Change Change, Step Step, IReadOnlyList<string> Overwritten, JsonObject? Replaced = null)
{
    /// <summary>True if a repeat of the step would undo a later change.</summary>
    public bool IsOvertaken => Overwritten.Count > 0 && Step.Kind switch
    {
        StepKind.Edit => Step.ParseEdit().Steps.Any(part => part.IsWrite && IsOverwritten(part)),
        _ => Step.Kind == StepKind.Put,
    };

    public bool IsOverwritten(EditStep part) => Overwritten.Any(part.IsWithin);
}

/// <summary>A part of a refused edit that has found no place in the merged document.</summary>
internal sealed record LeftPart(RefusedWrite Write, EditStep Part);

/// <summary>What a handler has made of a conflict: the steps that lead to its result, and the work that this result lacks.</summary>
internal sealed record Resolution(List<Step> Steps, IReadOnlyList<LeftPart> Left);

/// <summary>A document that refused changes no longer fit. <see cref="Conflict{T}"/> explains its versions.</summary>
internal sealed record DocumentConflict(
    string Key, JsonObject Start, JsonObject Mine, JsonObject Present, IReadOnlyList<RefusedWrite> Writes)
{
    /// <summary>Runs all writes that still have a place on the present document.</summary>
    /// <param name="editsBetween">Turns a put into edits, so that it keeps the changes of others. Only the class knows its sums.</param>
    /// <param name="asWritten">Gives a document the form that the class writes, so that a step of the class means the same in all.</param>
    /// <param name="isKnown">False for a pointer that the class does not read, so that the result of a handler would lack it.</param>
    public (JsonObject Merged, List<LeftPart> Left) Merge(
        Func<JsonObject, JsonObject, IEnumerable<Step>> editsBetween, Func<JsonObject, JsonObject> asWritten, Predicate<string> isKnown)
    {
        var hasRewrite = Writes.Any(write => write.Replaced is not null);
        var draft = new DocumentDraft(hasRewrite ? asWritten(Present) : Present.DeepClone().AsObject());
        List<LeftPart> left = [];
        foreach (var write in Writes)
        {
            foreach (var step in StepsOf(write).Where(step => !step.OnlyDefaults))
                left.AddRange(Apply(draft, write with { Step = step }, isKnown).Select(part => new LeftPart(write, part)));
        }

        return (draft.Document!, left);

        IEnumerable<Step> StepsOf(RefusedWrite write)
        {
            if (write.Replaced is not { } before) return [write.Step];

            var after = StartDocuments.Replay(before.DeepClone().AsObject(), [write.Step])!;
            var parts = write.Step.Kind == StepKind.Edit ? write.Step.ParseEdit().Steps : [];
            var unknown = parts.Where(part => part.IsWrite && !isKnown(part.Pointer));
            return [.. editsBetween(asWritten(before), after), Step.Edit(Key, EditStep.JsonOf(unknown))];
        }
    }

    /// <summary>One missing element does not cost the rest of its edit. Returns the parts that do not fit.</summary>
    private List<EditStep> Apply(DocumentDraft draft, RefusedWrite write, Predicate<string> isKnown)
    {
        if (write.Step.Kind != StepKind.Edit)
        {
            if (!write.IsOvertaken) draft.Apply(write.Step, checksGuards: false);
            return [];
        }

        var parts = write.Step.ParseEdit().Steps.Where(part => !part.IsGuard && !write.IsOverwritten(part)).ToList();
        var left = parts.FindAll(part => part.IsWrite && !isKnown(part.Pointer));
        var followed = parts.Except(left).Select(part => (Asked: part, Own: part with { Pointer = OwnPlaceOf(part, draft) })).ToList();
        if (Fits(followed.Select(part => part.Own))) return left;

        foreach (var (asked, own) in followed.OrderBy(part => part.Asked.Kind != EditKind.Default))
        {
            if (!Fits([own]) && asked.IsWrite) left.Add(asked);
        }

        return left;

        bool Fits(IEnumerable<EditStep> edit) => draft.Apply(Step.Edit(Key, EditStep.JsonOf(edit)), checksGuards: false) is null;
    }

    /// <summary>If the device has added an element, and somebody else one with the same id, the device has meant its own.</summary>
    private string OwnPlaceOf(EditStep part, DocumentDraft draft)
    {
        if (!ElementMatch.IsIn(part.Pointer)) return part.Pointer;

        var pointer = string.Empty;
        foreach (var token in JsonPointer.TokensOf(part.Pointer))
        {
            var isOwn = ElementMatch.IsToken(token) && !Slot.TryFind(Start, $"{pointer}/{token}", out _);
            pointer = $"{pointer}/{(isOwn ? NumberOwn(token, pointer) : token)}";
        }

        return pointer;

        string NumberOwn(string token, string array)
        {
            if (ElementMatch.Parse(token) is not { Number: 0 } match || !Slot.TryFind(draft.Document, array, out var found)) return token;

            var twins = (found as JsonArray ?? []).Where(match.Matches).ToList();
            var own = twins.Count > 1 ? twins.FindIndex(twin => draft.Created.Contains(twin)) : -1;
            return own < 0 ? token : new ElementMatch(match.Pattern, own + 1).Token;
        }
    }
}
