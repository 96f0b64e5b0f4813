using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <content>Keeps a change of something from the outbox away from what somebody else stores in its place.</content>
internal sealed partial class BucketCopy
{
    /// <summary>The waiting changes that have stored what a step works on. A creation needs none.</summary>
    private IEnumerable<long> BasesOf(Step asked, Step prepared)
    {
        var key = asked.Key;
        if (prepared.Kind == StepKind.Create || !_outbox.Views.TryGetValue(key, out var view)) return [];
        if (prepared.Kind != StepKind.Edit) return view.Creations.TakeLast(1).Where(_outbox.Waiting.ContainsKey);

        var edit = asked.ParseEdit();
        var isInside = Origins.BasesOf(edit, ViewOf(key)).Any();
        var ofParts = isInside ? view.OriginsOver(() => ConfirmedDocument(key)).ChangesUnder(edit) : [];

        // An edit that was allowed to create its document also accepts the one of another device.
        var ofDocument = edit.Initial is null ? view.Creations.TakeLast(1).Concat(view.Puts.TakeLast(1)) : [];
        return ofDocument.Concat(ofParts).Where(_outbox.Waiting.ContainsKey);
    }

    private Step GuardedAgainstTwins(Step step, JsonObject? document)
    {
        if (step.Fallback is null || !_outbox.Views.TryGetValue(step.Key, out var view)) return step;

        var edit = step.ParseEdit();
        if (!Origins.BasesOf(edit, document).Any()) return step;

        var guards = view.OriginsOver(() => ConfirmedDocument(step.Key)).GuardsAgainstTwins(edit, document).ToList();
        if (guards is []) return step;

        var guarded = edit.Steps.Concat(guards).DistinctBy(each => (each.Kind, each.Pointer));
        return step with { Json = Step.Edit(step.Key, EditStep.JsonOf(guarded)).Json };
    }
}
