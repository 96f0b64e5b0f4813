using System.Text.Json.Nodes;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline;

/// <summary>Makes changes whose edits have a <see cref="DocumentClass"/>.</summary>
internal static class TypedChanges
{
    /// <summary>Like <see cref="BucketCopy.Make"/>, but also throws if an edit makes a document unreadable for its class.</summary>
    public static Change MakeTyped(this BucketCopy copy, IReadOnlyList<(Step Step, DocumentClass? Class)> typed, DateTimeOffset now)
    {
        Step[] steps = [.. typed.Select(each => each.Step)];
        var refusal = typed.Any(each => each.Class is not null) ? ChangeLimits.Check(steps) ?? CheckClasses(copy, typed) : null;
        return refusal is null ? copy.Make(steps, now) : throw refusal.ToException();
    }

    private static Refusal? CheckClasses(BucketCopy copy, IReadOnlyList<(Step Step, DocumentClass? Class)> typed)
    {
        Dictionary<string, JsonObject?> documents = new(StringComparer.Ordinal);
        Stack<DocumentDraft> drafts = [];
        try
        {
            foreach (var (step, documentClass) in typed)
            {
                var draft = new DocumentDraft(documents.TryGetValue(step.Key, out var changed) ? changed : copy.ViewOf(step.Key));
                drafts.Push(draft);
                var creates = step.Kind == StepKind.Put && draft.Document is null;

                // The rules report a step that does not fit.
                if (draft.Apply(creates ? step with { Kind = StepKind.Create } : step, checksGuards: true) is not null) return null;
                if (documentClass?.Check(draft, step) is { } unreadable) return unreadable;
                documents[step.Key] = draft.Document;
            }

            return null;
        }
        finally
        {
            foreach (var draft in drafts) draft.Undo();
        }
    }
}
