using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Keeps a new primary from voting until it has the plain writes of earlier rings. Some rings get no configuration.</summary>
/// <remarks>
/// It has them if it is up to date, or has synced with all members but too few for a write quorum. If more are away or slow, the others
/// must do.
/// </remarks>
internal sealed class PlainWrites(VoterReplica replica)
{
    private static readonly TimeSpan PullInterval = TimeSpan.FromMilliseconds(100);

    // A member that needs longer for a short sync counts as away. A slow disk can hold up its answer.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private bool _isComplete;
    private TimeSpan? _patientUntil;
    private TimeSpan _pullAt;

    // The disk that has had all data. A voter deletes nothing, also as a former primary.
    private ulong? _filledDisk;

    /// <summary>True if a sync has little to send, so that it need not wait for the schedule and the repair budget.</summary>
    private bool HasMostData => Role.HasSynced || _filledDisk == replica.State.Disk;

    private IEnumerable<NodeName> Missing => Role.OtherMembers.Where(node => replica.Shard.Reaches(node) && !Role.HasSyncedInRing(node));

    private ReplicaRole Role => replica.Hosted.Protocol.Role;

    /// <summary>The replica has synced.</summary>
    public void NoteData()
    {
        if (replica.State.Disk != 0) _filledDisk = replica.State.Disk;
    }

    public void RingChanged()
    {
        _patientUntil = null;
        if (!replica.Hosted.Protocol.IsPrimary) _isComplete = false;
    }

    /// <summary>Returns true if the replica has them. Otherwise hastens the syncs that are missing.</summary>
    public bool TryComplete()
    {
        _isComplete = _isComplete || Role.IsUpToDate || TryCompleteInRing();
        return replica.Rules.HasPlainWrites(_isComplete);
    }

    /// <summary>For a leader among old voters. The new primaries cannot vouch for earlier rings, so it must have synced itself.</summary>
    public bool TryCompleteInRing()
    {
        if (replica.Rules.HasPlainWrites(replica.HasSyncedEnough || replica.Shard.Now >= _patientUntil)) return true;
        if (!HasMostData) return false;

        _patientUntil ??= replica.Shard.Now + Patience;
        Pull(Missing);
        return false;
    }

    /// <summary>No round can be won before this replica has its copy, so the copy ignores the repair budget.</summary>
    public void HastenCopy()
    {
        if (!HasMostData) Pull(Missing.Where(node => RegionQuorums.MayPull(replica.Hosted, replica.Shard.View, node)));
    }

    private void Pull(IEnumerable<NodeName> nodes)
    {
        if (replica.Shard.Now < _pullAt) return;
        _pullAt = replica.Shard.Now + PullInterval;
        foreach (var node in nodes) replica.Hosted.Pull(node);
    }
}
