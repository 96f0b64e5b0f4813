using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules.Conflicts;

/// <summary>Finds the refused changes that handlers of some classes can resolve (docs/design.md#offline-devices).</summary>
/// <remarks>
/// The result of a handler becomes a repeat, in the same write of the file that removes the refused changes. A conflict takes another round
/// trip, and can occur again. Until the device syncs again, only its file has the refused work.
/// </remarks>
internal sealed class ConflictSearch(StoredBucket stored, Predicate<Step> hasHandler)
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
            var isConflict = change.Refusal?.Error is Problem.GuardFailed or Problem.DocumentMismatch or Refusal.Migrated;
            if (isConflict && change.Identities?.Keys.All(stored.Exists) == false)
                write.Changes[change.Id] = change with { Attempts = Change.AttemptsMax };
        }

        stored.Commit(write);
    }

    /// <summary>After a restore, an element that a change lacks may only be not yet back. Such a change waits for it.</summary>
    public void ParkEarly()
    {
        var write = new BucketWrite(stored.State);
        var early = stored.Outbox.Failed.Values.Where(change => change is { AtRestore: AtRestore.Waiting, Attempts: 0, Follows: [] });
        foreach (var change in early.Where(IsConflict).Where(change => HandledKeysOf(change).Any(key => LacksPlace(change, key))))
        {
            write.Changes[change.Id] = change with { IsParked = true };
            stored.Reports.Add(change with { IsParked = true }, write);
        }

        stored.Commit(write);
    }

    /// <summary>The group of a parked change that the application no longer wants to wait; null if no handler can resolve it.</summary>
    public ConflictGroup? GroupOfParked(long id) =>
        stored.Outbox.Failed.GetValueOrDefault(id) is { IsParked: true } parked
        && !stored.LacksBase(parked) && MayResolve(parked) && HandledKeysOf(parked).Any()
            ? new ConflictGroup(stored, [parked], new(() => AppliedFrom(id)))
            : null;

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

    public bool MayBeSame(Change change, string key) =>
        DocumentIdentities.Find(change.Identities, key) is not { } named || _identities.Of(key) == named;

    /// <summary>The kept changes from one on, by their keys.</summary>
    public ILookup<string, Change> AppliedFrom(long id) => stored.Kept.From(id)
        .SelectMany(change => change.Keys(), (change, key) => (change, key))
        .ToLookup(entry => entry.key, entry => entry.change, StringComparer.Ordinal);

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
        change.Steps.Where(step => hasHandler(step)).Select(step => step.Key);

    private bool LacksPlace(Change change, string key)
    {
        var draft = new DocumentDraft(stored.ViewOf(key)?.DeepClone().AsObject());
        return change.StepsOn(key).Any(step => draft.Apply(step, checksGuards: false) is { Error: Problem.DocumentMismatch });
    }

    private bool IsConflict(Change change) =>
        change is { Starts: not null, IsParked: false, Attempts: < Change.AttemptsMax } && MayResolve(change);

    private bool MayResolve(Change change)
    {
        if (change is not { Refusal.Error: var error, HasLostBase: false } || !stored.Versions.MayRepeat(change)) return false;

        // A guard of the application, such as a least stock, decides about its whole transaction. No handler overrules it.
        if (change.Steps.Any(step => step is { Kind: StepKind.Edit, OnlyDefaults: false, Class: null })) return false;
        if (error == Refusal.FollowsRefused.Error) return change.Keys().All(key => !stored.Exists(key) || MayBeSame(change, key));
        if (!change.Keys().All(key => MayBeSame(change, key))) return false;

        return error is Problem.GuardFailed or Problem.DocumentMismatch or Refusal.Migrated;
    }
}
