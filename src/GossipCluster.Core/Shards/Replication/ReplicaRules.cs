using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>The rules by which a replica deals with its peers, each in one place.</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class ReplicaRules
{
    /// <summary>The unbroken rules.</summary>
    public static readonly ReplicaRules Default = new();

    /// <summary>Only a primary in its own ring accepts what peers send: rule 7 (ring version).</summary>
    public virtual bool AcceptsData(ReplicaRole role) => role.IsPrimary;

    /// <summary>A replica coordinates removes only after it has received everything that existed.</summary>
    public virtual bool MayRemove(ReplicaRole role) => role.IsPrimary && role.HasSynced;

    /// <summary>So many of the N primaries that every majority contains one of them. 2 of 3, and 1 of 2.</summary>
    public virtual int UpToDateNeeded(int otherPrimaries) => (otherPrimaries + 2) / 2;

    /// <summary>Only a replica of the own region counts towards the majority that makes a new primary up to date.</summary>
    public virtual bool Vouches(bool isLocal) => isLocal;

    /// <summary>Records a reported clock. Returns false if it does not count: rule 7 (ring version).</summary>
    public virtual bool Learn(Watermarks watermarks, Replica replica, NodeName from, Stamp stamp) =>
        watermarks.Learn(from, replica.Resolve(stamp.Clock), stamp.RingVersion, stamp.IsPrimary);

    /// <summary>Collects the earlier writes that must travel with a delta: rule 8 (causal order).</summary>
    public virtual bool TryPast(Replica replica, Delta delta, DotSet known, List<Record> past, PastLimit? limit) =>
        replica.TryPast(delta, known, past, limit);

    /// <summary>The same for a write that has no durable delta.</summary>
    public virtual bool TryPast(Replica replica, Key key, DotSet known, List<Record> past, PastLimit? limit) =>
        replica.TryPast(key, known, past, limit);

    /// <summary>A change of another node has come from another disk. An own change may have reached none: rule 8 (causal order).</summary>
    public virtual bool MayBeOnlyHere(bool isOwn) => isOwn;

    /// <summary>An early copy may never have reached the disk of its writer (see <c>EarlyCopies</c>).</summary>
    public virtual DotSet MayBeEarlyCopies(DeltaLog log) => log.Unconfirmed.ToSet();

    /// <summary>Returns the state of a key with every change to it that a peer lacks: rule 4 (key state).</summary>
    public virtual Record? RepairOf(Replica replica, Key key, DotSet peerClock) => replica.RepairOf(key, peerClock);

    /// <summary>A full transfer sends the state of one moment, however the replica has changed since.</summary>
    public virtual FrozenReplica StateToSend(Replica replica, FrozenReplica frozen) => frozen;

    /// <summary>If the disk refuses dots that peers may have, the replica takes a new id: rule 6 (replica ids).</summary>
    public virtual bool RetiresId(bool hasSentDots) => hasSentDots;

    /// <summary>Retired ids are compacted only if all members have the same changes of them.</summary>
    public virtual bool MayCompact(bool allAgree) => allAgree;

    /// <summary>Writes are settled only if this replica has everything that the other members had when they refused them.</summary>
    public virtual bool MaySettle(bool hasAll) => hasAll;

    /// <summary>A node's answer settles writes only if all messages of its earlier processes had arrived when the round began.</summary>
    public virtual bool SpeaksForEarlierProcesses(TimeSpan uptimeAtRoundStart, TimeSpan messageLifetimeMax) =>
        uptimeAtRoundStart >= messageLifetimeMax;

    /// <summary>Expired data is deleted only up to the time that the clocks of all members have passed.</summary>
    public virtual long PassedUpTo(long ofAllMembers) => ofAllMembers;

    /// <summary>Null: a cover names the items that its writer has, and no later ones (see <see cref="Covers"/>).</summary>
    public virtual Func<DotSet, DotSet>? BreakCover => null;

    /// <summary>A write is refused once its time for retries is over.</summary>
    public virtual bool IsExpired(WriteId id, long refusedUpTo) => !id.IsOfNode && id.MadeAt <= refusedUpTo;

    /// <summary>A former primary deletes nothing before it knows that other voters have taken its place.</summary>
    public virtual bool MayDelete(bool isVoter) => !isVoter;
}
