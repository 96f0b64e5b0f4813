using GossipCluster.Json;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Adds up edits of one document. A summary is only shown: the edits themselves are uploaded.</summary>
internal static class StepSummary
{
    /// <summary>One edit with the effect of all steps, apart from their guards; null if their order matters too much.</summary>
    public static Step? Of(IReadOnlyList<Step> steps)
    {
        if (steps.Count < 2 || steps.Any(step => step.Kind != StepKind.Edit || step.IsRepair)) return null;

        var edits = steps.Select(step => step.ParseEdit()).ToList();
        if (edits.SelectMany(edit => edit.Steps).Any(DependsOnOrder)) return null;
        if (edits[0].Initial is null && edits.Exists(edit => edit.Initial is not null)) return null;

        var summary = new DocumentSteps();
        if (edits[0].Initial is { } initial) summary.Default(string.Empty, initial);
        foreach (var sets in ByPointer(edits, EditKind.Set)) summary.Set(sets.Key, sets.Last().Value);
        foreach (var append in edits.SelectMany(edit => edit.Part(EditKind.Append)))
        {
            foreach (var element in append.Value!.AsArray()) summary.Append(append.Pointer, element);
        }

        foreach (var increments in ByPointer(edits, EditKind.Increment))
        {
            var sum = increments.Aggregate(ExactNumber.Of(0), (total, increment) => total + ExactNumber.Of(increment.By));
            if (!sum.TryAsAmount(out var amount)) return null;
            summary.Increment(increments.Key, amount, atLeast: null);
        }

        var whole = Step.Edit(steps[0].Key, summary.Json);
        return whole.ParseEdit().FindOverlap() is null ? whole : null;
    }

    private static bool DependsOnOrder(EditStep step) =>
        step.Kind is EditKind.Remove or EditKind.Arrange || step.IsMemberDefault || (step.IsWrite && ElementMatch.IsIn(step.Pointer));

    private static ILookup<string, EditStep> ByPointer(List<ParsedEdit> edits, EditKind kind) =>
        edits.SelectMany(edit => edit.Part(kind)).ToLookup(write => write.Pointer, StringComparer.Ordinal);
}
