using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>A refused step.</summary>
/// <param name="Step">The step.</param>
/// <param name="Overwritten">The pointers that later, applied changes of the device have assigned.</param>
/// <param name="Replaced">For a put, the document that the device had before it.</param>
internal sealed record RefusedWrite(Step Step, IReadOnlyList<string> Overwritten, JsonObject? Replaced = null)
{
    /// <summary>True if a repeat of the step would undo a later change.</summary>
    public bool IsOvertaken => Overwritten.Count > 0 && Step.Kind switch
    {
        StepKind.Edit => Step.ParseEdit().Steps.Any(part => part.IsWrite && IsOverwritten(part)),
        _ => Step.Kind == StepKind.Put,
    };

    public bool IsOverwritten(EditStep part) => Overwritten.Any(part.IsWithin);
}

/// <summary>A document that refused changes no longer fit. <see cref="Conflict{T}"/> explains its versions.</summary>
internal sealed record DocumentConflict(
    string Key, string Class, JsonObject Start, JsonObject Mine, JsonObject Present, IReadOnlyList<RefusedWrite> Writes)
{
    /// <summary>Runs all writes that still have a place on the present document.</summary>
    /// <param name="editsBetween">Turns a put into edits, so that it keeps the changes of others. Only the class knows its sums.</param>
    public JsonObject Merge(Func<JsonObject, JsonObject, IEnumerable<Step>> editsBetween)
    {
        var draft = new DocumentDraft(Present.DeepClone().AsObject());
        foreach (var write in Writes)
        {
            var steps = write.Replaced is { } before ? editsBetween(before, write.Step.Parse()) : [write.Step];
            foreach (var step in steps.Where(step => !step.OnlyDefaults)) Apply(draft, write with { Step = step });
        }

        return draft.Document!;
    }

    /// <summary>One missing element does not cost the rest of its edit.</summary>
    private void Apply(DocumentDraft draft, RefusedWrite write)
    {
        if (!write.IsOvertaken && draft.Apply(write.Step, checksGuards: false) is null) return;
        if (write.Step.Kind != StepKind.Edit) return;

        var parts = write.Step.ParseEdit().Steps.Where(part => !part.IsGuard && !write.IsOverwritten(part));
        foreach (var part in parts.OrderBy(part => part.Kind != EditKind.Default))
            draft.Apply(Step.Edit(Key, EditStep.JsonOf([part])), checksGuards: false);
    }
}
