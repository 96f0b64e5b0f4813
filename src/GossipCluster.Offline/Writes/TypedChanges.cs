using System.Text.Json.Nodes;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Writes;

/// <summary>Turns the writes of a transaction into the steps of a change.</summary>
internal static class TypedChanges
{
    /// <summary>Each write sees what those before it have done. The documents are the same afterwards.</summary>
    /// <exception cref="Client.GossipClusterException">An edit makes a document unreadable for its class.</exception>
    public static List<Step> StepsOf(IEnumerable<TypedWrite> writes, Func<string, JsonObject?> shown)
    {
        Dictionary<string, JsonObject?> documents = new(StringComparer.Ordinal);
        Stack<DocumentDraft> drafts = [];
        List<Step> steps = [];
        try
        {
            foreach (var write in writes)
            {
                ChangeLimits.RequireName(write.Key, what: "key");
                var draft = new DocumentDraft(documents.TryGetValue(write.Key, out var changed) ? changed : shown(write.Key));
                drafts.Push(draft);
                var fitted = write.FitTo(draft.Document);
                steps.AddRange(fitted);

                // The rules report a step that does not fit.
                if (!Fits(fitted, draft)) break;
                if (fitted is [.., { OnlyDefaults: false } step]) Show(step, draft, write.Class);
                documents[write.Key] = draft.Document;
            }

            return steps;
        }
        finally
        {
            foreach (var draft in drafts) draft.Undo();
        }
    }

    private static bool Fits(Step[] steps, DocumentDraft draft)
    {
        if (ChangeLimits.Check(steps) is not null) return false;

        var fits = steps.All(step => step.Kind == StepKind.Put || draft.Apply(step, checksGuards: true) is null);
        draft.Undo();
        return fits;
    }

    private static void Show(Step step, DocumentDraft draft, DocumentClass? documentClass)
    {
        draft.Apply(step.Kind == StepKind.Put ? step with { Kind = StepKind.Create } : step, checksGuards: false);
        if (documentClass?.Check(draft, step) is { } unreadable) throw unreadable.ToException();
    }
}
