using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Dissemination;

/// <summary>One incarnation of one node in dissemination. A node that has restarted is another peer.</summary>
/// <param name="Node">The name of the node, which does not change when it restarts.</param>
/// <param name="Epoch">
/// Greater for each incarnation of a node, for example its start time. Of two peers of one node, the one with the greater epoch is current; messages
/// from and to earlier ones are dropped.
/// </param>
public readonly record struct PeerId(NodeName Node, ulong Epoch) : IComparable<PeerId>
{
    /// <inheritdoc/>
    public int CompareTo(PeerId other)
    {
        var byNode = Node.CompareTo(other.Node);
        return byNode != 0 ? byNode : Epoch.CompareTo(other.Epoch);
    }

    /// <summary>Returns true if both are incarnations of the same node and this one is later.</summary>
    public bool Succeeds(PeerId other) => Epoch > other.Epoch && Node == other.Node;

    /// <inheritdoc/>
    public override string ToString() => $"{Node}@{Epoch}";

    /// <summary>Orders by node, then epoch.</summary>
    public static bool operator <(PeerId left, PeerId right) => left.CompareTo(right) < 0;

    /// <summary>Orders by node, then epoch.</summary>
    public static bool operator >(PeerId left, PeerId right) => left.CompareTo(right) > 0;

    /// <summary>Orders by node, then epoch.</summary>
    public static bool operator <=(PeerId left, PeerId right) => left.CompareTo(right) <= 0;

    /// <summary>Orders by node, then epoch.</summary>
    public static bool operator >=(PeerId left, PeerId right) => left.CompareTo(right) >= 0;

    /// <summary>Writes the length of the name (1 byte), the name in ASCII and the epoch as a varint.</summary>
    internal void Write(WireWriter writer)
    {
        NodeName.Form.Write(writer, Node);
        writer.WriteVarint(Epoch);
    }

    internal static PeerId Read(ref WireReader reader)
    {
        var name = reader.ReadBytes(reader.ReadByte());
        var epoch = reader.ReadVarint();
        if (reader.Failed) return default;
        if (NodeName.TryParse(name, out var node)) return new PeerId(node, epoch);
        reader.Fail("a peer: a node name and an epoch");
        return default;
    }
}
