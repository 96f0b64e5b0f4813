using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>
/// What a replica is in the ring that its node sees, and how far others may rely on it (docs/design.md#why-there-is-no-leader).
/// </summary>
/// <remarks>
/// A new primary becomes up to date by syncs within its own region, or by a sync with every member. For each primary that is not up to
/// date, a read also asks a fallback. Asking fallbacks in every read would cost one more node, and could still miss the copy. Cassandra
/// adds a joining node to the quorum for its whole transfer, while confirming the ring takes one round trip.
/// <para>
/// A removed node that does not know the new ring answers a read with <c>r=1</c> alone. Asking others would cost the round trip that
/// <c>r=1</c> avoids.
/// </para>
/// </remarks>
internal sealed class ReplicaRole(NodeName self, Replica replica, ReplicaRules rules)
{
    // Peers with which a sync has completed since this replica became a primary: in any ring, in this ring, and those that were up to date.
    private readonly HashSet<NodeName> _synced = [];
    private readonly HashSet<NodeName> _syncedInRing = [];
    private readonly HashSet<NodeName> _syncedUpToDate = [];

    // Up-to-date replicas that see this ring.
    private readonly HashSet<NodeName> _sawRing = [];

    // The number of the last sync request before this replica became a primary.
    private long _requestsBefore;

    private IReadOnlyList<NodeName> _region = [];

    public NodeName Self => self;

    /// <summary>What the other primaries are known to have.</summary>
    public Watermarks Watermarks { get; } = new();

    /// <summary>The partition's primaries, in the order of the preference list.</summary>
    public IReadOnlyList<NodeName> Primaries { get; private set; } = [];

    /// <summary>The other primaries in this node's region. Quorums and their majorities count only these.</summary>
    public IReadOnlyList<NodeName> LocalPrimaries { get; private set; } = [];

    /// <summary>All members of the ring except this node.</summary>
    public IReadOnlyList<NodeName> OtherMembers { get; private set; } = [];

    /// <summary>True if this node is a primary of the partition in the ring that it sees.</summary>
    public bool IsPrimary => Watermarks.IsPrimary;

    /// <inheritdoc cref="ReplicaRules.AcceptsData"/>
    public bool AcceptsData => rules.AcceptsData(this);

    /// <summary>True if the replica may run syncs. A former primary may while it votes, because it needs the basis of each vote.</summary>
    public bool MayFetch => AcceptsData || replica.Voters.IsListed(self);

    /// <summary>
    /// True for a primary that has received everything that the partition held when it became a primary. Until then it coordinates no
    /// removes, and its "not found" is no evidence.
    /// </summary>
    public bool HasSynced { get; private set; }

    /// <summary>
    /// True for an up-to-date replica: a primary that has everything that was acknowledged before it became one. Only such replicas count
    /// towards a read's quorum.
    /// </summary>
    /// <remarks>
    /// The replica must have synced with so many up-to-date replicas that every majority contains one of them. A sync with only one is not
    /// enough: that one may itself lack what the others have acknowledged, so the two would count as one. A fallback that was an
    /// up-to-date primary in the previous ring, and has dropped nothing since, still counts for nodes that do not see the new ring yet.
    /// </remarks>
    public bool IsUpToDate { get; private set; }

    /// <summary>
    /// True for a ring-confirmed primary, whose copy of a write counts as a primary's. So many other up-to-date replicas are known to see
    /// this ring that readers cannot find a majority that does not. Otherwise a reader that still uses the old ring would miss this copy.
    /// </summary>
    public bool IsRingConfirmed { get; private set; }

    /// <summary>
    /// True from a provisional ring (<see cref="ShardView.IsProvisional"/>) until another primary has reported. Until then the replica
    /// does not know whether it has been alone in a new cluster, or cut off from an existing one.
    /// </summary>
    public bool WasAlone { get; set; }

    /// <summary>True until the replica has synced, is up to date and is ring-confirmed. None of the three implies another.</summary>
    public bool IsNew => !(HasSynced && IsUpToDate && IsRingConfirmed);

    /// <summary>True if a sync has completed with a peer that saw this ring.</summary>
    public bool HasSyncedInRing(NodeName peer) => _syncedInRing.Contains(peer);

    /// <summary>True for a member of this node's region.</summary>
    public bool IsLocal(NodeName node) => _region.Contains(node);

    /// <summary>
    /// This node sees a new ring. Returns true if the sync state was reset, because the replica is or was a fallback, or is alone.
    /// </summary>
    /// <param name="ringVersion">Its version.</param>
    /// <param name="primaries">The partition's primaries in that ring.</param>
    /// <param name="otherMembers">All members of that ring except this node. The replicas of a shard share the list.</param>
    /// <param name="region">The members in this node's region.</param>
    /// <param name="requestsSoFar">The number of the last sync request.</param>
    public bool ChangeRing(
        long ringVersion, IReadOnlyList<NodeName> primaries, IReadOnlyList<NodeName> otherMembers, IReadOnlyList<NodeName> region,
        long requestsSoFar)
    {
        var wasPrimary = IsPrimary;
        Watermarks.ChangeRing(ringVersion, self, primaries);
        Primaries = primaries;
        OtherMembers = otherMembers;
        (_region, LocalPrimaries) = (region, [.. Watermarks.OtherPrimaries.Where(region.Contains)]);
        _sawRing.Clear();
        _syncedInRing.Clear();
        WasAlone &= IsPrimary && primaries.Count > 1;
        if (IsPrimary && wasPrimary && OtherMembers.Count > 0) return false;
        _synced.Clear();
        _syncedUpToDate.Clear();
        _requestsBefore = requestsSoFar;
        HasSynced = IsPrimary && OtherMembers.Count == 0;
        IsUpToDate = HasSynced || (IsUpToDate && wasPrimary);
        IsRingConfirmed = HasSynced;
        return true;
    }

    /// <summary>After a restart: this replica had synced in this ring. It may have missed changes since, but it is not empty.</summary>
    /// <param name="ringVersion">The ring.</param>
    /// <param name="isUpToDate">Whether it was an up-to-date replica.</param>
    /// <param name="isRingConfirmed">Whether it was ring-confirmed.</param>
    public void Resume(long ringVersion, bool isUpToDate, bool isRingConfirmed)
    {
        if (!IsPrimary || ringVersion != Watermarks.RingVersion) return;
        HasSynced = true;
        IsUpToDate |= isUpToDate;
        IsRingConfirmed |= isRingConfirmed;
    }

    /// <summary>The replica has all that a majority of the former voters had. That needs no other synced primary.</summary>
    public void NoteHandover() => HasSynced |= IsPrimary;

    /// <summary>A fallback deletes data, so readers that still use an older ring can no longer rely on it.</summary>
    public void NoteDrop() => IsUpToDate = false;

    /// <summary>A peer has reported its state.</summary>
    public void NoteStamp(NodeName from, Stamp stamp)
    {
        if (WasAlone && stamp.IsPrimary && stamp.RingVersion == Watermarks.RingVersion)
        {
            // In a new cluster, no other primary can have synced before it has asked this one.
            if (stamp.HasSynced) HasSynced = IsUpToDate = IsRingConfirmed = false;
            WasAlone = false;
        }

        if (!IsPrimary || IsRingConfirmed || !stamp.IsUpToDate || stamp.RingVersion != Watermarks.RingVersion) return;
        if (!Vouches(from) || !_sawRing.Add(from)) return;

        // A majority of the N primaries, so that readers with another ring cannot find a majority. 2 of 3, and 2 of 2.
        IsRingConfirmed = _sawRing.Count >= ((LocalPrimaries.Count + 1) / 2) + 1;
    }

    /// <summary>Everything that a peer had when it answered a sync request is durable here.</summary>
    public void NoteSync(NodeName peer, long request, Stamp stamp)
    {
        if (request <= _requestsBefore) return;
        _synced.Add(peer);
        if (!IsPrimary) return;
        var isCurrent = stamp.RingVersion == Watermarks.RingVersion;
        if (isCurrent) _syncedInRing.Add(peer);
        if (isCurrent && stamp.IsUpToDate && Vouches(peer)) _syncedUpToDate.Add(peer);
        HasSynced |= HasAllMembers(_synced) || (isCurrent && stamp is { IsPrimary: true, HasSynced: true });

        // A member that does not see this ring yet still takes part in writes and reads by an older one.
        var hasAll = HasAllMembers(_syncedInRing);
        IsUpToDate |= hasAll || _syncedUpToDate.Count >= rules.UpToDateNeeded(LocalPrimaries.Count);
        IsRingConfirmed |= hasAll;
    }

    private bool HasAllMembers(HashSet<NodeName> nodes) => nodes.Count >= OtherMembers.Count && OtherMembers.All(nodes.Contains);

    /// <summary>
    /// Only replicas of this region know what it has acknowledged. With regions, the region of a removed node is unknown.
    /// </summary>
    private bool Vouches(NodeName peer) => rules.Vouches(IsLocal(peer) || OtherMembers.All(IsLocal));
}
