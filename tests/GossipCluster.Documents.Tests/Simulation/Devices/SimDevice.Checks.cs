using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;
using static GossipCluster.Simulation.Tests.Devices.OfflinePromises;

namespace GossipCluster.Simulation.Tests.Devices;

/// <content>Compares what the device believes with what has really happened.</content>
internal sealed partial class SimDevice
{
    private int _comparisonBegan;

    /// <summary>The changes whose outcome the file lacks, by their ids.</summary>
    private Dictionary<long, ModelChange> Waiting { get; init; } = [];

    /// <summary>The changes that were reported to the application, and not dismissed.</summary>
    private Dictionary<long, ModelChange> Failed { get; init; } = [];

    private FileFamily Family { get; init; } = new();

    /// <summary>The times of the request that has brought the mark; null while the file has none.</summary>
    private (TimeSpan Sent, TimeSpan Answered)? MarkSince { get; set; }

    private (TimeSpan Sent, TimeSpan Answered)? EpochSince { get; set; }

    /// <summary>Only another copy of the file can make a mark drop outcomes that this one lacks, and only by filling that mark.</summary>
    private bool MayLackOutcomes =>
        Family.HasCopies && _plan.OverfillsMark(Family.Runs.Count, Family.Changes.Count(change => change.AppliedAt is null));

    private void CheckRequest(SentRequest sent)
    {
        if (sent.Request.Ranges is [{ Prefix: "" }]) _comparisonBegan = sent.Moment;

        // Otherwise a second restore could undo the change before the retry, and the device would never be told.
        if (sent.Request.Changes.Count > 0) _world.Require(ResetsAreTold, EpochSince is not null, $"{this} uploads without an epoch");
    }

    private void CheckReply(SentRequest sent, SyncReply reply, Received received)
    {
        _world.Reach(RunDropped, reply.Outcomes?.Forgotten > 0);
        _world.Reach(RefusalDropped, reply.Outcomes?.Runs.Any(run => run.Uncertain > 0) == true);
        _world.Reach(RangeSplit, reply.Ranges.Any(answer => answer.Sums is not null));
        MarkSince ??= (sent.Time, _world.Now);
        EpochSince ??= (sent.Time, _world.Now);
        var missed = _headquarters.InterventionsOn(Name)
            .FirstOrDefault(each => each.End < sent.Time && each.Start > (each.LosesMark ? MarkSince : EpochSince)?.Answered);
        _world.Require(ResetsAreTold, missed is null, $"{this} is not told of {missed}");

        CheckFile(received, Copy.IsComparing ? null : _comparisonBegan);
        var unknown = Waiting.Values.FirstOrDefault(change => change.AppliedAt <= sent.Moment);
        _world.Require(MarksAreComplete, unknown is null, $"{this} does not learn that {unknown} has taken effect");
    }

    private void CheckReset(ResetCause cause)
    {
        var isMarkLost = cause == ResetCause.MarkLost;
        var since = (isMarkLost ? MarkSince : EpochSince)?.Sent;
        var hasCause = _headquarters.InterventionsOn(Name).Any(each => each.LosesMark == isMarkLost && (each.End ?? _world.Now) >= since);
        _world.Require(ResetsHaveCause, hasCause, $"{this} gets {cause}");
    }

    /// <summary>Checks the outbox and all documents. Nothing may have changed that the events do not name.</summary>
    private void CheckFile(Received events, int? comparedAt = null)
    {
        var content = File.Load();
        var keys = View.Keys.Union(_history.Current.Keys).Union(content.Documents.Keys).ToList();
        foreach (var (id, change) in Waiting) CheckOutcome(id, change, content.Changes.GetValueOrDefault(id), events);

        var isListed = Copy.FailedCount == Failed.Count && Copy.Failed.All(failed => Failed.ContainsKey(failed.Id));
        _world.Require(AppliedOrReported, isListed && Copy.WaitingCount == Waiting.Count, $"{this} lists other changes than it has made");
        foreach (var key in keys)
        {
            var hasChanged = CheckDocument(key, comparedAt);
            if (hasChanged) _world.Require(EventsAreComplete, events.ChangedKeys.Contains(key), $"{this} changes {key} silently");
        }

        if (!_plan.IsImpatient) _world.Require(OneMoment, HasOneMomentOf(keys), $"{this} has documents of different moments");
    }

    private bool HasOneMomentOf(List<string> keys) => Enumerable.Range(0, _history.Moment + 1).Reverse()
        .Any(moment => keys.TrueForAll(key => _history.At(moment, key)?.Text == File.TextOf(key)));

    private bool CheckDocument(string key, int? comparedAt) => View.Check(_title, key, File.TextOf(key), Copy.Read(key), comparedAt);

    private void CheckOutcome(long id, ModelChange change, Change? stored, Received events)
    {
        if (stored is { State: ChangeState.Waiting, Refusal: null }) return;
        if (stored is null or { State: ChangeState.Applied })
        {
            _world.Require(AppliedOrReported, change.AppliedAt is not null, $"{this} drops {change}, which has not taken effect");
            Waiting.Remove(id);
            return;
        }

        View.Remove(change);
        if (stored.Refusal is { } refusal)
            _world.Require(RefusalsAreTrue, HasReason(change, refusal), $"{this} has {refusal.Error} for {change}");
        if (stored.State == ChangeState.Waiting) return;

        _world.Trace($"{this} reports {change} as {stored.State} {stored.Refusal?.Error}");
        _world.Require(EventsAreComplete, events.Failed.Any(failed => failed.Id == id), $"{this} has no event for {change}");
        Waiting.Remove(id);
        Failed.Add(id, change);
        if (stored.State == ChangeState.Uncertain)
        {
            _world.Require(DoubtsHaveCause, MarkSince is null || MayLackOutcomes, $"{this} doubts {change}");
            return;
        }

        _world.Require(RefusalsAreTrue, change.AppliedAt is null, $"{this} reports {change} as refused, but it has taken effect");
        change.IsReportedAsRefused = true;
    }

    private bool HasReason(ModelChange change, Refusal refusal)
    {
        if (refusal.Error == "forbidden") return change.WasForbidden;
        if (refusal.Error == Refusal.Replaced) return change.Intents.Any(intent => _history.WasCreatedAgain(intent.Key));
        if (refusal.Error == Refusal.Withdrawn.Error) return change.WasWithdrawn;
        if (refusal.Error != Refusal.FollowsRefused.Error)
            return Enumerable.Range(change.MadeAt, _history.Moment - change.MadeAt + 1).Any(moment => !_history.Fits(change, moment));

        // A copy of a file can doubt a creation that has taken effect.
        var failed = Family.Changes.TakeWhile(earlier => earlier != change).Where(earlier => earlier.AppliedAt is null || MayLackOutcomes);
        return failed.Any(earlier => change.Intents.Any(intent =>
            (!intent.MayCreate && earlier.Creates(intent.Key)) || earlier.ReplacesBaseOf(intent)));
    }

    /// <summary>What a file has in common with its backups and copies.</summary>
    private sealed class FileFamily
    {
        public List<ModelChange> Changes { get; } = [];

        public HashSet<ulong> Runs { get; } = [];

        public bool HasCopies { get; set; }
    }
}
