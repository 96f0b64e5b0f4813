using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.AntiEntropy;

/// <summary>The hash of a replica's address, ring and clock. Primaries with equal digests have the same changes.</summary>
internal readonly record struct ReplicaDigest(ReplicaAddress Replica, ulong Hash);

/// <summary>The messages between the sync schedules of two nodes. Any message may be lost, duplicated or delayed.</summary>
/// <param name="Number">The sender's number for the exchange. The reply has the same number.</param>
internal abstract record SummaryMessage(ulong Number)
{
    private static readonly Form<ReplicaAddress> Address = Fields(
        Forms.Number(1, ReplicaAddress.NMax, "n_val"), Forms.Number(0, Partitions.CountMax - 1, "a partition"),
        (n, partition) => new ReplicaAddress(n, partition), address => (address.N, address.Partition));

    private static readonly Form<IReadOnlyList<ReplicaDigest>> Digests = ListOf(
        Fields(Address, Fixed64, (replica, hash) => new ReplicaDigest(replica, hash), digest => (digest.Replica, digest.Hash)),
        ReplicaAddress.NMax * Partitions.CountMax);

    public static Form<SummaryMessage> Form { get; } = Versioned("a summary", 1, Union<SummaryMessage>(
        "a summary or its reply",
        (1, Fields(
            Varint, Digests, Fixed64, (number, listed, rest) => new Summary(number, listed, rest), m => (m.Number, m.Listed, m.Rest))),
        (2, Fields(
            Varint, Digests, Flag,
            (number, digests, isRestEqual) => new SummaryReply(number, digests, isRestEqual), m => (m.Number, m.Digests, m.IsRestEqual)))));
}

/// <summary>Compares all replicas of which both nodes are primaries.</summary>
/// <param name="Number">The number of the exchange.</param>
/// <param name="Listed">The digests of the replicas that seem to differ.</param>
/// <param name="Rest">The sum of all other digests.</param>
internal sealed record Summary(ulong Number, IReadOnlyList<ReplicaDigest> Listed, ulong Rest) : SummaryMessage(Number);

/// <summary>The answer to a <see cref="Summary"/>.</summary>
/// <param name="Number">From the summary.</param>
/// <param name="Digests">The sender's digests of the listed replicas, and of all others if their sum differs.</param>
/// <param name="IsRestEqual">True if the sum is equal.</param>
internal sealed record SummaryReply(ulong Number, IReadOnlyList<ReplicaDigest> Digests, bool IsRestEqual) : SummaryMessage(Number);
