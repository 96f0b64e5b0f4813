using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <content>The replies that the device receives.</content>
internal sealed partial class BucketCopy
{
    // An idle device stores the time of its last sync only this often, to spare its flash memory.
    private static readonly TimeSpan IdleWriteInterval = TimeSpan.FromMinutes(10);

    /// <summary>When a comparison of the whole bucket last ended.</summary>
    public DateTimeOffset? LastSync { get; private set; }

    public ResetCause Reset { get; private set; }

    /// <summary>Stores outcomes and documents together, so that each change is shown exactly once.</summary>
    /// <exception cref="InvalidDataException">The reply contradicts itself.</exception>
    public Received Receive(SyncRequest request, SyncReply reply, DateTimeOffset now)
    {
        if (!ReferenceEquals(request, _newest)) return Received.Nothing;

        var comparison = new RangeComparison(_confirmed, reply.Ranges);
        var unanswered = _openRanges.DefaultIfEmpty(string.Empty).Skip(reply.Ranges.Count);
        List<string> open = [.. unanswered, .. comparison.Differing];
        var lastSync = open.Count == 0 ? now : LastSync;

        var write = new BucketWrite(StateAfter(reply, lastSync));
        foreach (var (key, document) in comparison.Documents) write.Documents[key] = document;
        if (reply.Outcomes is { } outcomes && (request.Changes.Count > 0 || _rules.ReadsMarkOfEveryReply)) Decide(outcomes, write);
        RefuseFollowers(write);
        StrikeDownloaded(comparison, write);
        var received = CommitAndDescribe(write);

        if (_lastOfRun is { } last && reply.Outcomes?.MayHaveDropped(last.Run, last.Start) == true) _lastOfRun = null;
        _newest = null;
        _openRanges = open;
        _hasComparedSinceFallback |= open.Count == 0;
        _isNodeIndexing = reply.Ranges.Count == 0;
        _changeBudget.Passed(request.Changes);
        _rangeBudget.Passed(request.Ranges);
        LastSync = lastSync;
        Reset = ResetCause.None;
        return received;
    }

    /// <summary>Takes the answer that the bucket is not the one that the file knows. The file stays as it is.</summary>
    public void ReceiveReset(SyncRequest request, ResetCause cause)
    {
        if (ReferenceEquals(request, _newest)) Reset = cause;
    }

    /// <summary>Lets the next sync overwrite the confirmed documents.</summary>
    public Received AcceptReset()
    {
        if (Reset == ResetCause.None) return Received.Nothing;

        var isLost = Reset == ResetCause.MarkLost;
        var write = new BucketWrite(isLost ? _state with { Mark = null, Revision = 0, Epoch = null } : _state with { Epoch = null });
        if (isLost && _rules.DoubtsUnsentChanges)
        {
            foreach (var (id, change) in _outbox.Waiting) write.Changes[id] = change.AsUncertain();
        }

        var received = CommitAndDescribe(write);
        if (isLost) _lastOfRun = null;
        Reset = ResetCause.None;
        RestartComparison();
        return received;
    }

    private BucketState StateAfter(SyncReply reply, DateTimeOffset? lastSync)
    {
        var start = reply.Outcomes is { } known ? known.Runs.Select(run => run.Start).Append(known.Forgotten).Max() : 0;
        var state = new BucketState(reply.Mark, reply.Revision, reply.Epoch, Math.Max(_state.Start, start), _state.LastSync);
        var isIdle = state == _state && (lastSync - _state.LastSync)?.Duration() < IdleWriteInterval;
        return isIdle ? state : state with { LastSync = lastSync };
    }

    private void Decide(Outcomes outcomes, BucketWrite write)
    {
        foreach (var (id, change) in _outbox.Waiting)
        {
            // This file and all its copies upload in order, so no later change was processed either.
            if (change.DecidedBy(outcomes) is not { } decided) return;
            write.Changes[id] = decided;
        }
    }

    private void RefuseFollowers(BucketWrite write)
    {
        var failed = write.Changes.Values.OfType<Change>().Where(change => change.HasFailed).Select(change => change.Id).ToHashSet();
        if (failed.Count == 0) return;

        foreach (var change in _outbox.Waiting.Values.Where(change => change.Refusal is null && failed.Overlaps(change.Follows)))
        {
            write.Changes.TryAdd(change.Id, change with { Refusal = Refusal.FollowsRefused });
        }
    }

    /// <summary>A settled document contains the steps of all applied changes. A change leaves the outbox with its last step.</summary>
    private void StrikeDownloaded(RangeComparison comparison, BucketWrite write)
    {
        var justApplied = write.Changes.Values.OfType<Change>().Where(change => change.State == ChangeState.Applied).ToList();
        foreach (var change in _outbox.Applied.Values.Concat(justApplied))
        {
            Step[] left = _rules.KeepsStepsUntilDownload ? [.. change.Steps.Where(step => !comparison.Settles(step.Key))] : [];
            if (left.Length == 0) write.Changes[change.Id] = null;
            else if (left.Length < change.Steps.Count) write.Changes[change.Id] = change with { Steps = left };
        }
    }

    /// <summary>Nothing is lost with a change that only stores defaults or repairs, so the application is not told.</summary>
    private static void DropHarmlessFailures(BucketWrite write)
    {
        var harmless = write.Changes.Values.OfType<Change>().Where(one => one.HasFailed && one.ChangedKeys() is []);
        foreach (var change in harmless.ToList()) write.Changes[change.Id] = null;
    }

    private Received CommitAndDescribe(BucketWrite write)
    {
        DropHarmlessFailures(write);
        var touched = write.Changes.Keys
            .Select(id => _outbox.Waiting.GetValueOrDefault(id) ?? _outbox.Applied[id])
            .SelectMany(change => change.ChangedKeys());
        List<string> keys = [.. write.Documents.Keys.Union(touched, StringComparer.Ordinal)];
        Commit(write);
        return new Received(keys, [.. write.Changes.Values.OfType<Change>().Where(change => change.HasFailed)]);
    }
}
