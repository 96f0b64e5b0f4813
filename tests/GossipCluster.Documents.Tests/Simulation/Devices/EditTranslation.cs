using GossipCluster.Documents.Data;
using GossipCluster.Json;
using GossipCluster.Json.Edits;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>Turns the JSON of an edit into the operation of a node. It knows the steps and guards that simulated devices make.</summary>
internal static class EditTranslation
{
    public static EditDocument ToCore(string json)
    {
        var edit = new ParsedEdit(json);
        var root = StepAt(depth: 0, [.. edit.Steps.Where(step => !step.IsGuard)]);
        return new EditDocument(root) { Expect = [.. edit.Steps.Where(step => step.IsGuard).Select(ExpectationOf)] };
    }

    private static string TextOf(EditStep step) => step.Value?.ToJsonString() ?? "null";

    private static Expectation ExpectationOf(EditStep guard) => guard.Kind switch
    {
        EditKind.Expect => Expecting(guard.Pointer, TextOf(guard)),
        EditKind.ExpectMissing => Expecting(guard.Pointer, string.Empty),
        _ => Present(guard.Pointer),
    };

    /// <summary>All steps have the same first tokens, up to the depth.</summary>
    private static DocumentStep StepAt(int depth, List<EditStep> steps)
    {
        var here = steps.FindAll(step => JsonPointer.TokensOf(step.Pointer).Length == depth);
        var inside = steps.Except(here)
            .GroupBy(step => JsonPointer.TokensOf(step.Pointer)[depth], StringComparer.Ordinal)
            .OrderBy(below => below.Key, StringComparer.Ordinal)
            .Select(below => (Name: below.Key, Step: StepAt(depth + 1, [.. below])))
            .ToArray();
        var step = here.Find(one => one.IsWrite) is { } write ? WriteOf(write) : Inside(inside);
        return here.Find(one => !one.IsWrite) is { } initial ? Default(TextOf(initial), steps.Count > 1 ? step : null) : step;
    }

    private static DocumentStep Inside((string Name, DocumentStep Step)[] steps) => steps.Any(one => ElementMatch.IsToken(one.Name))
        ? new DocumentStep.OnElements([.. steps.Select(element => new ElementStep(Selector(element.Name[2..]), element.Step))])
        : Enter(steps);

    private static DocumentStep WriteOf(EditStep write) => write.Kind switch
    {
        EditKind.Set => Set(TextOf(write)),
        EditKind.Remove => Remove,
        EditKind.Increment => Increment(write.By, write.AtLeast),
        EditKind.Append => Append([.. write.Value!.AsArray().Select(element => element!.ToJsonString())]),
        _ => throw new NotSupportedException($"The simulator has no {write.Kind}."),
    };
}
