using System.Collections.Concurrent;
using Akka.Actor;
using GossipCluster.Actors.Dissemination;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Load;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Removal;
using GossipCluster.Actors.Storage;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Hosting;

/// <summary>What the actors of a node need: settings, and the objects that they share with the process.</summary>
/// <param name="Node">This node.</param>
/// <param name="Directory">Ring and bucket types, for reading without waiting.</param>
/// <param name="Store">Takes the requests of clients.</param>
/// <param name="Replicator">Of Akka.DistributedData; null to do without.</param>
public sealed record NodeParts(LocalNode Node, ClusterDirectory Directory, NodeStore Store, IActorRef? Replicator)
{
    /// <summary>Settings of the storage. The configuration of its plugins must come from the same settings.</summary>
    public StorageOptions Storage { get; init; } = new();

    /// <summary>Settings of the links.</summary>
    public LinkOptions Links { get; init; } = new();

    /// <summary>Opens direct connections to other nodes; null to send all frames through Akka.Remote.</summary>
    public IFrameTransport? Frames { get; init; }

    /// <summary>Settings of the shards.</summary>
    public ShardOptions Shards { get; init; } = new();

    /// <summary>Settings of the metadata.</summary>
    public MetadataOptions Metadata { get; init; } = new();

    /// <summary>Settings of dissemination.</summary>
    public DisseminationSettings Dissemination { get; init; } = new();

    /// <summary>Settings of the membership.</summary>
    public MembershipOptions Membership { get; init; } = new();

    /// <summary>Receives the last load report of each node: <see cref="NodeCluster.Loads"/>.</summary>
    public ConcurrentDictionary<NodeName, ReceivedLoad> Loads { get; init; } = [];

    /// <summary>Receives the last memory report of each node: <see cref="NodeCluster.MemoryReports"/>.</summary>
    public MemoryReports MemoryReports { get; init; } = new();

    /// <summary>How long a member must be unreachable before the cluster removes it; null if it never does.</summary>
    public TimeSpan? RemoveDeadAfter { get; init; }

    /// <summary>Receives the plans for unreachable members: <see cref="NodeCluster.Removals"/>.</summary>
    public RemovalPlans Removals { get; init; } = new();

    /// <summary>Sends to all other nodes for the process.</summary>
    public Broadcasts Broadcasts { get; init; } = new();

    /// <summary>The time of day for data.</summary>
    public ClusterClock Clock { get; init; } = new(TimeProvider.System);

    /// <summary>Checks whether the parts of the node answer.</summary>
    public PartHealth Health { get; init; } = new();

    /// <summary>What the process remembers of its earlier ActorSystems.</summary>
    public MembershipHistory History { get; init; } = MembershipHistory.None;

    /// <summary>The number of shards: as set, else one for two processor cores.</summary>
    public int ShardCount => Shards.ShardCount > 0 ? Shards.ShardCount : Math.Clamp(Environment.ProcessorCount / 2, 1, 64);
}
