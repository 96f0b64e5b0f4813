using System.Collections.Immutable;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Causes that several findings share, and their remedies.</summary>
internal static class Causes
{
    /// <summary>Blames whatever keeps these nodes out of reach.</summary>
    public static ImmutableArray<Blame> Absence(IEnumerable<string> nodes) => Of(nodes, "link-down", "node-down", "node-hangs");

    /// <summary>Blames the findings of these checks about these nodes.</summary>
    public static ImmutableArray<Blame> Of(IEnumerable<string> nodes, params string[] checks)
    {
        var names = Names(nodes);
        return [.. checks.SelectMany(check => names.Select(node => new Blame(check, node)))];
    }

    /// <summary>A remedy for those of the nodes whose disks accept no writes; none if all do.</summary>
    public static string[] Disks(IEnumerable<NodeSnapshot> nodes)
    {
        var failing = Names(nodes.Where(node => node.DiskFails).Select(node => node.Name));
        return failing.IsEmpty ? [] : [$"{List(failing)} cannot write to disk. Make room or repair that first."];
    }

    /// <summary>A remedy for the nodes of a region that were removed from the ring, but still run; none if there are none.</summary>
    public static string[] Removed(ClusterSnapshot snapshot, string? region)
    {
        var removed = Names(snapshot.Answering.Where(node => !node.IsMember && node.Region == region).Select(node => node.Name));
        return removed.IsEmpty ? [] : [$"Running outside the ring: {List(removed)}. To add one again: gossip cluster join {removed[0]}"];
    }
}
