using System.Collections.Immutable;
using GossipCluster.Commands.Nodes;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks whether each region has all copies, and receives the changes of the others.</summary>
internal static class RegionChecks
{
    // Under load, a region confirms its changes only about every ten seconds.
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(1);

    public static ImmutableArray<Check> All { get; } =
    [
        new("region-behind", "Every region is reachable, and receives the changes of the others within a minute.", Behind),
        new("region-needed", "No bucket type with regions=all waits for an unreachable region.", Needed),
        new("region-too-small", "Every region has at least as many members as keys have copies.", TooSmall),
    ];

    private static IEnumerable<Finding> Behind(ClusterSnapshot snapshot) =>
        from pair in PairsOf(snapshot)
        let age = TimeSpan.FromSeconds(pair.SecondsBehind)
        where !pair.Reachable || age > AgeMax
        let members = MembersOf(snapshot, pair.Region)
        let unconfirmed = $"has not confirmed: {pair.ChangesBehind}, for at least {Units.Duration(age)}."
        select new Finding(
            "region-behind", Gravity.Data, members,
            (pair.Reachable ? $"Region {pair.Region} is behind {pair.From}. " : $"Region {pair.From} cannot reach {pair.Region}. ")
                + (pair.ChangesBehind == 0 ? $"{pair.Region} has all changes so far." : $"Changes that {pair.Region} {unconfirmed}"),
            $"Clients in {pair.Region} may not see new writes of {pair.From}. If {pair.From} is destroyed, these writes can be lost.",
            pair.Reachable
                ? Causes.Disks(snapshot.Members.Where(node => node.Region == pair.Region)).FirstOrDefault()
                    ?? "This is normal while a region is filled, or after a cut. Otherwise check the bandwidth between the regions."
                : $"Start the nodes of {pair.Region}, or repair the network between the regions. They catch up automatically.")
        {
            Blames = pair.Reachable ? Causes.Of(members, "disk-fails") : Causes.Absence(members),
            AsEffect = pair.ChangesBehind == 0
                ? string.Empty
                : $"Changes of {pair.From} that {pair.Region} {unconfirmed} If {pair.From} is destroyed, they can be lost.",
            Workarounds = ["To follow the numbers: gossip entropy --watch"],
        };

    private static IEnumerable<Finding> Needed(ClusterSnapshot snapshot) =>
        from pair in PairsOf(snapshot)
        let types = Names(snapshot.Types.Where(type => type.Regions == "all").Select(type => type.Name))
        where !pair.Reachable && !types.IsEmpty
        select new Finding(
            "region-needed", Gravity.Service, MembersOf(snapshot, pair.From),
            $"Writes to {List(types)} fail in region {pair.From}, because regions=all needs copies in {pair.Region}.",
            "This includes locks, pops and other decisions, also in their home region.",
            $"Start the nodes of {pair.Region}, or repair the network between the regions.")
        {
            Impact = Impact.Refusals,
            Headline = new("region-needed", $"Region {pair.From} refuses writes to {Party.Of(types)}."),
            Blames = Causes.Absence(MembersOf(snapshot, pair.Region)),
            Workarounds = ["To accept writes that only one region has: gossip types set TYPE regions=local"],
        };

    private static IEnumerable<Finding> TooSmall(ClusterSnapshot snapshot) =>
        from region in snapshot.Members.GroupBy(node => node.Region, node => node.Name, StringComparer.Ordinal)
        where region.Key is not null
        let types = snapshot.Types.Where(type => type.NVal > region.Count()).ToArray()
        where types.Length > 0
        select new Finding(
            "region-too-small", Gravity.Data, Names(region),
            $"{List(types.Select(type => type.Name))} ask for {types.Max(type => type.NVal)} copies of each key in each region, "
                + $"but {region.Key} has only {region.Count()} {(region.Count() == 1 ? "member" : "members")}.",
            $"Writes in {region.Key} are acknowledged with fewer copies than these types promise. Nodes of other regions do not count.",
            [
                .. Causes.Removed(snapshot, region.Key),
                $"Start more nodes with --region {region.Key}; each one joins by itself.",
                $"To see how much data would move: gossip ring plan --join NAME --region {region.Key}",
            ]);

    private static RegionPair[] PairsOf(ClusterSnapshot snapshot) =>
        RegionPair.Sum(snapshot.Answering.SelectMany(node => node.Replicas?.Regions ?? []));

    private static ImmutableArray<string> MembersOf(ClusterSnapshot snapshot, string region) =>
        Names(snapshot.Members.Where(node => node.Region == region).Select(node => node.Name));
}
