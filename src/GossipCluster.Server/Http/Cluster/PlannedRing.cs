using System.Globalization;
using GossipCluster.Actors.Hosting;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Applies the parameters of a plan to a copy of the ring. Each method returns null, or why the change is refused.</summary>
internal sealed class PlannedRing(ClusterState state)
{
    public static Refusal BadPlan { get; } = Refusal.BadParameter(
        "A plan needs exactly one of the parameters leave=NAME, leave_region=REGION, weight=NAME:W and join=NAME[:W[:ZONE]].");

    public Ring Ring { get; private set; } = state.Ring;

    /// <inheritdoc cref="RemovalRisks.Of"/>
    public IReadOnlyList<string> FindRisks()
    {
        var reachable = state.Nodes.Where(node => node.IsReachable).Select(node => node.Member.Name).ToHashSet();
        return RemovalRisks.Of(state.Self, new RemovalView(MetadataTable.Empty, state.Ring, state.NVals, reachable), Ring);
    }

    public Refusal? Leave(string node)
    {
        if (Parse(node, partsMin: 1, partsMax: 1, out var member) is { } bad) return bad;
        if (Ring.Members.Length == 1 && Ring.Contains(member.Name))
            return Refusal.RingRefused(new MetadataError.LastMember(member.Name).Sentence);
        return Ring.TryWithout(member.Name, out var after, out var error) ? Accept(after) : Refuse(member, error);
    }

    public Refusal? LeaveRegion(string region)
    {
        if (RegionEndpoints.RefuseUnknown(Ring, region) is { } unknown) return unknown;
        if (Ring.RefuseRemoval(region) is { } last) return Refusal.RingRefused(last.Sentence);
        return Accept(Ring.Of(Ring.Members.Where(member => member.Region != region), Ring.PartitionCount));
    }

    public Refusal? SetWeight(string node) => Parse(node, partsMin: 2, partsMax: 2, out var member)
        ?? (Ring.TryWithWeight(member.Name, member.Weight, out var after, out var error) ? Accept(after) : Refuse(member, error));

    public Refusal? Join(string[] nodes, string? region)
    {
        foreach (var node in nodes)
        {
            if (Parse(node, partsMin: 1, partsMax: 3, out var member) is { } bad) return bad;
            member = member with { Region = region ?? member.Region };
            if (Ring.RefuseRegion(member.Region) is { } wrong) return Refusal.RingRefused(wrong.Sentence);
            if (!Ring.TryWith(member, out var after, out var error)) return Refuse(member, error);
            Ring = after;
        }

        return null;
    }

    private static Refusal Refuse(RingMember member, RingError error) =>
        error is RingError.UnknownMember ? Refusal.UnknownMember(member.Name.Text) : Refusal.RingRefused(error.Sentence);

    private Refusal? Accept(Ring after)
    {
        Ring = after;
        return null;
    }

    /// <summary>Reads NAME[:W[:ZONE]]. A node that has left returns with its former weight and zone.</summary>
    private Refusal? Parse(string node, int partsMin, int partsMax, out RingMember member)
    {
        member = null!;
        var parts = node.Split(':', 3);
        if (!NodeName.TryParse(parts[0], out var name)) return Refusal.BadParameter(NodeName.Rule);
        if (parts.Length < partsMin || parts.Length > partsMax) return BadPlan;
        var known = state.Find(name)?.Member ?? new RingMember(name);
        var weight = known.Weight;
        if (parts.Length > 1 && !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out weight)) return BadPlan;
        member = known with { Weight = weight, Zone = parts.Length > 2 ? parts[2] : known.Zone };
        return null;
    }
}
