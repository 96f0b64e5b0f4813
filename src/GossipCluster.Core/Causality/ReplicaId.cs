using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Causality;

/// <summary>Identifies one incarnation of a node. Every dot contains the replica id that assigned it.</summary>
/// <remarks>
/// Every start of a node takes a new random generation: rule 6 (replica ids), see docs/architecture.md "The rules". A counter would not be safe: a
/// node that lost its disk would reuse a number that it had used before. Two random 64-bit numbers are equal with a probability of 2^-64.
/// </remarks>
/// <param name="Node">The name of the node, which does not change when the node restarts.</param>
/// <param name="Generation">A random number, not zero.</param>
public readonly record struct ReplicaId(NodeName Node, ulong Generation) : IComparable<ReplicaId>
{
    /// <summary>The smallest size of a replica id on the wire, in bytes.</summary>
    internal const int WireBytesMin = 1 + 1 + sizeof(ulong);

    /// <summary>True if both are the same replica id. Compares the generation first, because it nearly always decides.</summary>
    public bool Equals(ReplicaId other) => Generation == other.Generation && Node == other.Node;

    /// <inheritdoc/>
    public override int GetHashCode() => Generation.GetHashCode();

    /// <inheritdoc/>
    public int CompareTo(ReplicaId other)
    {
        var byNode = Node.CompareTo(other.Node);
        return byNode != 0 ? byNode : Generation.CompareTo(other.Generation);
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Node}#{Generation:x}";

    /// <summary>Orders by node, then generation.</summary>
    public static bool operator <(ReplicaId left, ReplicaId right) => left.CompareTo(right) < 0;

    /// <summary>Orders by node, then generation.</summary>
    public static bool operator >(ReplicaId left, ReplicaId right) => left.CompareTo(right) > 0;

    /// <summary>Orders by node, then generation.</summary>
    public static bool operator <=(ReplicaId left, ReplicaId right) => left.CompareTo(right) <= 0;

    /// <summary>Orders by node, then generation.</summary>
    public static bool operator >=(ReplicaId left, ReplicaId right) => left.CompareTo(right) >= 0;

    /// <summary>Writes the length of the name (1 byte), the name in ASCII and the generation (8 bytes).</summary>
    public void Write(WireWriter writer)
    {
        var text = Node.Text;
        writer.WriteByte((byte)text.Length);
        var span = writer.GetSpan(text.Length);
        for (var i = 0; i < text.Length; i++) span[i] = (byte)text[i];
        writer.Advance(text.Length);
        writer.WriteUInt64(Generation);
    }

    /// <summary>Reads the binary form. The result is void if the reader has failed.</summary>
    public static ReplicaId Read(ref WireReader reader)
    {
        var name = reader.ReadBytes(reader.ReadByte());
        var generation = reader.ReadUInt64();
        if (reader.Failed) return default;
        if (NodeName.TryParse(name, out var node) && generation != 0) return new ReplicaId(node, generation);
        reader.Fail("a replica id: a node name and a generation other than zero");
        return default;
    }
}
