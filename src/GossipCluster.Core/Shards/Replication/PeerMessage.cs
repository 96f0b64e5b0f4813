using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Shards.Replication;

/// <summary>What a replica reports about itself in most messages: its durable clock and its role.</summary>
/// <param name="Clock">Its durable clock.</param>
/// <param name="RingVersion">The version of the ring that it sees.</param>
/// <param name="IsPrimary">True if it is a primary of the partition in that ring.</param>
/// <param name="HasSynced">True if it has everything that a synced primary had when this replica became a primary. It has never
/// acknowledged what it still lacks.</param>
/// <param name="IsUpToDate">True if it represents one of the partition's primaries, in this ring or in the previous one: see <see
/// cref="ReplicaRole.IsUpToDate"/>.</param>
/// <param name="IsRingConfirmed">True if its copy of a write counts as a primary's: see <see
/// cref="ReplicaRole.IsRingConfirmed"/>.</param>
public sealed record Stamp(DotSet Clock, long RingVersion, bool IsPrimary, bool HasSynced, bool IsUpToDate = false, bool IsRingConfirmed = false);

/// <summary>
/// Identifies a request of one replica object, so that answers to its earlier requests or to an earlier incarnation can be recognized.
/// </summary>
/// <param name="Incarnation">A random number, the same for all requests of the object.</param>
/// <param name="Number">Counts the requests.</param>
public readonly record struct RequestNumber(ulong Incarnation, long Number);

/// <summary>The messages between replicas of one partition. Any message may be lost, duplicated, delayed or reordered.</summary>
public abstract record PeerMessage
{
    private PeerMessage()
    {
    }

    /// <summary>From a coordinator: join writes, and earlier writes to their keys that the receiver may lack.</summary>
    /// <param name="Records">For each key the earlier writes, oldest first, and then the write's own delta, if it has one.</param>
    /// <param name="IsWhole">False if earlier writes may be missing. Then the answer does not count: rule 8 (causal order).</param>
    public abstract record Copies(IReadOnlyList<Record> Records, bool IsWhole) : PeerMessage
    {
        /// <summary>The coordinator's numbers for the writes.</summary>
        public abstract IReadOnlyList<ulong> Ops { get; }
    }

    /// <summary>The copy of one write. Answered by <see cref="Replicated"/>.</summary>
    public sealed record Replicate(ulong Op, IReadOnlyList<Record> Records, bool IsWhole) : Copies(Records, IsWhole)
    {
        /// <inheritdoc/>
        public override IReadOnlyList<ulong> Ops => [Op];
    }

    /// <summary>The copies of several writes. Answered by <see cref="ReplicatedAll"/> if that answer counts.</summary>
    public sealed record ReplicateAll(IReadOnlyList<ulong> Ops, IReadOnlyList<Record> Records, bool IsWhole) : Copies(Records, IsWhole)
    {
        /// <inheritdoc/>
        public override IReadOnlyList<ulong> Ops { get; } = Ops;
    }

    /// <summary>Writes for another region, without their past. No answer.</summary>
    /// <param name="Records">The deltas, and the compactions of ids that they use.</param>
    /// <param name="ToGateway">True if the receiver passes them on to the other primaries of its region.</param>
    public sealed record Relay(IReadOnlyList<Record> Records, bool ToGateway = true) : PeerMessage;

    /// <summary>The write is joined and durable.</summary>
    /// <param name="Op">From the request.</param>
    /// <param name="Counts">True if this is an acknowledgement.</param>
    /// <param name="Stamp">The state of the answering replica.</param>
    public sealed record Replicated(ulong Op, bool Counts, Stamp Stamp) : PeerMessage;

    /// <summary>Acknowledges several writes that became durable together. It stands for one <see cref="Replicated"/> for each.</summary>
    public sealed record ReplicatedAll(IReadOnlyList<ulong> Ops, Stamp Stamp) : PeerMessage;

    /// <summary>
    /// From a primary: its clock, to request what it lacks. Answered by <see cref="SyncPart"/> or <see cref="TransferNeeded"/>.
    /// </summary>
    /// <param name="Request">Returned with the answer.</param>
    /// <param name="Stamp">The state of the requesting replica.</param>
    public sealed record SyncRequest(RequestNumber Request, Stamp Stamp) : PeerMessage;

    /// <summary>Some of what the requester lacks, or nothing if it lacks nothing.</summary>
    /// <param name="Request">From the request.</param>
    /// <param name="Records">Each can be applied without the others.</param>
    /// <param name="IsComplete">False if there is more. The requester asks again once these records are durable.</param>
    /// <param name="Stamp">The state of the answering replica.</param>
    public sealed record SyncPart(RequestNumber Request, IReadOnlyList<Record> Records, bool IsComplete, Stamp Stamp) : PeerMessage;

    /// <summary>Only a full transfer can provide what the requester lacks. Answered by <see cref="TransferRequest"/>.</summary>
    public sealed record TransferNeeded(Stamp Stamp) : PeerMessage;

    /// <summary>Requests the chunk of a full transfer that starts at a key. Answered by <see cref="TransferPart"/>.</summary>
    /// <param name="Transfer">The transfer to resume, or 0. If the sender no longer has that transfer, it starts a new one.</param>
    /// <param name="From">The index of the first key that is not yet durable at the requester.</param>
    public sealed record TransferRequest(ulong Transfer, int From) : PeerMessage;

    /// <summary>A chunk of a full transfer, or its end.</summary>
    public sealed record TransferPart(Record Record, Stamp Stamp) : PeerMessage;

    /// <summary>From a fallback: it has changes that the receiver may lack. Answered by <see cref="SyncRequest"/>.</summary>
    public sealed record Offer(Stamp Stamp) : PeerMessage;

    /// <summary>From a coordinator: a write waits until the receiver has its changes. Answered by <see cref="SyncRequest"/>.</summary>
    public sealed record Hurry(Stamp Stamp) : PeerMessage;

    /// <summary>To a fallback that still uses the old names of changes: their new names. No answer.</summary>
    public sealed record IdCompactions(IReadOnlyList<Record> Records) : PeerMessage;

    /// <summary>
    /// Requests the replica's state, once everything that had reached it is durable. Answered by <see cref="StampReply"/>.
    /// </summary>
    /// <param name="Number">Returned with the answer.</param>
    public sealed record StampRequest(ulong Number) : PeerMessage;

    /// <summary>The replica's state. It includes everything that had reached the replica before the request.</summary>
    /// <param name="Number">From the request: an answer to an earlier request may arrive late.</param>
    /// <param name="Stamp">The state of the answering replica.</param>
    /// <param name="Items">Its <see cref="Data.Replicas.Replica.ComparableRoot"/>.</param>
    /// <param name="RefusedUpTo">The node refuses writes with ids from before then (<see cref="WriteId.MadeAt"/>).</param>
    public sealed record StampReply(ulong Number, Stamp Stamp, UInt128 Items, long RefusedUpTo) : PeerMessage
    {
        /// <summary>How long the node has been running; null if the sender or the receiver is of the previous release.</summary>
        public TimeSpan? Uptime { get; init; }
    }

    /// <summary>The sender's current state. No answer.</summary>
    public sealed record Know(Stamp Stamp) : PeerMessage;

    /// <summary>Read repair: the state of a key, for a replica that a reader found to lack part of it. No answer.</summary>
    public sealed record Repair(Record KeyState) : PeerMessage;

    /// <summary>The sender has lost the row of a cold key. Answered by <see cref="Repair"/>, if the receiver can list the dots.</summary>
    /// <param name="Key">The key.</param>
    /// <param name="Clock">The sender's clock.</param>
    public sealed record RowRequest(Key Key, DotSet Clock) : PeerMessage;
}
