using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Shards;

/// <summary>Messages between a node and its shards, apart from requests. All of them are local.</summary>
internal static class ShardProtocol
{
    /// <summary>From the node, as the first message: what was read from disk.</summary>
    public sealed record Adopt(
        IReadOnlyDictionary<ReplicaAddress, Replica> Replicas, ImmutableDictionary<string, ReadOnlyMemory<byte>> Facts, long Position) : INoSerializationVerificationNeeded;

    /// <summary>From the node: the replica id to use for new changes.</summary>
    public sealed record Assume(ReplicaId Identity) : INoSerializationVerificationNeeded;

    /// <summary>From the node: the actors that get the shard's reports.</summary>
    public sealed record ReportTo(IActorRef PairwiseSync, IActorRef HintedHandoff) : INoSerializationVerificationNeeded;

    /// <summary>From a shard to one of these actors.</summary>
    public sealed record Reported(RepairReport Report) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>From one of these actors to a shard.</summary>
    public sealed record Ordered(RepairOrder Order) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>From a shard that has restarted and read its replicas back. It needs the current state of the node.</summary>
    public sealed record Restarted(int Shard) : INoSerializationVerificationNeeded;

    /// <summary>Checks that the shard works. The shard answers with the same message once it has read its replicas back.</summary>
    public sealed record Probe : INoSerializationVerificationNeeded
    {
        public static readonly Probe Instance = new();
    }

    /// <summary>
    /// From the node, which no longer accepts requests. Answered by <see cref="Drained"/> when no request is in progress, everything is on
    /// disk, and all reachable nodes have it, or after <paramref name="Handoff"/>.
    /// </summary>
    public sealed record Drain(TimeSpan Handoff) : INoSerializationVerificationNeeded;

    /// <summary>The shard has finished draining.</summary>
    /// <param name="Shard">The shard's index.</param>
    /// <param name="Lacking">Replicas whose data some reachable node still lacks.</param>
    /// <param name="Kept">Replicas whose data only unreachable nodes lack.</param>
    public sealed record Drained(int Shard, int Lacking, int Kept) : INoSerializationVerificationNeeded;
}
