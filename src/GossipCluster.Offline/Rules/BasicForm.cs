using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Turns a change into basic steps, with the <see cref="Fallback"/> of each edit.</summary>
/// <remarks>
/// The device runs steps on elements and sums itself, on a document that it has just downloaded, and uploads the results with guards.
/// So they still merge with all that others have done before. The mark counts a change once, in whichever form it arrives first.
/// </remarks>
internal static class BasicForm
{
    private static readonly Refusal Needless = new("needless", "The change only stores defaults.");

    /// <summary>The documents that must be up to date.</summary>
    public static IEnumerable<string> KeysNeededBy(SentChange change) =>
        change.Steps.Where(step => step.Fallback?.NeedsDocument() == true).Select(step => step.Key).Distinct(StringComparer.Ordinal);

    public static SentChange Of(SentChange change, Func<string, JsonObject?> confirmed)
    {
        var drafts = KeysNeededBy(change).ToDictionary(key => key, key => new DocumentDraft(confirmed(key)), StringComparer.Ordinal);
        List<Step> steps = [];
        foreach (var step in change.Steps.Where(step => !step.OnlyDefaults))
        {
            var basic = step with { Json = step.Fallback?.Json ?? step.Json, Fallback = null };
            if (drafts.TryGetValue(step.Key, out var draft))
            {
                var refusal = Complete(ref basic, step, change, draft) ?? draft.Apply(basic, checksGuards: true);
                if (refusal is not null) return change.Refused(refusal);
            }

            steps.Add(basic);
        }

        return steps is [] ? change.Refused(Needless) : change with { Steps = steps };
    }

    /// <summary>The defaults that an increment or append starts from, and that the basic steps lack.</summary>
    public static List<EditStep> MissingStarts(IEnumerable<EditStep> extended, List<EditStep> basic) => [.. extended
        .Where(given => given.IsMemberDefault)
        .Where(given => basic.FindAll(step => step.Pointer == given.Pointer && !step.IsGuard)
            is [{ Kind: EditKind.Increment or EditKind.Append }])];

    /// <summary>Makes a default part of the amount or the elements, so that a rule sees the kind and path that it expects.</summary>
    private static EditStep Including(EditStep start, EditStep write) => start.Value is JsonArray first
        ? write with { Value = new JsonArray([.. first.Concat(write.Value!.AsArray()).Select(element => element?.DeepClone())]) }
        : write with { By = write.By + start.Value!.GetValue<long>() };

    /// <summary>Tries a step on the draft, and adds its results to the basic one.</summary>
    private static Refusal? Complete(ref Step basic, Step step, SentChange change, DocumentDraft draft)
    {
        if (step.Fallback is not { } fallback) return null;

        List<EditStep> steps = [.. basic.ParseEdit().Steps, .. fallback.Guarded.Select(place => Slot.GuardOf(draft.Document, place))];
        foreach (var start in MissingStarts(step.ParseEdit().Steps, steps))
        {
            var index = steps.FindIndex(write => write.IsWrite && write.Pointer == start.Pointer);
            if (!Slot.TryFind(draft.Document, start.Pointer, out _)) steps[index] = Including(start, steps[index]);
        }

        var trial = new DocumentDraft(draft.Document);
        var previous = change.Steps.TakeWhile(earlier => !ReferenceEquals(earlier, step)).LastOrDefault();
        if (previous is { OnlyDefaults: true } && previous.Key == step.Key) trial.Apply(previous, checksGuards: false);

        var refusal = trial.Apply(step, checksGuards: true);
        foreach (var pointer in fallback.Rewritten)
        {
            if (Slot.TryFind(trial.Document, pointer, out var result)) steps.Add(new EditStep(EditKind.Set, pointer, result?.DeepClone()));
        }

        trial.Undo();
        basic = basic with { Json = Step.Edit(step.Key, EditStep.JsonOf(steps)).Json };
        return refusal;
    }
}
