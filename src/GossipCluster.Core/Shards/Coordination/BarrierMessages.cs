using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>A replica of the caller, and the hash of its durable clock.</summary>
internal readonly record struct AskedReplica(int N, int Partition, ulong ClockHash);

/// <summary>The durable clock of the replica at a place of the request.</summary>
internal readonly record struct OtherClock(int Place, DotSet Clock);

/// <summary>The barriers of several replicas in one question. Answered by <see cref="BarriersReply"/>.</summary>
/// <param name="Call">The caller's number.</param>
/// <param name="RingVersion">The ring in which the replicas must be up to date.</param>
/// <param name="Replicas">The replicas. The message is addressed to the first.</param>
internal sealed record BarriersRequest(ulong Call, long RingVersion, IReadOnlyList<AskedReplica> Replicas) : CoordinationMessage(Call)
{
    public const int ReplicasMax = QuorumProperties.NMax * Partitions.CountMax;

    private static readonly Form<AskedReplica> Replica = Fields(
        Number(1, QuorumProperties.NMax, "n_val"), Number(0, Partitions.CountMax - 1, "a partition"), Fixed64,
        (n, partition, hash) => new AskedReplica(n, partition, hash), asked => (asked.N, asked.Partition, asked.ClockHash));

    public static readonly Form<BarriersRequest> Form = Fields(
        Varint, Long, ListOf(Replica, ReplicasMax),
        (call, ring, replicas) => new BarriersRequest(call, ring, replicas), m => (m.Call, m.RingVersion, m.Replicas));
}

/// <summary>The clocks that differ from the caller's.</summary>
/// <param name="Call">From the request.</param>
/// <param name="OwnsAll">False if the node has the replicas in several shards. The caller must then ask for each.</param>
/// <param name="Behind">True if a replica may lack something, or sees another ring.</param>
/// <param name="Clocks">The clocks that have another hash.</param>
internal sealed record BarriersReply(ulong Call, bool OwnsAll, bool Behind, IReadOnlyList<OtherClock> Clocks) : CoordinationMessage(Call)
{
    private static readonly Form<OtherClock> Clock = Fields(
        Number(0, BarriersRequest.ReplicasMax, "the place of a replica"), DotSet.Form,
        (place, clock) => new OtherClock(place, clock), other => (other.Place, other.Clock));

    public static readonly Form<BarriersReply> Form = Fields(
        Varint, Flag, Flag, ListOf(Clock, BarriersRequest.ReplicasMax),
        (call, ownsAll, behind, clocks) => new BarriersReply(call, ownsAll, behind, clocks), m => (m.Call, m.OwnsAll, m.Behind, m.Clocks));
}
