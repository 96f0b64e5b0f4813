using GossipCluster.Actors.Membership;
using GossipCluster.Core.Causality;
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
        EnterStep.Enter => RingOf(table, node).RefuseRegion(node.Region),
        EnterStep.Entered => StartAsMember(table, node).Error,
        _ => null,
    };

    /// <summary>The entry by which this member names the region of all members; null if it does not.</summary>
    public static MetadataEntry? NameOfFirstRegion(MetadataTable table, LocalNode node) => StartAsMember(table, node).Entry;

    /// <summary>The members that must be upgraded before this node joins; null if there are none.</summary>
    public static MetadataError? OlderNodes(MetadataTable table, LocalNode node)
    {
        if (!table.IsNewToOlderNodes(node.Region)) return null;
        var older = RingOf(table, node).Members.Select(member => member.Name).Where(name => !KnowsRegions(table, name)).ToList();
        return older.Count == 0 ? null : new MetadataError.OlderNodes(Capability.Regions, [.. older]);
    }

    private static (MetadataEntry? Entry, MetadataError? Error) StartAsMember(MetadataTable table, LocalNode node) =>
        node.Region.Length > 0 && RingOf(table, node).Find(node.Name) is { } member ? table.StartIn(member, node.Region) : default;

    private static bool KnowsRegions(MetadataTable table, NodeName name) =>
        table.Find(MetadataName.Node(name)) is { } facts
            && PeerFactsValue.Read(facts.Value.Span)?.Capabilities.Has(Capability.Regions) == true;

    private static Ring RingOf(MetadataTable table, LocalNode node) => table.Ring(node.Cluster.PartitionCount);
}
