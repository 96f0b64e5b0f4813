using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Cluster.Membership;

/// <summary>Says what an operator risks by removing unreachable members. It applies the guards of the automatic removal.</summary>
public static class RemovalRisks
{
    /// <summary>The risks of changing the ring of a view to another one, in sentences. None if no unreachable node leaves.</summary>
    public static IReadOnlyList<string> Of(NodeName self, RemovalView view, Ring after)
    {
        var dead = view.Ring.Members.Where(member => !after.Contains(member.Name) && !Reaches(member.Name)).ToList();
        if (dead.Count == 0) return [];

        var names = dead.Select(member => member.Name).ToHashSet();
        var lost =
            from n in view.NVals
            let count = PrimariesOf(view.Ring, n).Count(primaries => names.Overlaps(primaries) && !primaries.Any(Reaches))
            where count > 0
            select $"With n_val {n}, {count} of {view.Ring.PartitionCount} partitions have no reachable copy. All their keys can be lost.";
        return [.. lost, .. dead.SelectMany(member => HeldBack(self, view, after, member)).Distinct(StringComparer.Ordinal)];

        bool Reaches(NodeName node) => node == self || view.Reachable.Contains(node);
    }

    private static IEnumerable<NodeName[]> PrimariesOf(Ring ring, int n) =>
        Enumerable.Range(0, ring.PartitionCount).Select(partition => ring.PreferenceList(partition).Primaries(n).ToArray());

    private static IEnumerable<string> HeldBack(NodeName self, RemovalView view, Ring after, RingMember dead)
    {
        var guards = new RemovalGuards(self, dead.Region, view, new Dictionary<NodeName, RemovalReport>(), RemovalRules.Standard);
        var regionStays = after.Members.Any(member => member.Region == dead.Region);
        return guards.LastingHolds(dead.Name).Select(RiskOf).OfType<string>();

        // A plan has its own estimate of memory.
        string? RiskOf(RemovalHold hold) => hold.Guard switch
        {
            RemovalGuard.Minority => $"The other side of a split network may still serve clients: {hold.Reason}.",
            RemovalGuard.TooFewMembers when regionStays => $"Its copies cannot be replaced: {hold.Reason}.",
            RemovalGuard.WholeZone when regionStays && dead.Zone.Length > 0 => $"It may only be cut off: {hold.Reason}.",
            RemovalGuard.PartitionMajority => $"A lock can get two owners, and stock can be sold twice: {hold.Reason}.",
            _ => null,
        };
    }
}
