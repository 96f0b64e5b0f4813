using System.ComponentModel.DataAnnotations;
using GossipCluster.Core.Cluster.Dissemination;

namespace GossipCluster.Actors.Dissemination;

/// <summary>How updates travel from this node to all others. All nodes should use the same route; where they do not, digests deliver what is missing.</summary>
public sealed record DisseminationSettings
{
    /// <summary>Where these settings are.</summary>
    public const string Section = "gossip-cluster:dissemination";

    /// <summary>The route: to each member over links, through Akka's DistributedPubSub, or along a tree over partial views.</summary>
    /// <value>Default: auto, which uses the tree above 50 members.</value>
    public DisseminationRoute Route { get; init; } = DisseminationRoute.Auto;

    /// <summary>How often this node sends a digest of recent updates to a random member.</summary>
    /// <value>100 ms to 1 minute. Default: 5 s.</value>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan ExchangeInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often this node reports its load and the divergence of its replicas to all nodes.</summary>
    /// <value>1 s to 10 minutes. Default: 5 s. A report has about 60 bytes.</value>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan LoadInterval { get; init; } = TimeSpan.FromSeconds(5);
}
