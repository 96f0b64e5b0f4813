using System.Collections.Immutable;
using GossipCluster.Commands.Top;
using static System.FormattableString;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks the values of bucket types with <c>"storage":"disk"</c>.</summary>
internal static class ColdChecks
{
    public static ImmutableArray<Check> All { get; } =
    [
        new("value-damaged", "No value on a node's disk is damaged and still waits for its repair.", Damaged),
        new("disk-reads-fail", "In the last 10 seconds, every node has read its values from disk in time.", ReadsFail),
        new("storage-ignored", "If a bucket type keeps its values on disk, every member stores its data in SQLite.", Ignored),
    ];

    /// <summary>A sentence on the values that a node has on disk, with a space before it; empty if it has none.</summary>
    public static string Describe(NodeSnapshot node)
    {
        if (node.Top?.Cold is not [var cold, ..]) return string.Empty;

        var share = cold.FromDiskPercent is { } percent ? Invariant($", and {percent:0.#} % of its requests wait for one") : null;
        return $" It has {Units.Bytes(cold.Bytes)} of values on disk{share}.";
    }

    private static IEnumerable<Finding> Damaged(ClusterSnapshot snapshot) =>
        from node in snapshot.Answering
        where node.Top is { Damaged.Count: > 0 }
        select new Finding(
            "value-damaged", Gravity.Data, [node.Name],
            $"The disk of {node.Name} has lost {NameOf(node.Top!.Damaged)}.",
            "Other nodes answer for these keys. The node fetches them again as soon as it reaches a node that has all their changes.",
            "Start the nodes that are down, and check the disk on this node's machine: journalctl -k | grep -i 'i/o error'",
            "If the finding stays, no other node has all changes of these keys. Then start this node on an empty disk, "
                + "so that the others refill it. If it has the only copy, restore a backup.");

    private static string NameOf(IReadOnlyList<DamagedValue> values)
    {
        if (values.FirstOrDefault(value => value.Key is not null) is not { } first) return "some values";
        return $"the value of {first.Type}/{first.Bucket}/{first.Key}{(values.Count > 1 ? " and of other keys" : null)}";
    }

    private static IEnumerable<Finding> ReadsFail(ClusterSnapshot snapshot) =>
        from node in snapshot.Answering
        where node.Top is { Cold: [{ ReadsFailed: > 0 }, ..], Damaged.Count: 0 }
        select new Finding(
            "disk-reads-fail", Gravity.Service, [node.Name],
            Invariant($"{node.Name} could not read {node.Top!.Cold[0].ReadsFailed} values from its disk in time.{Describe(node)}"),
            "Other nodes serve the requests for these values, which takes longer. Repairs and backups that need them wait.",
            "On its machine, check the disk and the programs that use it: iostat -x 1",
            "With more memory or more nodes, fewer requests need the disk.");

    private static IEnumerable<Finding> Ignored(ClusterSnapshot snapshot)
    {
        var types = Names(snapshot.Types.Where(type => type.Storage == "disk").Select(type => type.Name));
        var nodes = Names(snapshot.Members.Where(node => node.Self is { Disk.TakesValues: false }).Select(node => node.Name));
        if (types.IsEmpty || nodes.IsEmpty) yield break;

        yield return new Finding(
            "storage-ignored", Gravity.Care, nodes,
            $"The values of {List(types)} stay in memory on {List(nodes)}, because values on disk need SQLite and not PostgreSQL.",
            "Such a node needs memory for all its values, and refuses writes when that is full.",
            "Replace it with a node that stores its data in SQLite, or give it enough memory.");
    }
}
