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

    /// <summary>True if a sync has little to send, so that it need not wait for the schedule and the repair budget.</summary>
    public bool HasMostData { get; set; }

    public void RingChanged()
    {
        if (replica.Hosted.Protocol.IsPrimary) return;
        _isComplete = false;
        HasMostData = false;
    }

    /// <summary>Returns true if the replica has them. Otherwise hastens the syncs that are missing.</summary>
    public bool TryComplete()
    {
        var role = replica.Hosted.Protocol.Role;
        _isComplete |= role.IsUpToDate;
        if (replica.Rules.HasPlainWrites(_isComplete)) return true;

        var unsynced = role.OtherMembers.Where(node => !role.HasSyncedInRing(node)).ToList();
        var missing = unsynced.FindAll(replica.Shard.Reaches);
        _isComplete = missing.Count == 0 || unsynced.Count <= replica.Hosted.Address.N / 2;
        if (_isComplete || replica.Shard.Now < _pullAt || !(HasMostData || role.HasSynced)) return _isComplete;

        _pullAt = replica.Shard.Now + PullInterval;
        missing.ForEach(replica.Hosted.Pull);
        return false;
    }
}
