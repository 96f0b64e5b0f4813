using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Marks;

namespace GossipCluster.Offline.Rules.Recovery;

/// <summary>Compares all changes of the file with the mark of a restored cluster (docs/design.md#offline-devices).</summary>
/// <remarks>The backup can be from any earlier era, so the mark can also have other outcomes than the device knows.</remarks>
internal sealed class RestoredMark
{
    private readonly StoredBucket _stored;
    private readonly long _revision;
    private readonly Outcomes _outcomes;
    private readonly List<Change> _changes;
    private readonly MarkReading _mark;

    // A file uploads in order, so the mark has also processed the changes before this one, even if it has dropped their runs.
    private readonly long _lastProcessedId;

    public RestoredMark(StoredBucket stored, SyncReply reply)
    {
        _outcomes = reply.Outcomes ?? throw new InvalidDataException("The reply has a new era, but no outcomes.");
        _stored = stored;
        _revision = reply.Revision;
        _changes = [.. stored.Kept.From(0).Concat(stored.Outbox.Waiting.Values).OrderBy(change => change.Id)];
        _mark = new MarkReading(_outcomes, _changes, IsRecentComplete, stored.State.Heads ?? []);
        _lastProcessedId = _changes.FindLast(_mark.IsProcessed)?.Id ?? 0;
    }

    /// <summary>The kept changes that the mark lacks, or for which it has another outcome.</summary>
    public IEnumerable<Change> Lost => _changes.Where(change => change.State != ChangeState.Waiting && !IsUnchanged(change));

    private bool IsRecentComplete => _outcomes.Recent.Count == _revision;

    /// <summary>True if the file still has all its changes that the mark lacks.</summary>
    public bool CanBeHealed()
    {
        var state = _stored.State;
        var hasDamagedRow = _changes.Count < _stored.Kept.Ids.Count + _stored.Outbox.Waiting.Count;
        if (hasDamagedRow || _revision < (state.UnkeptRevision ?? state.Revision)) return false;
        if (state.LastDropped is { } dropped && !_mark.IsProcessed(dropped) && _lastProcessedId == 0) return false;

        return _changes
            .Where(change => _mark.VerdictOf(change) == Verdict.Unprocessed)
            .GroupBy(change => change.Run)
            .All(run => run.Last().Number == _mark.LastOf(run.Key) + run.Count());
    }

    public void Heal(OutcomeWriter outcomes, BucketWrite write)
    {
        foreach (var (id, failed) in _stored.Outbox.Failed.Where(row => row.Value.IsDone))
        {
            write.Changes[id] = failed with { IsDone = false };
        }

        outcomes.Begin(_changes, _outcomes, IsRecentComplete);
        foreach (var first in UnconfirmedRefusals()) outcomes.DoubtRepeatsOf(first);

        var order = new WriteOrder();
        foreach (var change in _changes.Where(change => change.State == ChangeState.Waiting || !IsUnchanged(change)))
        {
            var wasApplied = change.State == ChangeState.Applied || change.AtRestore == AtRestore.Applied;
            var atRestore = wasApplied ? AtRestore.Applied : AtRestore.Waiting;
            var queued = change with
            {
                State = ChangeState.Waiting, AtRestore = atRestore, Attempts = 0, IsDone = false, Behind = order.Add(change),
            };
            _stored.Requeue(queued, write);
            outcomes.Take(queued, _mark);
        }
    }

    /// <summary>The refused changes that can be repeated, although another era or another copy of the file may have applied them.</summary>
    private IEnumerable<RepeatedChange> UnconfirmedRefusals()
    {
        var keptById = _changes.ToLookup(change => change.SharedId());
        var repeatable = _changes.Where(change => change.Repeats is not null).Concat(_stored.Outbox.Failed.Values);
        return repeatable.SelectMany(change => change.Firsts()).Where(first => first.Number > 0 && MayBeApplied(first));

        bool MayBeApplied(RepeatedChange first)
        {
            if (keptById[first.Id].FirstOrDefault() is { } kept) return _mark.VerdictOf(kept) == Verdict.Forgotten;

            var place = new Change(Id: 0, first.Run, Start: 1, first.Number, MadeAt: default, Steps: [], Follows: []);
            return _mark.VerdictOf(place) is Verdict.Applied or Verdict.Forgotten;
        }
    }

    private bool IsUnchanged(Change finished) => _mark.VerdictOf(finished) switch
    {
        Verdict.Applied => finished.State == ChangeState.Applied,
        Verdict.Refused => finished.State == ChangeState.Refused,
        Verdict.Forgotten => finished.Id <= _lastProcessedId && !finished.HasTwoOutcomes,
        _ => false,
    };
}
