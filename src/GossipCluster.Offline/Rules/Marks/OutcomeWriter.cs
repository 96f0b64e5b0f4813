using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules.Marks;

/// <summary>Adds to a write what the verdicts of a mark mean for the changes. It takes them in order.</summary>
internal sealed class OutcomeWriter(StoredBucket stored, BucketWrite write, Func<ulong> random)
{
    private readonly HashSet<long> _failedIds = [];
    private readonly Dictionary<ulong, Change> _lastMovedByOldRun = [];
    private readonly RepeatLines _lines = new();

    // Version 1 has not told the node these identities, so it has picked others.
    private readonly HashSet<KeyValuePair<string, uint>> _unusedIdentities = [];

    /// <summary>The changes that the application must be told of.</summary>
    public List<Change> Failed { get; } = [];

    public List<Change> Moved { get; } = [];

    /// <summary>True if another process has continued a run of this file.</summary>
    public bool HasFoundFork { get; private set; }

    /// <summary>Prepares for the changes that will be taken.</summary>
    public void Begin(IEnumerable<Change> changes, Outcomes outcomes, bool isRecentComplete) =>
        _lines.LookUpLostPlaces(changes.Concat(stored.Outbox.Failed.Values), outcomes, isRecentComplete);

    /// <summary>Keeps the repeats of a change from counting by themselves, because the change may have been applied.</summary>
    public void DoubtRepeatsOf(RepeatedChange first) => _lines.Doubt(first);

    public void Take(Change unprocessed, MarkReading mark)
    {
        var verdict = mark.VerdictOf(unprocessed);
        HasFoundFork |= verdict is Verdict.Unproven or Verdict.Displaced;
        _lines.Take(unprocessed, verdict);

        var change = Corrected(_lines.Correct(unprocessed));
        switch (verdict)
        {
            case Verdict.Applied:
                Apply(mark.HasIds(change) || !stored.Rules.NamesIds ? change : WithoutCreatedIdentities(change));
                break;
            case Verdict.Refused when change.Refusal != Refusal.Uncertain:
                Fail(change with { State = ChangeState.Refused, Refusal = mark.RefusalOf(change) });
                break;
            case Verdict.Refused or Verdict.Forgotten:
                Fail(change.AsUncertain());
                break;
            case Verdict.Displaced when !KeptChange.IsRefusal(change):
                Move(change);
                break;
            case Verdict.Displaced or Verdict.Unproven:
                Doubt(change);
                break;
            default:
                if (!ReferenceEquals(change, unprocessed)) stored.Requeue(change, write);
                break;
        }
    }

    /// <summary>Corrects the changes that had failed before, because they may yet be repeated.</summary>
    public void Finish()
    {
        if (_lines.IsEmpty) return;

        foreach (var id in stored.Outbox.Failed.Keys)
        {
            if (stored.ChangeAfter(write, id) is not { } failed) continue;

            var corrected = _lines.Correct(failed);
            if (corrected != failed) write.Changes[id] = corrected;
        }
    }

    /// <summary>Reports a change as uncertain, and never sends it again.</summary>
    public void Doubt(Change change)
    {
        Fail(change.AsUncertain());
        write.Kept[change.Id] = null;
    }

    /// <summary>A change with all that follows for it from the verdicts on earlier ones.</summary>
    private Change Corrected(Change change)
    {
        if (change.Refusal is null && _failedIds.Overlaps(change.Needs())) change = change with { Refusal = Refusal.FollowsRefused };
        if (change.Identities is { } named && _unusedIdentities.Overlaps(named))
            change = change with { Identities = named.Where(one => !_unusedIdentities.Contains(one)).ToDictionary(StringComparer.Ordinal) };
        return change;
    }

    private Change WithoutCreatedIdentities(Change change)
    {
        if (change.Creates is { } created) _unusedIdentities.UnionWith(created);
        return change with { Creates = null };
    }

    private void Apply(Change change)
    {
        if (stored.Outbox.Waiting.TryGetValue(change.Id, out var waiting))
        {
            write.Changes[change.Id] = KeptChange.Applied(change) with { Steps = waiting.ShownSteps };
        }
        else if (stored.Outbox.Failed.TryGetValue(change.Id, out var failed) && KeptChange.IsRefusal(change))
        {
            // It has failed in another era than the one that this cluster was restored from.
            write.Changes[change.Id] = null;
            write.Reports[change.Id] = null;
            change = failed with { HasTwoOutcomes = true };
        }

        Keep(change, hasEffect: stored.Rules.KeepsAppliedChanges);
    }

    private void Fail(Change failed)
    {
        if (failed.AtRestore != AtRestore.None && !KeptChange.IsRefusal(failed)) failed = failed with { HasTwoOutcomes = true };
        Keep(failed, hasEffect: !stored.Rules.KeepsRefusals);
        var isResent = !stored.Outbox.Waiting.ContainsKey(failed.Id);
        if (isResent && (KeptChange.IsRefusal(failed) || !stored.Rules.RevisesOutcomes)) return;

        _failedIds.Add(failed.Id);
        if (failed.ChangedKeys() is [])
        {
            // Nothing is lost with a change that only stores defaults or repairs, so the application is not told.
            write.Changes[failed.Id] = null;
            return;
        }

        var bases = failed.Follows.Select(id => stored.ChangeAfter(write, id)).OfType<Change>();
        var listed = failed with { IsParked = Parking.Takes(failed, bases) };
        write.Changes[listed.Id] = listed;
        stored.Reports.Add(listed, write);
        Failed.Add(listed);
    }

    private void Keep(Change change, bool hasEffect)
    {
        var kept = hasEffect && !KeptChange.IsRefusal(change) ? KeptChange.Applied(change) : KeptChange.Refused(change);
        write.Kept[change.Id] = KeptChange.Of(kept, write.State.Age);
    }

    private void Move(Change change)
    {
        var moved = _lastMovedByOldRun.TryGetValue(change.Run, out var last)
            ? change with { Run = last.Run, Start = last.Start, Number = last.Number + 1, After = last.UniqueId }
            : change with { Run = random() ^ change.UniqueId, Start = write.State.Start + 1, Number = 1, After = 0 };
        moved = moved with { UniqueId = ChangeIds.Of(moved, moved.Run) };

        _lastMovedByOldRun[change.Run] = moved;
        write.State = write.State with { Start = Math.Max(write.State.Start, moved.Start) };
        stored.Requeue(moved, write);
        Moved.Add(moved);
    }
}
