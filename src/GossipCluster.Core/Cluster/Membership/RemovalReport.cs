using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>What a node sends to the other nodes of its region while a member is away, or while a removed node returns.</summary>
/// <remarks>Binary form: version byte, varint ring version, a byte that is 1 while data moves, varint count, the names.</remarks>
/// <param name="RingVersion">The ring that the sender sees.</param>
/// <param name="IsMoving">The sender still receives or hands off data after a change of the ring.</param>
/// <param name="Missed">The members of its region that it cannot reach and would let the cluster remove.</param>
public sealed record RemovalReport(long RingVersion, bool IsMoving, ImmutableArray<NodeName> Missed)
{
    private const byte Version = 1;

    /// <summary>Reads the binary form; null if the bytes are anything else.</summary>
    public static RemovalReport? FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        if (reader.ReadByte() != Version) reader.Fail("a removal report of version 1");
        var ringVersion = reader.ReadLong();
        var isMoving = reader.ReadInt(1, "0 or 1") == 1;
        var missed = new NodeName[reader.ReadInt(Ring.MembersMax, "a number of members")];
        for (var index = 0; index < missed.Length; index++) missed[index] = MetadataEntry.ReadNode(ref reader);
        return reader.AtEnd ? new RemovalReport(ringVersion, isMoving, [.. missed]) : null;
    }

    /// <summary>The binary form.</summary>
    public byte[] ToBytes()
    {
        var writer = new WireWriter();
        writer.WriteByte(Version);
        writer.WriteVarint((ulong)RingVersion);
        writer.WriteCount(IsMoving ? 1 : 0);
        writer.WriteCount(Missed.Length);
        foreach (var member in Missed) MetadataEntry.WriteText(writer, member.Text);
        return writer.ToArray();
    }
}
