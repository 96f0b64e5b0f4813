using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Remedies for causes that several findings share. Each method returns one sentence, or none if the cause is absent.</summary>
internal static class Causes
{
    /// <summary>For those of the nodes whose disks accept no writes.</summary>
    public static string[] Disks(IEnumerable<NodeSnapshot> nodes)
    {
        var failing = Names(nodes.Where(node => node.Self?.Disk.Trouble.Length > 0).Select(node => node.Name));
        return failing.IsEmpty ? [] : [$"{List(failing)} cannot write to disk. Make room or repair that first."];
    }

    /// <summary>For the nodes of a region that were removed from the ring, but still run.</summary>
    public static string[] Removed(ClusterSnapshot snapshot, string? region)
    {
        var removed = Names(snapshot.Answering.Where(node => !node.IsMember && node.Region == region).Select(node => node.Name));
        return removed.IsEmpty ? [] : [$"Running outside the ring: {List(removed)}. To add one again: gossip cluster join {removed[0]}"];
    }
}
