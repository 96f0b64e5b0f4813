using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Marks;

namespace GossipCluster.Offline.Rules;

/// <content>The replies that the device receives.</content>
internal sealed partial class BucketCopy
{
    // An idle device stores the time of its last sync only this often, to spare its flash memory.
    private static readonly TimeSpan IdleWriteInterval = TimeSpan.FromMinutes(10);

    /// <summary>When a comparison of the whole bucket last ended.</summary>
    public DateTimeOffset? LastSync { get; private set; }

    /// <summary>Stores outcomes and documents together, so that each change is shown exactly once.</summary>
    /// <remarks><paramref name="uptime"/> is the time since the bucket was opened, by a clock that nobody can set.</remarks>
    /// <exception cref="InvalidDataException">The reply contradicts itself.</exception>
    public Received Receive(SyncRequest request, SyncReply reply, DateTimeOffset now, TimeSpan uptime = default)
    {
        if (!ReferenceEquals(request, _newest)) return Received.Nothing;

        if (reply.Migrations is { } migrations) Stored.Versions.Learn(migrations);
        var write = new BucketWrite(StateAfter(request, reply) with { Age = _ageAtOpen + uptime });
        Stored.Reports.Receive(request, reply, write);
        if (request.Mark is not null && write.State.Era != State.Era) return ReceiveNewEra(reply, write);

        var comparison = new RangeComparison(Stored.Pending.Tags, reply.Ranges, request.Have);
        var outcomes = Decide(request, reply, write);
        var progress = new Download(Stored, comparison, write).Store(_progress, reply.Ranges, now);
        var hasEnded = progress.Open.Count == 0;
        var lastSync = hasEnded ? now : LastSync;

        if (!State.IsRecovering) Stored.Kept.DropOldest(write);
        if (hasEnded && !IsResending) write.State = write.State with { IsRecovering = false, SavesDocuments = false };
        write.State = IsIdle(write, lastSync) ? State : write.State with { LastSync = lastSync };
        var received = CommitAndDescribe(write, outcomes);

        TakeResolutions(request, reply);
        if (outcomes.HasFoundFork || !CanContinueRun(reply.Outcomes)) EndRun();
        _newest = null;
        _progress = progress;
        _hasComparedSinceFallback |= hasEnded;
        _isNodeIndexing = reply.Ranges.Count == 0 && (request.Ranges.Count > 0 || reply.Revision == request.Revision);
        _changeBudget.Passed(request.Changes);
        _rangeBudget.Passed(request.Ranges);
        _haveBudget.Passed(request.Have);
        LastSync = lastSync;
        NoteReset(ResetCause.None);
        return received;
    }

    private BucketState StateAfter(SyncRequest request, SyncReply reply)
    {
        var state = State with
        {
            Mark = reply.Mark, Revision = reply.Revision, Epoch = reply.Epoch, UnkeptRevision = State.UnkeptRevision ?? State.Revision,
        };
        if (reply.User is not null) state = state with { User = reply.User };
        if (request.Version > 1) state = state with { NeedsVersion2 = true, Era = reply.Era, Origin = reply.Origin };
        if (request.Version > 2 && reply.TakesReports) state = state with { NeedsVersion3 = true };
        if (reply.Outcomes is not { } known) return state;

        var start = known.Runs.Select(run => run.Start).Append(known.Forgotten).Max();
        ulong[] heads = [.. known.Runs.Select(run => run.Head)];
        return state with { Start = Math.Max(State.Start, start), Heads = heads.SequenceEqual(State.Heads ?? []) ? State.Heads : heads };
    }

    private bool IsIdle(BucketWrite write, DateTimeOffset? lastSync) =>
        write.State with { Age = State.Age } == State && (lastSync - State.LastSync)?.Duration() < IdleWriteInterval;

    private bool CanContinueRun(Outcomes? mark) => _lastOfRun is not { } last || mark is null
        || !(mark.MayHaveDropped(last.Run, last.Start) || mark.Runs.Any(run => run.Run == last.Run && run.Last > last.Number));

    private OutcomeWriter Decide(SyncRequest request, SyncReply reply, BucketWrite write)
    {
        var writer = new OutcomeWriter(Stored, write, _random);
        if (reply.Outcomes is not { } outcomes || (request.Changes.Count == 0 && !_rules.ReadsMarkOfEveryReply)) return writer;

        // The node leaves the list out if this request has processed all of it.
        var processedCount = reply.Revision - request.Revision;
        var isComplete = outcomes.Recent.Count == 0 ? processedCount <= request.Changes.Count : processedCount == outcomes.Recent.Count;
        var mark = new MarkReading(outcomes, Stored.Unprocessed, isComplete, provenHeads: []);
        writer.Begin(Stored.Unprocessed, outcomes, isComplete);
        foreach (var change in Stored.Unprocessed) writer.Take(change, mark);
        return writer;
    }

    private Received CommitAndDescribe(BucketWrite write, OutcomeWriter outcomes)
    {
        outcomes.Finish();
        var touched = write.Changes.Keys.SelectMany(id => _outbox.Find(id)?.ChangedKeys() ?? []);
        List<string> keys = [.. write.Documents.Keys.Union(touched, StringComparer.Ordinal)];
        List<string> saved = [.. write.Saved.Values.Select(version => version?.Key).OfType<string>()];
        Stored.Commit(write);
        return new Received(keys, outcomes.Failed) { SavedKeys = saved, Moved = outcomes.Moved };
    }
}
