using GossipCluster.Actors.Membership;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Actors.Metadata;

/// <summary>The identity of this node's cluster. Without a setting, the node adopts the number of partitions that it finds.</summary>
internal sealed class OwnCluster(LocalNode node, ClusterDirectory directory)
{
    public ClusterIdentity Identity =>
        directory.AdoptedPartitions is { } count ? node.Cluster with { PartitionCount = count } : node.Cluster;

    /// <summary>The identity with which a node compares one that it finds on its disk, or at a peer.</summary>
    public static ClusterIdentity Meeting(LocalNode node, ClusterIdentity found) =>
        node.AdoptsPartitions && found.Name == node.Cluster.Name ? found : node.Cluster;

    /// <summary>Takes the number of the first cluster with this name that the node finds. Returns true if that changes it.</summary>
    public bool TryAdopt(ClusterIdentity found)
    {
        if (directory.AdoptedPartitions is not null || Meeting(node, found) != found) return false;
        directory.AdoptedPartitions = found.PartitionCount;
        return found != node.Cluster;
    }

    /// <summary>True for the answer of a peer to what this node has sent before it adopted the number.</summary>
    public bool IsOutdated(MetadataMessage.Refused refused, MetadataEnvelope envelope) =>
        refused.Sentence == node.Cluster.Refuse(Identity, $"Node '{envelope.From}'");
}
