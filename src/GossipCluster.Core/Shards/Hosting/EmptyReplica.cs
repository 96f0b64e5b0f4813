using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>Stands for the replica of a node that is no primary of a partition and holds nothing of it.</summary>
/// <param name="RingVersion">The ring that the node sees.</param>
/// <param name="RefusedUpTo">The node starts no more attempts of writes with ids up to then.</param>
/// <param name="Uptime">How long the node has been running; null if it or the asking node is of the previous release.</param>
internal readonly record struct EmptyReplica(long RingVersion, long RefusedUpTo, TimeSpan? Uptime)
{
    private static readonly UInt128 Root = new MerkleTree().Root;

    public Stamp Stamp => new(DotSet.Empty, RingVersion, IsPrimary: false, HasSynced: false);

    /// <summary>True for the questions that all members get. Only these have an answer here.</summary>
    public static bool Understands(object message) =>
        message is PeerMessage.StampRequest or PeerMessage.SyncRequest or CoordinationMessage.ClockRequest or BallotsRequest;

    /// <summary>What a real replica would answer; null if it would be silent.</summary>
    public object? Answer(object question) => question switch
    {
        PeerMessage.StampRequest request => new PeerMessage.StampReply(request.Number, Stamp, Root, RefusedUpTo) { Uptime = Uptime },
        PeerMessage.SyncRequest request => new PeerMessage.SyncPart(request.Request, [], IsComplete: true, Stamp),
        CoordinationMessage.ClockRequest request => new CoordinationMessage.ClockReply(request.Call, DotSet.Empty, []),
        BallotsRequest request => request.Ring == RingVersion ? new BallotsReply(request.Call, [], DotSet.Empty) : null,
        _ => throw new ArgumentException($"An empty replica cannot answer {question.GetType().Name}.", nameof(question)),
    };
}
