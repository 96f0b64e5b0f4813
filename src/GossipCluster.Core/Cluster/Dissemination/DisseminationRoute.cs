namespace GossipCluster.Core.Cluster.Dissemination;

/// <summary>The route by which a message gets from one node to all others.</summary>
public enum DisseminationRoute
{
    /// <summary>The publisher sends to each member: one hop, but n - 1 messages from one node. For small clusters.</summary>
    Direct,

    /// <summary>The publisher sends once to a publish-subscribe service, which delivers to every node that it knows as a member.</summary>
    PubSub,

    /// <summary>Messages follow a tree over partial views (Plumtree over HyParView). Each node needs only a few links, however large the cluster is.</summary>
    Cooperative,

    /// <summary><see cref="Direct"/> in a small cluster, and <see cref="Cooperative"/> in a large one.</summary>
    /// <remarks>A small cluster uses <see cref="PubSub"/> for messages that can wait.</remarks>
    Auto,
}
