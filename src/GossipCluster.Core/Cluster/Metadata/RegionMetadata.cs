using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>Says in which region a member is, and with which region a node may start.</summary>
/// <remarks>
/// The members of a cluster that began without regions are the <i>first region</i>. One entry names it for all of them, so no data moves
/// while they are restarted one by one.
/// </remarks>
public static class RegionMetadata
{
    /// <summary>The member that a ring entry describes.</summary>
    public static RingMember MemberOf(this MetadataTable table, NodeName node, RingEntry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        return new RingMember(node, entry.Weight, entry.Zone, entry.Region.Length > 0 ? entry.Region : FirstRegion(table));
    }

    /// <summary>Why a node that is not a member cannot join the ring with this region; null if it can.</summary>
    public static MetadataError? RefuseRegion(this Ring ring, string region)
    {
        ArgumentNullException.ThrowIfNull(ring);
        if (ring.Regions.IsEmpty || ring.Regions.Contains(region, StringComparer.Ordinal)) return null;
        if (string.IsNullOrEmpty(region))
            return new MetadataError.Region($"The cluster has regions ({string.Join(", ", ring.Regions)}). Start this node with --region.");
        return ring.Regions.Contains(string.Empty, StringComparer.Ordinal)
            ? new MetadataError.Region(
                "The members of the cluster have no region yet. First restart one of them with --region: that names the region of all.")
            : null;
    }

    /// <summary>Why all members of a region cannot leave the ring; null if they can.</summary>
    public static MetadataError? RefuseRemoval(this Ring ring, string region)
    {
        ArgumentNullException.ThrowIfNull(ring);
        return ring.Regions is [var only] && only == region
            ? new MetadataError.Region($"{region} is the last region of the ring: no other node could take over its data.")
            : null;
    }

    /// <summary>A member starts with a region. Returns the entry that names the first region, or an error, or neither.</summary>
    public static (MetadataEntry? Entry, MetadataError? Error) StartIn(this MetadataTable table, RingMember member, string region)
    {
        ArgumentNullException.ThrowIfNull(table);
        ArgumentNullException.ThrowIfNull(member);
        if (string.IsNullOrEmpty(region) || region == member.Region) return default;
        if (member.Region.Length == 0) return (table.Next(MetadataName.FirstRegion, member.Name, Encoding.UTF8.GetBytes(region)), null);
        return (null, new MetadataError.Region(
            $"'{member.Name}' is in the region {member.Region}, not in {region}. A node cannot change its region: "
            + "remove it from the ring, and start it with a new name and an empty data directory."));
    }

    /// <summary>The entries of the first region do not name it.</summary>
    internal static RingEntry EntryOf(this MetadataTable table, RingMember member, RingStanding standing) =>
        new(standing, member.Weight, member.Zone, member.Region == FirstRegion(table) ? string.Empty : member.Region);

    private static string FirstRegion(MetadataTable table) =>
        table.Find(MetadataName.FirstRegion) is { } entry ? Encoding.UTF8.GetString(entry.Value.Span) : string.Empty;
}
