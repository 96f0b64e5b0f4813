using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The other primaries of a partition, in an order that depends only on their names. Compared by content.</summary>
/// <remarks>
/// So the partitions of a turn ask the same peer, which needs one frame for all. Each node begins after its own name, so that no peer gets
/// the questions of all nodes.
/// </remarks>
internal sealed class BarrierPeers : IEquatable<BarrierPeers>
{
    private readonly int _hash;

    private BarrierPeers(ImmutableArray<NodeName> nodes)
    {
        Nodes = nodes;
        _hash = nodes.Aggregate(0, (hash, node) => unchecked((hash * 31) + node.GetHashCode()));
    }

    public ImmutableArray<NodeName> Nodes { get; }

    public static BarrierPeers Of(NodeName self, Candidates nodes) =>
        new([.. nodes.NodesOf(nodes.Primaries & ~nodes.Self).OrderBy(node => node.CompareTo(self) < 0).ThenBy(node => node)]);

    public bool Equals(BarrierPeers? other) => other is not null && Nodes.AsSpan().SequenceEqual(other.Nodes.AsSpan());

    public override bool Equals(object? obj) => Equals(obj as BarrierPeers);

    public override int GetHashCode() => _hash;
}
