using GossipCluster.Client;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Conflicts;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules;

/// <content>What becomes of failed changes and saved documents.</content>
internal sealed partial class BucketCopy
{
    /// <summary>The newest change that the device has made by itself. A sync also waits for that.</summary>
    public long LastAttemptId { get; private set; }

    public IReadOnlyList<long> ParkedIds() => [.. Failed.Where(change => change.IsParked).Select(change => change.Id)];

    /// <inheritdoc cref="StoredBucket.LacksBase"/>
    public bool LacksBase(Change change) => Stored.LacksBase(change);

    /// <summary>Replaces a failed change with a new one that has its steps. Returns null if it is gone.</summary>
    public Change? Repeat(long id, DateTimeOffset now)
    {
        if (!_outbox.Failed.TryGetValue(id, out var failed)) return null;
        if (LacksBase(failed)) throw Refusal.LacksBase.ToException();

        if (failed is { Refusal.Error: Refusal.Repeated, Replaces: not null } && State.SendsReports)
            throw Refusal.PartlyRepeated.ToException();

        var repeat = Draft(failed.Steps, now, [failed]);
        if (failed.Refusal?.Error == Refusal.Repeated)
            repeat = repeat with { Repeats = null, Replaces = null, Awaits = null, Splits = null, LostPlace = null, IsDone = false };
        return Enqueue(repeat, [failed]);
    }

    /// <summary>Replaces a failed change with new steps, which were made on the present documents.</summary>
    public Change Replace(long id, IReadOnlyList<Step> steps, DateTimeOffset now)
    {
        var failed = _outbox.Failed.GetValueOrDefault(id)
            ?? throw new InvalidOperationException("The change was resolved, repeated or dismissed meanwhile. Nothing was changed.");
        if (failed.Refusal?.Error == Refusal.Repeated) throw Refusal.PartlyRepeated.ToException();
        if (steps is []) throw new InvalidOperationException("The transaction changes nothing. To give the change up, dismiss it.");

        var prepared = Prepare(steps, putsCreate: true);
        return Enqueue(Draft(prepared, now, [failed with { Steps = [] }]), [failed]);
    }

    /// <summary>Repeats a parked change if its documents are back, and it fits them. Returns null otherwise.</summary>
    public Change? RepeatParked(long id, DateTimeOffset now)
    {
        if (!IsUpToDate || _outbox.Failed.GetValueOrDefault(id) is not { IsParked: true } parked) return null;

        var parking = new Parking(Stored);
        if (parking.IsSuperseded(parked))
        {
            Stored.Commit(new BucketWrite(State) { Changes = { [id] = parked with { IsParked = false } } });
            return null;
        }

        try
        {
            return parking.IsDue(parked) ? Resolve([parked], parked.Steps, now) : null;
        }
        catch (GossipClusterException)
        {
            // The change of another device that it builds on is still missing.
            return null;
        }
    }

    /// <summary>Replaces failed changes with one new change, in one write. Returns null if there are no steps for it.</summary>
    /// <remarks>The parts that are <paramref name="left"/> stay as failed changes of their own.</remarks>
    /// <exception cref="GossipClusterException">The steps do not fit the documents that the device shows.</exception>
    public Change? Resolve(IReadOnlyList<Change> failed, IReadOnlyList<Step> steps, DateTimeOffset now, IEnumerable<LeftPart>? left = null)
    {
        var hasResult = !steps.All(step => step.OnlyDefaults);
        var remainders = new Remainders(Stored, hasResult, left is not null && _rules.KeepsRemainders ? left : []);
        var rests = remainders.ToChanges();
        if (!hasResult)
        {
            Dismiss(failed, isResolved: true, rests);
            return null;
        }

        var attempt = Draft(steps, now, failed) with { Attempts = failed.Max(change => change.Attempts) + 1 };
        if (failed is [{ IsParked: true } parked])
            attempt = attempt with { AtRestore = parked.AtRestore, MadeAt = parked.MadeAt, Behind = parked.Behind };

        if (rests.Count > 0 && Version > 2 && State.SendsReports && _rules.RemaindersAwaitResults)
            (attempt, rests) = remainders.Ordered(attempt);
        if (ChangeLimits.Check(attempt) is { } excess) throw excess.ToException();

        Enqueue(attempt, failed, rests);
        LastAttemptId = attempt.Id;
        return attempt;
    }

    /// <summary>Gives a failed change the form that its documents have after a migration. It stays failed.</summary>
    public void Upgrade(Change upgraded)
    {
        if (upgraded.ChangedKeys() is [])
        {
            Dismiss([_outbox.Failed[upgraded.Id]], isResolved: true, rests: []);
            return;
        }

        var write = new BucketWrite(State) { Changes = { [upgraded.Id] = upgraded } };
        Stored.Reports.NoteUpgrade(upgraded, write);
        Stored.Commit(write);
    }

    public bool Dismiss(long id)
    {
        if (!_outbox.Failed.TryGetValue(id, out var failed)) return false;

        Dismiss([failed], isResolved: false, rests: []);
        return true;
    }

    public void DismissSaved(IEnumerable<long> ids)
    {
        var write = new BucketWrite(State);
        foreach (var id in ids.Where(Stored.Saved.Has)) write.Saved[id] = null;
        Stored.Commit(write);
    }

    private void Dismiss(IReadOnlyList<Change> failed, bool isResolved, IReadOnlyList<Change> rests)
    {
        var write = new BucketWrite(State);
        RemoveFailed(failed, repeat: null, write);
        foreach (var change in failed)
        {
            if (isResolved) Stored.Reports.NoteRepeat(change.Id, write);
            else Stored.Reports.NoteDismissal(change.Id, write);
        }
        AddFailed(rests, LastId + 1, write);
        Stored.Commit(write);
    }

    private void TakeResolutions(SyncRequest request, SyncReply reply)
    {
        var write = new BucketWrite(State);
        if (!State.IsRecovering) RemoveFailed(_resolvedLines.Expired(), repeat: null, write);
        foreach (var failed in _resolvedLines.In(reply, request.Open))
        {
            var resolved = write.Changes.GetValueOrDefault(failed.Id) ?? failed;
            write.Changes[failed.Id] = resolved with { State = ChangeState.Resolved, ResolvedAt = State.Age };
            write.Reports[failed.Id] = null;
            if (!_rules.KeepsResolvedChanges) RemoveFailed([failed], repeat: null, write);
        }

        Stored.Commit(write);
    }

    private void AddFailed(IReadOnlyList<Change> rests, long firstId, BucketWrite write)
    {
        foreach (var rest in rests.Select((change, place) => change with { Id = firstId + place }))
        {
            write.Changes[rest.Id] = rest;
            Stored.Reports.Add(rest, write);
        }
    }

    /// <summary>Deletes failed changes. Their followers then build on the <paramref name="repeat"/>, if there is one.</summary>
    private void RemoveFailed(IReadOnlyList<Change> changes, Change? repeat, BucketWrite write)
    {
        foreach (var failed in changes)
        {
            write.Changes[failed.Id] = null;
            if (repeat is not null) Stored.Reports.NoteRepeat(failed.Id, write);
            if (repeat is null && failed.State == ChangeState.Uncertain) continue;

            foreach (var later in _outbox.Needing(failed.Id))
            {
                if (Without(failed.Id, later, repeat) is { } updated) write.Changes.TryAdd(later.Id, updated);
            }
        }
    }

    /// <summary>What the end of a failed change makes of one that needs it; null if that stays the same.</summary>
    private static Change? Without(long id, Change later, Change? repeat)
    {
        var follows = later.Follows.Contains(id);
        if (repeat is null) return follows ? later with { HasLostBase = true, IsParked = false } : null;
        if (follows) return later with { Follows = [.. later.Follows, repeat.Id] };
        return later with { Behind = [.. later.Behind!.Where(other => other != id), repeat.Id] };
    }
}
