using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules;

/// <summary>Ties changes to the documents that they were made for (see <c>DocumentIdentity</c>).</summary>
internal sealed class DocumentIdentities(StoredBucket stored)
{
    /// <summary>True for a document that an edit has created from its initial value.</summary>
    public static bool IsFromDefaults(uint identity) => uint.IsOddInteger(identity);

    public static bool MayCreate(Step step) =>
        step.Kind == StepKind.Create || (step.Kind == StepKind.Edit && step.ParseEdit().Initial is not null);

    /// <summary>The identity of a document that the device shows; null if only a download can tell it.</summary>
    public uint? Of(string key)
    {
        var view = stored.Outbox.Views.GetValueOrDefault(key);
        if (view?.Creations is [.., var creation] && creation >= view.LastDelete) return Find(stored.Outbox.Find(creation)!.Creates, key);
        return view?.LastDelete > 0 ? null : stored.Confirmed.Find(key)?.Identity;
    }

    public static uint? Find(IReadOnlyDictionary<string, uint>? identities, string key) =>
        identities is not null && identities.TryGetValue(key, out var identity) ? identity : null;

    /// <summary>Gives a new change its identities. A repeat creates the same documents as the changes that it replaces.</summary>
    public Change Name(Change change, IReadOnlyList<Change> replaced)
    {
        Dictionary<string, uint> named = new(StringComparer.Ordinal);
        Dictionary<string, uint> created = new(StringComparer.Ordinal);
        foreach (var steps in change.Steps.GroupBy(step => step.Key, StringComparer.Ordinal))
        {
            var key = steps.Key;
            if (Of(key) is { } identity && !AcceptsAny(steps) && stored.Exists(key)) named[key] = identity;
            if (steps.FirstOrDefault(MayCreate) is not { } creation) continue;

            var random = (uint)ChangeIds.Mix(change.UniqueId, key);
            var earlier = replaced.Select(failed => Find(failed.Creates, key)).FirstOrDefault(found => found is not null);
            created[key] = earlier ?? (creation.Kind == StepKind.Create ? random & ~1u : random | 1);
        }

        return change with { Identities = named.Count > 0 ? named : null, Creates = created.Count > 0 ? created : null };
    }

    /// <summary>Notes which documents an applied change has met, so that it counts in no others when it is sent again.</summary>
    public void Learn(Change applied, IEnumerable<Step> downloaded, BucketWrite write)
    {
        foreach (var steps in downloaded.GroupBy(step => step.Key, StringComparer.Ordinal))
        {
            var key = steps.Key;
            var named = steps.First().Kind == StepKind.Create ? applied.Creates : applied.Identities;
            if (Find(named, key) is not null || steps.Any(step => step.Kind == StepKind.Delete)) continue;

            var found = write.Documents.TryGetValue(key, out var document) ? document?.Identity : stored.Confirmed.Find(key)?.Identity;
            if (found is not { } identity || stored.Kept.After(write, applied.Id) is not { State: ChangeState.Applied } kept) continue;

            kept = kept with { Identities = With(kept.Identities, key, identity) };
            if (steps.Any(MayCreate)) kept = kept with { Creates = With(kept.Creates, key, identity) };
            write.Kept[kept.Id] = KeptChange.Of(kept, write.State.Age);
        }
    }

    /// <summary>Ties waiting edits to the documents whose identities a write has for the first time.</summary>
    public void NameInWaiting(BucketWrite write)
    {
        var learned = write.Documents.Values.OfType<TaggedDocument>()
            .Where(document => document.Identity is not null && stored.Confirmed.Find(document.Key)?.Identity is null)
            .Where(document => stored.Outbox.Views.GetValueOrDefault(document.Key) is { Creations: [], LastDelete: 0 })
            .ToDictionary(document => document.Key, document => document.Identity!.Value, StringComparer.Ordinal);
        if (learned.Count == 0) return;

        foreach (var id in stored.Outbox.Waiting.Keys)
        {
            if (stored.ChangeAfter(write, id) is not { State: ChangeState.Waiting } change) continue;

            foreach (var key in change.Keys().Where(learned.ContainsKey))
            {
                // That change may create another document, and the later ones are meant for its result.
                if (change.StepsOn(key).Any(MayCreate)) learned.Remove(key);
                if (!learned.TryGetValue(key, out var identity) || Find(change.Identities, key) is not null) continue;

                change = change with { Identities = With(change.Identities, key, identity) };
                write.Changes[id] = change;
            }
        }
    }

    private static Dictionary<string, uint> With(IReadOnlyDictionary<string, uint>? identities, string key, uint identity)
    {
        var all = identities?.ToDictionary(StringComparer.Ordinal) ?? new(StringComparer.Ordinal);
        all[key] = identity;
        return all;
    }

    /// <summary>An edit that was allowed to create its document also accepts the one that displaces a waiting creation.</summary>
    private bool AcceptsAny(IGrouping<string, Step> steps)
    {
        var first = steps.FirstOrDefault(step => !step.OnlyDefaults) ?? steps.First();
        var creations = stored.Outbox.Views.GetValueOrDefault(steps.Key)?.Creations;
        return MayCreate(first) || (first.IsOrCreate && creations is [.., var last] && stored.Outbox.Waiting.ContainsKey(last));
    }
}
