using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>Refused changes that one new change replaces.</summary>
/// <param name="stored">The bucket.</param>
/// <param name="changes">The changes, in order.</param>
/// <param name="applied">The applied changes of the device since the first of them, by key.</param>
internal sealed class ConflictGroup(StoredBucket stored, IReadOnlyList<Change> changes, Lazy<ILookup<string, Change>> applied)
{
    public IReadOnlyList<Change> Changes => changes;

    /// <summary>True while a change that would belong to it still waits for its outcome.</summary>
    public bool MayGrow { get; init; }

    /// <summary>The later changes of the same conflict, which would make the new change too large.</summary>
    public IReadOnlyList<Change> Rest { get; init; } = [];

    public bool IsStillFailed => changes.All(change => stored.Outbox.Failed.ContainsKey(change.Id));

    private IEnumerable<Step> Steps => changes.SelectMany(change => change.Steps)
        .Select(step => step.Agreeing is null ? step : Agreements.In(stored.ViewOf(step.Key), step));

    /// <summary>The documents that need a handler; null if one of them cannot be given to any.</summary>
    public List<DocumentConflict>? Conflicts()
    {
        List<DocumentConflict> conflicts = [];
        foreach (var steps in Steps.GroupBy(step => step.Key, StringComparer.Ordinal))
        {
            if (Fit(steps) && !IsOvertaken(steps.Key)) continue;
            if (TakesGoneElement(steps.Key) || MovesOutdatedValue(steps.Key)) return null;
            if (ConflictOf(steps.Key, [.. steps]) is not { } conflict) return null;
            conflicts.Add(conflict);
        }

        return conflicts;
    }

    /// <summary>True if a repeat of the steps would undo a later change of the device.</summary>
    public bool IsOvertaken() => Steps.Select(step => step.Key).Distinct(StringComparer.Ordinal).Any(IsOvertaken);

    /// <summary>The steps that the new change takes over. So the rest of a transaction still takes effect with the result.</summary>
    public IEnumerable<Step> StepsBeside(List<DocumentConflict> conflicts) =>
        Steps.Where(step => step.Kind == StepKind.Number || !conflicts.Exists(conflict => conflict.Key == step.Key));

    public static IEnumerable<string> AssignedBy(Step step) => step.Kind switch
    {
        StepKind.Edit => PartsOf(step).Where(part => part.Kind is EditKind.Set or EditKind.Remove).Select(part => part.Pointer),
        StepKind.Put => [string.Empty],
        _ => [],
    };

    private static IReadOnlyList<EditStep> PartsOf(Step step) => step.Kind == StepKind.Edit ? step.ParseEdit().Steps : [];

    private static bool RemovesElement(EditStep part) =>
        part.Kind == EditKind.Remove && ElementMatch.IsToken(part.Pointer.AsSpan(part.Pointer.LastIndexOf('/') + 1));

    /// <summary>Such an edit also stores what its class has converted on reading, and what is unchanged beside that.</summary>
    private static bool IsRewrite(Step step) =>
        PartsOf(step) is var parts && parts.Any(part => part is { Kind: EditKind.Expect, Pointer: [] }) && parts.Any(part => part.IsWrite);

    private static JsonObject Copy(JsonNode document) => document.DeepClone().AsObject();

    private bool Fit(IGrouping<string, Step> steps)
    {
        var draft = new DocumentDraft(stored.ViewOf(steps.Key));
        var fit = steps.All(step => draft.Apply(step, checksGuards: true) is null);
        draft.Undo();
        return fit;
    }

    /// <summary>The results of handlers have later ids, but stand for earlier changes.</summary>
    private IEnumerable<Change> AppliedAfter(Change change, string key) =>
        applied.Value[key].Where(later => later.Id > change.Id && later.Attempts == 0);

    private List<string> OverwrittenAfter(Change change, string key) =>
        [.. AppliedAfter(change, key).SelectMany(later => later.StepsOn(key)).Where(step => !step.IsRepair).SelectMany(AssignedBy)];

    private bool IsOvertaken(string key) =>
        changes.Any(change => change.StepsOn(key).Any(step => new RefusedWrite(change, step, OverwrittenAfter(change, key)).IsOvertaken));

    /// <summary>Only one device takes an element. The other steps of a change that takes one must not take effect without it.</summary>
    private bool TakesGoneElement(string key)
    {
        var document = stored.ViewOf(key)?.DeepClone().AsObject();
        foreach (var change in changes)
        {
            var parts = change.StepsOn(key).SelectMany(PartsOf).ToList();
            var doesMore = change.Keys().Skip(1).Any() || parts.Exists(part => part.Kind == EditKind.Increment);
            if (doesMore && parts.Exists(part => RemovesElement(part) && !Slot.TryFind(document, part.Pointer, out _))) return true;

            document = StartDocuments.Replay(document, change.StepsOn(key));
        }

        return false;
    }

    /// <summary>A merge would store the copy that the device has made, and so undo what somebody else has done to the value.</summary>
    private bool MovesOutdatedValue(string key)
    {
        var draft = new DocumentDraft(stored.ViewOf(key)?.DeepClone().AsObject());
        foreach (var step in Steps.Where(step => step.Key == key && !step.OnlyDefaults))
        {
            var moved = step.Moved ?? [];
            var guards = PartsOf(step).Where(part => part.Kind == EditKind.Expect && moved.Contains(part.Pointer, StringComparer.Ordinal));
            if (!guards.All(guard => draft.Holds(guard))) return true;

            draft.Apply(step, checksGuards: false);
        }

        return false;
    }

    private IEnumerable<RefusedWrite> WritesOf(Change change, string key) =>
        from entry in change.StepsOn(key).Index()
        where !entry.Item.OnlyDefaults && entry.Item.Kind != StepKind.Number
        let before = entry.Item.Kind == StepKind.Put || IsRewrite(entry.Item)
            ? StartDocuments.Replay(stored.Starts.Of(stored.Outbox.Failed[change.Id], key), change.StepsOn(key).Take(entry.Index))
            : null
        select new RefusedWrite(change, entry.Item, OverwrittenAfter(change, key), before);

    private DocumentConflict? ConflictOf(string key, List<Step> steps)
    {
        var writes = steps.FindAll(step => !step.OnlyDefaults && step.Kind != StepKind.Number);
        if (writes is not [var opening, ..] || writes.Exists(step => step.Class is null)) return null;
        if (stored.ViewOf(key) is not { } present || stored.Confirmed.Find(key) is { IsTooLarge: true }) return null;

        var first = stored.Outbox.Failed[changes.First(change => change.StepsOn(key).Any()).Id];
        var initial = opening.Kind == StepKind.Edit ? opening.ParseEdit().Initial : null;
        var known = first.Starts is null ? StartDocuments.Expected(present, first.StepsOn(key)) : stored.Starts.Of(first, key);
        if ((known ?? initial) is not { } before) return null;

        // Later changes of the device that were applied belong to all versions, or choosing one would undo them.
        var later = AppliedAfter(first, key).ToList();
        var own = later.Concat(changes).OrderBy(change => change.Id);
        var start = StartDocuments.Replay(Copy(before), later.SelectMany(change => change.StepsOn(key)));
        var mine = StartDocuments.Replay(Copy(before), own.SelectMany(change => change.StepsOn(key)));
        if (start is null || mine is null) return null;

        return new DocumentConflict(key, start, mine, Copy(present), [.. changes.SelectMany(change => WritesOf(change, key))]);
    }
}
