namespace GossipCluster.Commands.Doctor;

/// <summary>Checks that a ring has enough partitions to spread its data.</summary>
internal static class PartitionCheck
{
    // With six partitions for each member, the balance is good. With half as many, some members hold twice as much as others.
    private const int PerMemberMin = 3;
    private const int PerMemberAdvised = 6;

    // In a smaller ring, every member holds a large part of the data anyway.
    private const int MembersMin = 10;

    public static Check Instance { get; } =
        new(
            "too-few-partitions",
            "If a region has ten or more members, the cluster has at least three times as many partitions as that region has members.",
            Find);

    private static IEnumerable<Finding> Find(ClusterSnapshot snapshot)
    {
        var partitions = snapshot.Primaries.Length;
        var region = snapshot.Members.GroupBy(node => node.Region, node => node.Name, StringComparer.Ordinal).MaxBy(names => names.Count());
        var members = region?.ToArray() ?? [];
        if (partitions == 0 || members.Length < MembersMin || partitions >= PerMemberMin * members.Length) yield break;

        var held = members.Select(node => (Name: node, Count: snapshot.Primaries.Count(primaries => primaries.Contains(node)))).ToList();
        var fullest = held.MaxBy(member => member.Count);
        var emptiest = held.MinBy(member => member.Count);
        var place = region?.Key is { } name ? $" in region {name}" : string.Empty;
        yield return new Finding(
            Instance.Id, Gravity.Care, [fullest.Name],
            $"The cluster has {partitions} partitions for {members.Length} members{place}: "
            + $"{fullest.Name} holds {fullest.Count} of them, and {emptiest.Name} holds {emptiest.Count}.",
            "The fullest node runs out of memory first, and further nodes relieve it less and less.",
            $"Give the fullest node a lower weight: gossip ring weight {fullest.Name} WEIGHT",
            $"To grow further, restore a backup into a new cluster with --partitions {PerMemberAdvised * members.Length} or more.");
    }
}
