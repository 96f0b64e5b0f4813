using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>Adds up edits of one document. A summary is only shown: the edits themselves are uploaded.</summary>
internal static class StepSummary
{
    /// <summary>One edit with the effect of all steps, apart from their guards; null if their order matters too much.</summary>
    public static Step? Of(IReadOnlyList<Step> steps)
    {
        if (steps.Any(step => step.Kind != StepKind.Edit)) return null;

        var edits = steps.Select(step => step.Parse()).ToList();
        if (edits.Exists(edit => edit.ContainsKey("remove") || edit.Part("default").Any(given => given.Pointer.Length > 0))) return null;
        if (!edits[0].MayCreate() && edits.Exists(EditParts.MayCreate)) return null;

        var summary = new DocumentSteps();
        foreach (var (pointer, initial) in edits[0].Part("default")) summary.Default(pointer, initial!);
        foreach (var values in ByPointer(edits, "set")) summary.Set(values.Key, values.Last());
        foreach (var (pointer, elements) in edits.SelectMany(edit => edit.Part("append")))
        {
            foreach (var element in elements!.AsArray()) summary.Append(pointer, element);
        }

        foreach (var increments in ByPointer(edits, "increment"))
        {
            var sum = increments.Sum(increment => (decimal)EditParts.AmountOf(increment!));
            if (sum is < long.MinValue or > long.MaxValue) return null;
            summary.Increment(increments.Key, (long)sum, atLeast: null);
        }

        return summary.Json.FindOverlap() is null ? Step.Edit(steps[0].Key, summary.Json) : null;
    }

    private static ILookup<string, JsonNode?> ByPointer(List<JsonObject> edits, string part) =>
        edits.SelectMany(edit => edit.Part(part)).ToLookup(write => write.Pointer, write => write.Value, StringComparer.Ordinal);
}
