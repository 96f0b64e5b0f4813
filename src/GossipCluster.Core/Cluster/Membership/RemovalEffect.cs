using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>What a node must do for <see cref="DeadNodeRemoval"/>. A closed set of records.</summary>
public abstract record RemovalEffect
{
    private RemovalEffect()
    {
    }

    /// <summary>Send a report to these nodes. It may be lost.</summary>
    public sealed record Send(ImmutableArray<NodeName> To, RemovalReport Report) : RemovalEffect;

    /// <summary>Store this entry and spread it, unless the metadata has changed since the check.</summary>
    public sealed record Write(MetadataEntry Entry) : RemovalEffect;

    /// <summary>Write a line to the log.</summary>
    public sealed record Announce(string Sentence, bool IsWarning) : RemovalEffect;
}
