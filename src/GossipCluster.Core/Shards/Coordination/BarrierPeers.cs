using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>The other primaries of a partition, in the order of <see cref="Candidates.NextByName"/>. Compared by content.</summary>
internal sealed class BarrierPeers : IEquatable<BarrierPeers>
{
    private readonly int _hash;

    private BarrierPeers(ImmutableArray<NodeName> nodes)
    {
        Nodes = nodes;
        _hash = nodes.Aggregate(0, (hash, node) => unchecked((hash * 31) + node.GetHashCode()));
    }

    public ImmutableArray<NodeName> Nodes { get; }

    public static BarrierPeers Of(NodeName self, Candidates nodes)
    {
        var peers = ImmutableArray.CreateBuilder<NodeName>();
        for (var left = nodes.Primaries & ~nodes.Self; left != 0;)
        {
            var next = nodes.NextByName(left, after: self);
            peers.Add(nodes.First(next));
            left &= ~next;
        }

        return new BarrierPeers(peers.ToImmutable());
    }

    public bool Equals(BarrierPeers? other) =>
        ReferenceEquals(this, other) || (other is not null && Nodes.AsSpan().SequenceEqual(other.Nodes.AsSpan()));

    public override bool Equals(object? obj) => Equals(obj as BarrierPeers);

    public override int GetHashCode() => _hash;
}
