using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>Finds the refused changes that handlers of some classes can resolve (docs/design.md#0097).</summary>
internal sealed class ConflictSearch(StoredBucket stored, Func<string, bool> hasHandler)
{
    // The new change also has the results of the handlers, their guards and its identities.
    private const int GroupStepsMax = 400;
    private const int GroupBytesMax = SyncRequest.BytesMax / 3;

    private readonly DocumentIdentities _identities = new(stored);

    /// <summary>Ends the attempts at conflicts whose documents have gone. The copy must be up to date.</summary>
    /// <remarks>Somebody may enter that work by hand after its report. It must not count again if a document returns.</remarks>
    public void CloseAbandoned()
    {
        var write = new BucketWrite(stored.State);
        foreach (var change in stored.Outbox.Failed.Values.Where(change => change is { IsParked: false, Attempts: < Change.AttemptsMax }))
        {
            var isConflict = change.Refusal?.Error is Problem.GuardFailed or Problem.DocumentMismatch;
            if (isConflict && change.Identities?.Keys.All(stored.Exists) == false)
                write.Changes[change.Id] = change with { Attempts = Change.AttemptsMax };
        }

        stored.Commit(write);
    }

    /// <summary>Changes are in one group if they write the same document of such a class, or if one builds on the other.</summary>
    public List<ConflictGroup> Groups()
    {
        Dictionary<long, List<Change>> groups = [];
        Dictionary<string, long> lastByKey = new(StringComparer.Ordinal);
        foreach (var change in stored.Outbox.Failed.Values.Where(IsConflict))
        {
            var bases = change.Follows.Where(stored.Outbox.Failed.ContainsKey).ToList();
            var hasRepeatedBase = change.Follows.Any(id => id > change.Id);
            var lacksBase = bases is [] && !hasRepeatedBase && change.Refusal!.Error == Refusal.FollowsRefused.Error;
            if (lacksBase || !bases.TrueForAll(groups.ContainsKey)) continue;

            var related = bases.Concat(HandledKeysOf(change).Where(lastByKey.ContainsKey).Select(key => lastByKey[key]));
            Join(change, [.. related.Select(id => groups[id]).Distinct()], groups);
            foreach (var key in HandledKeysOf(change)) lastByKey[key] = change.Id;
        }

        if (lastByKey.Count == 0) return [];

        var followed = stored.Outbox.Waiting.Values.SelectMany(change => change.Follows).ToHashSet();
        var applied = new Lazy<ILookup<string, Change>>(() => AppliedFrom(groups.Keys.Min()));
        return
        [
            .. from changes in groups.Values.Distinct()
               let keys = changes.SelectMany(HandledKeysOf).ToList()
               where keys.Count > 0
               let mayGrow = keys.Exists(stored.Outbox.Views.ContainsKey) || changes.Exists(change => followed.Contains(change.Id))
               let ordered = changes.OrderBy(change => change.Id).ToList()
               let count = FittingCountOf(ordered)
               select new ConflictGroup(stored, ordered[..count], applied) { MayGrow = mayGrow, Rest = ordered[count..] },
        ];
    }

    private static int FittingCountOf(List<Change> changes)
    {
        var steps = 0;
        var bytes = 0;
        foreach (var (place, change) in changes.Index())
        {
            steps += change.Steps.Count;
            bytes += RequestJson.Write(change.Steps).Length;
            if (place > 0 && (steps > GroupStepsMax || bytes > GroupBytesMax)) return place;
        }

        return changes.Count;
    }

    private static void Join(Change change, List<List<Change>> related, Dictionary<long, List<Change>> groups)
    {
        var joined = related.MaxBy(group => group.Count) ?? [];
        foreach (var member in related.Where(group => group != joined).SelectMany(group => group).Append(change))
        {
            joined.Add(member);
            groups[member.Id] = joined;
        }
    }

    private IEnumerable<string> HandledKeysOf(Change change) =>
        change.Steps.Where(step => step.Class is { } name && hasHandler(name)).Select(step => step.Key);

    private bool IsConflict(Change change)
    {
        if (change is not { Refusal.Error: var error, Starts: not null, IsParked: false, HasLostBase: false }) return false;
        if (change.Attempts >= Change.AttemptsMax) return false;

        // A guard of the application, such as a least stock, decides about its whole transaction. No handler overrules it.
        if (change.Steps.Any(step => step is { Kind: StepKind.Edit, OnlyDefaults: false, Class: null })) return false;
        if (error == Refusal.FollowsRefused.Error) return change.Keys().All(key => !stored.Exists(key) || MayBeSame(change, key));
        if (!change.Keys().All(key => MayBeSame(change, key))) return false;

        return error is Problem.GuardFailed or Problem.DocumentMismatch;
    }

    private bool MayBeSame(Change change, string key) =>
        DocumentIdentities.Find(change.Identities, key) is not { } named || _identities.Of(key) == named;

    private ILookup<string, Change> AppliedFrom(long id) => stored.Kept.From(id)
        .SelectMany(change => change.Keys(), (change, key) => (change, key))
        .ToLookup(entry => entry.key, entry => entry.change, StringComparer.Ordinal);
}
