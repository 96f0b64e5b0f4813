using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Load;

/// <summary>A node's report of how busy it is and how far its replicas differ from those of other nodes.</summary>
/// <param name="Cores">Processor time of its process over the last interval; 1.0 is one core.</param>
/// <param name="Keys">Keys in all its replicas.</param>
/// <param name="Entropy">Divergence: changes that other nodes lack, or that this node lacks, as far as it knows (<see cref="Store.NodeEntropy.Dots"/>). 0 means converged.</param>
/// <param name="Hints">Changes in hints: writes that it keeps for nodes that are away.</param>
/// <remarks>Form: version byte, then varints: thousandths of a core, keys, entropy, hints.</remarks>
public sealed record NodeLoad(double Cores, long Keys, long Entropy, long Hints)
{
    private const byte Version = 1;

    /// <summary>The binary form.</summary>
    public byte[] ToBytes()
    {
        var writer = new WireWriter(32);
        writer.WriteByte(Version);
        writer.WriteVarint((ulong)Math.Max(0, Math.Round(Cores * 1_000)));
        foreach (var count in (ReadOnlySpan<long>)[Keys, Entropy, Hints]) writer.WriteVarint((ulong)count);
        return writer.ToArray();
    }

    /// <summary>Reads the binary form; null if the bytes are anything else.</summary>
    public static NodeLoad? Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        if (reader.ReadByte() != Version) reader.Fail("a node's load of version 1");
        var load = new NodeLoad(reader.ReadLong() / 1_000.0, reader.ReadLong(), reader.ReadLong(), reader.ReadLong());
        return reader.AtEnd ? load : null;
    }
}

/// <summary>The last report of a node.</summary>
/// <param name="Load">The report.</param>
/// <param name="At">When it arrived, as a timestamp of <see cref="TimeProvider"/>.</param>
public sealed record ReceivedLoad(NodeLoad Load, long At);
