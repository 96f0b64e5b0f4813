using Akka.Actor;
using GossipCluster.Core.Causality;

namespace GossipCluster.Actors.Links;

/// <summary>The kind of a message between two nodes. The numbers are on the wire and never change.</summary>
public enum MessageKind : byte
{
    /// <summary>Never sent. For subscribers that only want <see cref="LinkProtocol.ReachabilityChanged"/>.</summary>
    None = 0,

    /// <summary>A message from a replica to the same replica on another node.</summary>
    Replica = 1,

    /// <summary>A coordinator's request to another node, or the reply.</summary>
    Coordination = 2,

    /// <summary>Ring, bucket types and node facts: a digest, or entries.</summary>
    Metadata = 3,

    // 4 was used by earlier versions.

    /// <summary>Between the audits of one replica on two nodes.</summary>
    Audit = 5,

    /// <summary>A metadata update or load report on its way to all nodes.</summary>
    Dissemination = 6,

    /// <summary>The trace to which the next message to the same replica belongs.</summary>
    Trace = 7,

    /// <summary>See <see cref="Broadcasts"/>.</summary>
    Broadcast = 8,

    /// <summary>The origin of the sender's cluster: the first message of frames to a node that is not reachable yet.</summary>
    Origin = 9,

    /// <summary>See <see cref="ClusterClock"/>. It ends a frame, once in each heartbeat interval.</summary>
    Clock = 10,

    /// <summary>Between the sync schedules of two nodes: a summary of the replicas that they share, or its reply.</summary>
    Summary = 11,

    /// <summary>A <see cref="Core.Cluster.Membership.RemovalReport"/>.</summary>
    Removal = 12,

    /// <summary>Between the failure detectors of two nodes. The links handle it themselves.</summary>
    Detection = 13,

    /// <summary>The load of the sender, as a <see cref="LinkProtocol.Post"/>.</summary>
    Load = 14,

    /// <summary>The <see cref="Core.Cluster.Placement.MemoryReport"/> of the sender, as a <see cref="LinkProtocol.Post"/>.</summary>
    Memory = 15,
}

/// <summary>The priority of a message.</summary>
public enum Lane : byte
{
    /// <summary>Goes first, because a client waits: writes, acknowledgements, reads, metadata.</summary>
    Foreground,

    /// <summary>Sync, handoff, transfer.</summary>
    Background,
}

/// <summary>Messages between the links of a node and its other actors. All are local; <see cref="LinkFrame"/> crosses the wire.</summary>
/// <remarks>
/// Links deliver at most once, and in order within a lane. Messages on the way to a node that fails are lost. The protocols above repeat or repair.
/// </remarks>
public static class LinkProtocol
{
    /// <summary>To the links: send this to a node. It is dropped and counted if the queue is full or the address is unknown. No reply.</summary>
    /// <param name="To">A ring member other than this node.</param>
    /// <param name="Kind">Selects the receiver on that node.</param>
    /// <param name="Lane">Its priority.</param>
    /// <param name="Body">Must not change after sending.</param>
    public sealed record Send(NodeName To, MessageKind Kind, Lane Lane, ReadOnlyMemory<byte> Body) : INoSerializationVerificationNeeded;

    /// <summary>To the links: send many messages in the form of <see cref="MessageRun"/>. The links then own the bytes. No reply.</summary>
    public sealed record SendRun(NodeName To, Lane Lane, PooledBytes Run) : INoSerializationVerificationNeeded;

    /// <summary>To the links: a shard waits for answers, so links on demand must notice a peer that hangs. No reply.</summary>
    /// <param name="For">How long that holds without another such message.</param>
    public sealed record RequestsAreOpen(TimeSpan For) : INoSerializationVerificationNeeded;

    /// <summary>To the links: give this to each peer when its link next opens, unless that link is permanent. No reply.</summary>
    /// <param name="Kind">Selects the receiver, and the earlier notice that this one replaces.</param>
    /// <param name="Body">A few bytes. Must not change after sending.</param>
    public sealed record Post(MessageKind Kind, ReadOnlyMemory<byte> Body) : INoSerializationVerificationNeeded;

    /// <summary>From the links to subscribers of <see cref="MessageKind.Dissemination"/>: the links of all nodes must get this.</summary>
    public sealed record Spread(ReadOnlyMemory<byte> Body) : INoSerializationVerificationNeeded;

    /// <summary>To the links: what those of another node have spread. No reply.</summary>
    public sealed record SpreadBy(NodeName Origin, ReadOnlyMemory<byte> Body) : INoSerializationVerificationNeeded;

    /// <summary>To the links: <see cref="MessageKind.Replica"/>, <see cref="MessageKind.Coordination"/>, <see cref="MessageKind.Audit"/> and <see cref="MessageKind.Trace"/> go to the shard of their partition, as <see cref="Arrived"/>. No reply.</summary>
    public sealed record RouteToShards(System.Collections.Immutable.ImmutableArray<IActorRef> Shards) : INoSerializationVerificationNeeded;

    /// <summary>From the links to a shard: all messages of one frame for this shard, in order.</summary>
    /// <param name="From">The sender.</param>
    /// <param name="MessageRun">The messages.</param>
    /// <param name="ClockAhead">
    /// How far the sender's clock is ahead of <see cref="NodeClock"/> at most; may be negative. It comes from two frames that crossed (Cristian, "Probabilistic clock
    /// synchronization", 1989): it can be too high by the time that both were on the way, and is never too low.
    /// </param>
    /// <param name="Frame">Holds the bytes of the messages. The shard releases it when it has decoded them.</param>
    public sealed record Arrived(NodeName From, Envelope[] MessageRun, TimeSpan ClockAhead, PooledBytes Frame)
        : INoSerializationVerificationNeeded;

    /// <summary>A message for a replica.</summary>
    /// <param name="Kind">Replica, Coordination, Audit or Trace.</param>
    /// <param name="Replica">The replica.</param>
    /// <param name="Body">The message.</param>
    public readonly record struct Envelope(MessageKind Kind, Core.Shards.Hosting.ReplicaAddress Replica, ReadOnlyMemory<byte> Body)
    {
        /// <summary>True if it has only the first bytes, because the node had no memory for the rest.</summary>
        public bool IsCut { get; init; }
    }

    /// <summary>To the links: send me messages of this kind, as <see cref="Delivered"/>, and each <see cref="ReachabilityChanged"/>. One for each reachable node comes at once.</summary>
    public sealed record Subscribe(MessageKind Kind, IActorRef Subscriber) : INoSerializationVerificationNeeded;

    /// <summary>To the links: this node expects an answer from an address that may have no link yet. If the address is connected and does not answer, its connections are reset. No reply.</summary>
    public sealed record Asked(Address Address) : INoSerializationVerificationNeeded;

    /// <summary>To the links: that address has answered. No reply.</summary>
    public sealed record Answered(Address Address) : INoSerializationVerificationNeeded;

    /// <summary>From the links to subscribers of its kind: a message.</summary>
    public sealed record Delivered(NodeName From, MessageKind Kind, ReadOnlyMemory<byte> Body) : INoSerializationVerificationNeeded;

    /// <summary>From the links to subscribers of metadata: they have ignored a frame, because the name of its sender is in use.</summary>
    /// <param name="Node">The name.</param>
    /// <param name="Address">Where the sender listens.</param>
    /// <param name="Holder">Where the process listens that is reachable under the name.</param>
    public sealed record SecondProcess(NodeName Node, string Address, string Holder) : INoSerializationVerificationNeeded;

    /// <summary>From the links to the subscribers of metadata: a member from before 0.6 is running. Its frames are ignored.</summary>
    public sealed record OldMember(NodeName Node) : INoSerializationVerificationNeeded;

    /// <summary>From the links to all subscribers: a node became reachable or unreachable. A node counts as unreachable until frames arrive in both directions.</summary>
    public sealed record ReachabilityChanged(NodeName Node, bool IsReachable) : INoSerializationVerificationNeeded;
}
