using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Fetches the plain writes of earlier rings for a primary (docs/deciding.md#past-primaries).</summary>
/// <remarks>
/// It must sync with the past primaries, however long that takes. There may also have been a ring that no voter has seen. So it asks all
/// other members too, but does not wait for those that are away or slow.
/// </remarks>
internal sealed class PlainWrites(VoterReplica replica)
{
    private static readonly TimeSpan PullInterval = TimeSpan.FromMilliseconds(100);

    // Many partitions fetch at once after a change of the ring. Quicker repetitions would overload slow nodes.
    private static readonly TimeSpan PastPullInterval = TimeSpan.FromMilliseconds(400);

    // A member that needs longer for a short sync counts as away. A slow disk can hold up its answer.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private bool _isComplete;
    private TimeSpan? _patientUntil;
    private TimeSpan _pullAt;
    private TimeSpan _pullPastAt;

    // The disk that has had all data. A voter deletes nothing, also as a former primary.
    private ulong? _filledDisk;

    /// <summary>For a leader among old voters. The new primaries cannot vouch for earlier rings, so it must have synced itself.</summary>
    public bool IsCompleteInRing => replica.Rules.HasPlainWrites(replica.HasSyncedEnough || replica.Shard.Now >= _patientUntil);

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
        _pullPastAt = TimeSpan.Zero;
        if (!replica.Hosted.Protocol.IsPrimary) _isComplete = false;
    }

    /// <summary>True if the replica has them. The answer then holds for as long as the replica is a primary.</summary>
    public bool HasCompleted()
    {
        _isComplete = _isComplete || Role.IsUpToDate || IsCompleteInRing;
        return replica.Rules.HasPlainWrites(_isComplete);
    }

    /// <summary>Limits do not wait: stock that a node has missed is only out of reach for a while.</summary>
    public bool AwaitsPast(GroupView view) => view.Subject != VoterGroup.Limits && replica.Rules.WaitsForPast(view.LacksPastWrites);

    /// <summary>Hastens the syncs for <see cref="IsCompleteInRing"/>, if they are short.</summary>
    public void FetchInRing()
    {
        if (IsCompleteInRing || !HasMostData) return;

        _patientUntil ??= replica.Shard.Now + Patience;
        Pull(Missing);
    }

    /// <summary>Syncs with the past primaries.</summary>
    public void FetchPast(GroupView view)
    {
        if (replica.Shard.Now < _pullPastAt) return;
        _pullPastAt = replica.Shard.Now + PastPullInterval;
        foreach (var node in view.UnsyncedPast.Distinct().Where(replica.Reaches)) replica.Hosted.Pull(node);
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
