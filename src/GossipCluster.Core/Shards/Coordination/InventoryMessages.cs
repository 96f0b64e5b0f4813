using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>Asks a shard of which partitions it holds something. Both shards own the partition of the address.</summary>
/// <param name="Call">The caller's number.</param>
/// <param name="Ring">The version of the caller's ring.</param>
internal sealed record InventoryRequest(ulong Call, long Ring) : CoordinationMessage(Call)
{
    public static readonly Form<InventoryRequest> Form =
        Fields(Varint, Long, (call, ring) => new InventoryRequest(call, ring), m => (m.Call, m.Ring));
}

/// <summary>The answer of one shard to an <see cref="InventoryRequest"/>.</summary>
/// <param name="Call">From the request.</param>
/// <param name="ShardCount">How many shards the node has.</param>
/// <param name="Ring">The version of its ring.</param>
/// <param name="RefusedUpTo">It starts no more attempts of writes with ids up to then.</param>
/// <param name="Held">The partitions with a replica that is not empty. A caller with the same ring is not told of primaries.</param>
internal sealed record InventoryReply(ulong Call, int ShardCount, long Ring, long RefusedUpTo, IReadOnlyList<int> Held)
    : CoordinationMessage(Call)
{
    public static readonly Form<InventoryReply> Form = Fields(
        Varint, Number(1, Partitions.CountMax, "a number of shards"), Long, Long,
        ListOf(Number(0, Partitions.CountMax - 1, "a partition"), Partitions.CountMax), Appended(Milliseconds(0, int.MaxValue)),
        (call, shards, ring, refused, held, uptime) => new InventoryReply(call, shards, ring, refused, held) { Uptime = uptime },
        m => (m.Call, m.ShardCount, m.Ring, m.RefusedUpTo, m.Held, m.Uptime));

    /// <summary>How long the shard has been running; null if the sender or the receiver is of the previous release.</summary>
    public TimeSpan? Uptime { get; init; }
}
