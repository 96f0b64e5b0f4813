using System.Text.Json.Nodes;
using GossipCluster.Client.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>A document that refused changes no longer fit. <see cref="Conflict{T}"/> explains its versions.</summary>
internal sealed record DocumentConflict(string Key, string Class, JsonObject Start, JsonObject Mine, JsonObject Present, JsonObject Merged);

/// <summary>Refused changes that one new change replaces.</summary>
/// <param name="stored">The bucket.</param>
/// <param name="changes">The changes, in order.</param>
/// <param name="applied">The applied changes of the device since the first of them, by key.</param>
internal sealed class ConflictGroup(StoredBucket stored, IReadOnlyList<Change> changes, Lazy<ILookup<string, Change>> applied)
{
    public IReadOnlyList<Change> Changes => changes;

    /// <summary>True while a change that would belong to it still waits for its outcome.</summary>
    public bool MayGrow { get; init; }

    public bool IsStillFailed => changes.All(change => stored.Outbox.Failed.ContainsKey(change.Id));

    private IEnumerable<Step> Steps => changes.SelectMany(change => change.Steps);

    /// <summary>The documents that need a handler; null if one of them cannot be given to any.</summary>
    public List<DocumentConflict>? Conflicts()
    {
        List<DocumentConflict> conflicts = [];
        foreach (var steps in Steps.GroupBy(step => step.Key, StringComparer.Ordinal).Where(steps => !Fit(steps)))
        {
            if (ConflictOf(steps.Key, [.. steps]) is not { } conflict) return null;
            conflicts.Add(conflict);
        }

        return conflicts;
    }

    /// <summary>The steps that the new change takes over. So the rest of a transaction still takes effect with the result.</summary>
    public IEnumerable<Step> StepsBeside(List<DocumentConflict> conflicts) =>
        Steps.Where(step => step.Kind == StepKind.Number || !conflicts.Exists(conflict => conflict.Key == step.Key));

    /// <summary>Runs all writes that still have a place. One missing element does not cost the rest of its edit.</summary>
    private static JsonObject Merge(JsonObject document, IEnumerable<Step> steps)
    {
        var draft = new DocumentDraft(document);
        foreach (var step in steps)
        {
            if (draft.Apply(step, checksGuards: false) is null || step.Kind != StepKind.Edit) continue;

            var parts = new ParsedEdit(step).Steps.Where(part => !part.IsGuard).OrderBy(part => part.Kind != EditKind.Default);
            foreach (var part in parts) draft.Apply(Step.Edit(step.Key, EditStep.JsonOf([part])), checksGuards: false);
        }

        return draft.Document!;
    }

    private static JsonObject Copy(JsonNode document) => document.DeepClone().AsObject();

    private bool Fit(IGrouping<string, Step> steps)
    {
        var draft = new DocumentDraft(stored.ViewOf(steps.Key));
        var fit = steps.All(step => draft.Apply(step, checksGuards: true) is null);
        draft.Undo();
        return fit;
    }

    private DocumentConflict? ConflictOf(string key, List<Step> steps)
    {
        var writes = steps.FindAll(step => !step.OnlyDefaults && step.Kind != StepKind.Number);
        if (writes is not [{ Class: { } name } opening, ..] || writes.Exists(step => step.Class != name)) return null;
        if (stored.ViewOf(key) is not { } present || stored.Confirmed.Find(key) is { IsTooLarge: true }) return null;

        var first = stored.Outbox.Failed[changes.First(change => change.StepsOn(key).Any()).Id];
        var initial = opening.Kind == StepKind.Edit ? new ParsedEdit(opening).Initial : null;
        if ((stored.Starts.Of(first, key) ?? initial) is not { } before) return null;

        // Later changes of the device that were applied belong to all versions, or choosing one would undo them.
        var later = applied.Value[key].Where(change => change.Id > first.Id).ToList();
        var own = later.Concat(changes).OrderBy(change => change.Id);
        var start = StartDocuments.Replay(Copy(before), later.SelectMany(change => change.StepsOn(key)));
        var mine = StartDocuments.Replay(Copy(before), own.SelectMany(change => change.StepsOn(key)));
        if (start is null || mine is null) return null;

        return new DocumentConflict(key, name, start, mine, Copy(present), Merge(Copy(present), writes));
    }
}
