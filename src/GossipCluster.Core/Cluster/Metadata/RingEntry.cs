using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>Whether a node is in the ring. The numbers are on disk and on the wire: never change one.</summary>
public enum RingStanding : byte
{
    /// <summary>There is no ring entry for the node.</summary>
    Unknown = 0,

    /// <summary>The node is in the ring and holds its share of the data.</summary>
    Member = 1,

    /// <summary>The node was removed. The entry is kept, because a missing entry could also mean that it has not arrived yet.</summary>
    Left = 2,
}

/// <summary>The value of an entry <c>ring/name</c>.</summary>
/// <param name="Standing">Whether the node is in the ring or has left it.</param>
/// <param name="Weight">See <see cref="RingMember"/>.</param>
/// <param name="Zone">See <see cref="RingMember"/>.</param>
/// <param name="Region">Empty for the first region: see <see cref="RegionMetadata"/>.</param>
public sealed record RingEntry(RingStanding Standing, int Weight, string Zone, string Region = "")
{
    private const byte Version = 1;
    private const byte RegionVersion = 2;

    // In place of the standing. A node without the capability cannot read such an entry, and so also has a ring without that member.
    private const byte LeftAsDead = 3;

    /// <summary>True if the cluster removed the node by itself. Such a node joins again when it returns.</summary>
    public bool WasDead { get; init; }

    /// <summary>Encodes the value of the entry.</summary>
    public byte[] ToValue()
    {
        var writer = new WireWriter(RingMember.ZoneLengthMax + 8);
        writer.WriteByte(Region.Length == 0 ? Version : RegionVersion);
        writer.WriteByte(WasDead ? LeftAsDead : (byte)Standing);
        writer.WriteCount(Weight);
        MetadataEntry.WriteText(writer, Zone);
        if (Region.Length > 0) MetadataEntry.WriteText(writer, Region);
        return writer.ToArray();
    }

    /// <summary>Reads the value of an entry; returns null if it is not a valid one.</summary>
    public static RingEntry? FromValue(ReadOnlySpan<byte> value)
    {
        var reader = new WireReader(value);
        var version = reader.ReadByte();
        if (version is not (Version or RegionVersion)) reader.Fail("a ring entry of version 1 or 2");
        var code = reader.ReadByte();
        var standing = code == LeftAsDead ? RingStanding.Left : (RingStanding)code;
        if (standing is not (RingStanding.Member or RingStanding.Left)) reader.Fail("a member or a node that has left");
        var weight = reader.ReadInt(RingMember.WeightMax, "a weight");
        var zone = MetadataEntry.ReadText(ref reader, RingMember.ZoneLengthMax);
        var region = version == RegionVersion ? MetadataEntry.ReadText(ref reader, RingMember.ZoneLengthMax) : string.Empty;
        return reader.AtEnd ? new RingEntry(standing, weight, zone, region) { WasDead = code == LeftAsDead } : null;
    }
}
