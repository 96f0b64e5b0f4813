using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>A guard can expect only one value. So a change that agrees with another device is refused first, and then repeated.</summary>
internal static class Agreements
{
    /// <summary>Lets the guards of marked members expect the assigned value, where a document has that already.</summary>
    public static Step In(JsonObject? document, Step step)
    {
        if (step.Agreeing is not { } marked) return step;

        var parts = step.ParseEdit().Steps;
        var agreed = parts
            .Where(part => part.Kind == EditKind.Set && marked.Contains(part.Pointer, StringComparer.Ordinal))
            .Select(set => set with { Kind = EditKind.Expect })
            .Where(guard => new EditedDocument(document).Holds(guard))
            .ToDictionary(guard => guard.Pointer, StringComparer.Ordinal);
        if (agreed.Count == 0) return step;

        var fallback = step.Fallback;
        if (fallback?.Json is { } basic) fallback = fallback with { Json = JsonOf(step with { Json = basic }) };
        return step with { Json = JsonOf(step), Fallback = fallback };

        string? JsonOf(Step form) => Step.Edit(step.Key, EditStep.JsonOf(form.ParseEdit().Steps.Select(Adapted))).Json;

        EditStep Adapted(EditStep part) =>
            part.Kind is EditKind.Expect or EditKind.ExpectMissing ? agreed.GetValueOrDefault(part.Pointer, part) : part;
    }
}
