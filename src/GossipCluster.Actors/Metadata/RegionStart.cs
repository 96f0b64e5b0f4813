using System.Text;
using Akka.Actor;
using GossipCluster.Actors.Membership;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Actors.Metadata;

/// <summary>What the region of a node means for its start.</summary>
internal static class RegionStart
{
    /// <summary>Why the node cannot run with its region; null if it can.</summary>
    public static MetadataError? Refuse(MetadataTable table, LocalNode node, EnterStep step) => step switch
    {
        EnterStep.Enter when node.Region.Length == 0 => RingOf(table, node).RefuseRegion(node.Region),
        EnterStep.Entered => StartAsMember(table, node).Error,
        _ => null,
    };

    /// <summary>The entry by which this member names the region of all members; null if it does not.</summary>
    public static MetadataEntry? NameOfFirstRegion(MetadataTable table, LocalNode node) => StartAsMember(table, node).Entry;

    /// <summary>The entry that notes the region in which this node forms a cluster; null if it has none.</summary>
    public static MetadataEntry? FormedIn(MetadataTable table, LocalNode node) =>
        node.Region.Length == 0 ? null : table.Next(MetadataName.FormedIn, node.Name, Encoding.UTF8.GetBytes(node.Region));

    /// <summary>The members to ask before this node names the first region; null once a majority has shown the same metadata.</summary>
    /// <remarks>A node that was away may not know that the region has a name, and its own entry could replace that name.</remarks>
    public static Address[]? MembersToAsk(MetadataTable table, LocalNode node, IReadOnlySet<Address> level)
    {
        var members = RingOf(table, node).Members;
        var others = members.Where(member => member.Name != node.Name)
            .Select(member => PeerFactsValue.In(table, member.Name)?.Remote).OfType<Address>().ToList();
        return 1 + others.Count(level.Contains) > members.Length / 2 ? null : [.. others.Except(level)];
    }

    /// <summary>What the members lack before this node can join: a region, or an upgrade. Null if they lack nothing.</summary>
    public static MetadataError? WhyWait(MetadataTable table, LocalNode node)
    {
        var ring = RingOf(table, node);
        var others = ring.Members.Select(member => member.Name).Where(name => name != node.Name);
        return OldNodes.Among(table, others) ?? ring.RefuseRegion(node.Region);
    }

    private static (MetadataEntry? Entry, MetadataError? Error) StartAsMember(MetadataTable table, LocalNode node) =>
        node.Region.Length > 0 && RingOf(table, node).Find(node.Name) is { } member ? table.StartIn(member, node.Region) : default;

    private static Ring RingOf(MetadataTable table, LocalNode node) => table.Ring(node.Cluster.PartitionCount);
}
