namespace GossipCluster.Core.Shards.Voters;

/// <summary>Keeps a new primary from voting until it has the plain writes of earlier rings. Some rings never get a list.</summary>
/// <remarks>
/// It has them if it is up to date, or has synced with all members but too few for a write quorum. If more are away, the reachable ones
/// must do.
/// </remarks>
internal sealed class PlainWrites(VoterReplica replica)
{
    private static readonly TimeSpan PullInterval = TimeSpan.FromMilliseconds(100);

    private bool _isComplete;
    private TimeSpan _pullAt;

    // The disk that has had all data. A voter deletes nothing, also as a former primary.
    private ulong? _filledDisk;

    /// <summary>True if a sync has little to send, so that it need not wait for the schedule and the repair budget.</summary>
    private bool HasMostData => replica.Hosted.Protocol.Role.HasSynced || _filledDisk == replica.State.Disk;

    /// <summary>The replica has synced.</summary>
    public void NoteData()
    {
        if (replica.State.Disk != 0) _filledDisk = replica.State.Disk;
    }

    public void RingChanged()
    {
        if (!replica.Hosted.Protocol.IsPrimary) _isComplete = false;
    }

    /// <summary>Returns true if the replica has them. Otherwise hastens the syncs that are missing.</summary>
    public bool TryComplete()
    {
        _isComplete = _isComplete || replica.Hosted.Protocol.Role.IsUpToDate || TryCompleteInRing();
        return replica.Rules.HasPlainWrites(_isComplete);
    }

    /// <summary>For the leader of an old list. The new primaries cannot vouch for earlier rings, so it must have synced itself.</summary>
    public bool TryCompleteInRing()
    {
        var role = replica.Hosted.Protocol.Role;
        var unsynced = role.OtherMembers.Where(node => !role.HasSyncedInRing(node)).ToList();
        var missing = unsynced.FindAll(replica.Shard.Reaches);
        if (replica.Rules.HasPlainWrites(missing.Count == 0 || unsynced.Count <= replica.Hosted.Address.N / 2)) return true;
        if (replica.Shard.Now < _pullAt || !HasMostData) return false;

        _pullAt = replica.Shard.Now + PullInterval;
        missing.ForEach(replica.Hosted.Pull);
        return false;
    }
}
