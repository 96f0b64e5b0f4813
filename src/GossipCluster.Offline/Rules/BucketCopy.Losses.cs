using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules.Marks;
using GossipCluster.Offline.Rules.Recovery;

namespace GossipCluster.Offline.Rules;

/// <content>The answers that the cluster lacks something that the device has.</content>
internal sealed partial class BucketCopy
{
    // The reply of a restored cluster that lacks more changes than the device has kept.
    private SyncReply? _unhealable;

    public ResetCause Reset { get; private set; }

    /// <summary>Takes the answer that the bucket is not the one that the file knows. The file stays as it is.</summary>
    public void ReceiveReset(SyncRequest request, ResetCause cause)
    {
        if (ReferenceEquals(request, _newest)) NoteReset(cause);
    }

    /// <summary>True if the file is known to have synced for another user than this one.</summary>
    public bool IsOfOtherUserThan(string? user) => user is not null && State.User is not null && State.User != user;

    /// <summary>Lets the next sync save and overwrite the confirmed documents.</summary>
    public Received AcceptReset()
    {
        if (Reset == ResetCause.None) return Received.Nothing;

        var isLost = Reset is ResetCause.MarkLost or ResetCause.OtherUser;
        var state = isLost
            ? StateWithoutMark()
            : State with { Epoch = null };
        var write = new BucketWrite(AfterLoss(state));
        var outcomes = new OutcomeWriter(Stored, write, _random);
        if (isLost) GiveUpMark(outcomes, write);

        var received = CommitAndDescribe(write, outcomes);
        if (isLost) EndRun();
        NoteReset(ResetCause.None);
        RestartComparison();
        return received;
    }

    private Received ReceiveNewEra(SyncReply reply, BucketWrite write)
    {
        var mark = new RestoredMark(Stored, reply);
        if (!mark.CanBeHealed())
        {
            _newest = null;
            NoteReset(ResetCause.MarkLost, reply);
            return Received.Nothing;
        }

        _resolvedLines.Reopen();

        // With the lesser epoch, the device still learns of a restore of keys that it has missed.
        long? epoch = State.Epoch is { } known ? Math.Min(known, reply.Epoch) : null;
        write.State = AfterLoss(write.State) with { Epoch = epoch, IsRecovering = true };
        var outcomes = new OutcomeWriter(Stored, write, _random);
        mark.Heal(outcomes, write);
        var received = CommitAndDescribe(write, outcomes);

        EndRun();
        NoteReset(ResetCause.None);
        _newest = null;
        _progress = _progress.Restarted() with { Open = [string.Empty] };
        _hasComparedSinceFallback = false;
        return received;
    }

    private BucketState StateWithoutMark() => BucketState.New with
    {
        Start = State.Start, LastSync = State.LastSync, Age = State.Age, SendsReports = State.SendsReports,
        Migrations = State.Migrations, NeedsVersion3 = State.Migrations is not null,
    };

    private BucketState AfterLoss(BucketState state) => state with { SavesDocuments = true, LossCount = State.LossCount + 1 };

    private void GiveUpMark(OutcomeWriter outcomes, BucketWrite write)
    {
        var lost = _unhealable is null ? [] : new RestoredMark(Stored, _unhealable).Lost;
        var unprocessed = _rules.DoubtsUnsentChanges ? Stored.Unprocessed : [];
        foreach (var change in lost.Concat(unprocessed)) outcomes.Doubt(change);
        foreach (var id in Stored.Kept.Ids) write.Kept[id] = null;
        RemoveFailed([.. _outbox.Resolved.Values], repeat: null, write);

        // A new mark does not know which of these a copy of the file has repeated.
        foreach (var parked in Failed.Where(change => change.IsParked)) write.Changes[parked.Id] = parked with { IsParked = false };
    }

    private void NoteReset(ResetCause cause, SyncReply? unhealable = null)
    {
        Reset = cause;
        _unhealable = unhealable;
    }
}
