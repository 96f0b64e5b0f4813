using System.Collections.Immutable;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks whether requests that decide can be served, and whether Redis clients send commands that never are.</summary>
internal static class DecisionChecks
{
    private const string Capability = "decisions";
    private const string Refused = "Locks, leases, conditional writes, scripts and all requests to buckets with decide=all are refused";
    private const string InPartitions = Refused + " for these keys. Pops can hand out an element twice. Other requests need no majority.";

    // Fewer or older refusals are somebody who tries a command.
    private const int RefusalsMin = 10, RefusalSecondsMax = 600, CommandsMax = 5;

    public static ImmutableArray<Check> All { get; } =
    [
        new("decisions-off", "All members support decisions.", Off),
        new("no-majority", "Every node reaches a majority of each partition's primaries in the home region.", ByHome(NoMajority)),
        new("too-few-voters", "A majority of each partition's primaries can vote on decisions.", ByHome(TooFewVoters)),
        new("commands-refused", "Redis clients do not keep sending commands that are refused.", CommandsRefused),
    ];

    private static IEnumerable<Finding> Off(ClusterSnapshot snapshot)
    {
        if (OlderOf(snapshot) is not { IsEmpty: false } older) yield break;
        yield return new Finding(
            "decisions-off", Gravity.Care, older, $"Decisions are unavailable, because of the older version of {List(older)}.",
            Refused + ".", "Upgrade these nodes, or remove them from the ring.");
    }

    private static Func<ClusterSnapshot, IEnumerable<Finding>> ByHome(Func<ClusterSnapshot, Vote[], IEnumerable<Finding>> find) =>
        snapshot => VotesOf(snapshot).GroupBy(vote => vote.Home, StringComparer.Ordinal).SelectMany(votes => find(snapshot, [.. votes]));

    private static IEnumerable<Finding> NoMajority(ClusterSnapshot snapshot, Vote[] votes)
    {
        var lost = votes.Where(vote => !vote.IsMajority(vote.Reached)).ToArray();
        if (lost.Length == 0) yield break;
        var away = Names(lost.SelectMany(vote => vote.Primaries.Except(vote.Reached, StringComparer.Ordinal)));
        yield return new Finding(
            "no-majority", Gravity.Service, away, $"{Extent(snapshot, lost)}: a majority of their primaries is out of reach.", InPartitions,
            [
                HowToReach(snapshot, away),
                .. snapshot.Members.Any(node => node.Region is not null)
                    ? ["Only the home region of a bucket type votes: gossip ring home. If it is destroyed, see docs/regions.md."]
                    : Array.Empty<string>(),
            ]);
    }

    private static IEnumerable<Finding> TooFewVoters(ClusterSnapshot snapshot, Vote[] votes)
    {
        var waiting = snapshot.Nodes.SelectMany(node => node.Replicas?.NonVoters ?? [], (node, place) => (node.Name, place)).ToHashSet();
        var lost = votes
            .Where(vote => vote.IsMajority(vote.Reached) && !vote.IsMajority(vote.Reached.Where(node => !Waits(node, vote)))).ToArray();
        if (lost.Length == 0) yield break;
        var nodes = Names(lost.SelectMany(vote => vote.Reached.Where(node => Waits(node, vote))));
        var cutOff = snapshot.Broken.Where(link => nodes.Contains(link.From.Name, StringComparer.Ordinal)).Select(link => link.To);
        var away = Names(snapshot.Down.Concat(cutOff).Select(node => node.Name));
        yield return new Finding(
            "too-few-voters", Gravity.Service, nodes,
            $"{Extent(snapshot, lost)}: {List(nodes)} cannot vote yet. "
                + "After a change of the ring or a start with an empty disk, every member must answer once.",
            InPartitions,
            away.IsEmpty
                ? Causes.Disks(snapshot.Nodes).FirstOrDefault()
                    ?? "This ends when the nodes have received their data. To follow it: gossip cluster status"
                : $"{HowToReach(snapshot, away)} Remove a node only if it is lost, because it may have the last copy of a lock: "
                    + "gossip cluster leave NAME");

        bool Waits(string node, Vote vote) => waiting.Contains((node, (vote.N, vote.Partition)));
    }

    private static IEnumerable<Finding> CommandsRefused(ClusterSnapshot snapshot) => (
        from command in snapshot.Nodes
            .SelectMany(node => node.RefusedCommands, (node, one) => (node.Name, one.Command, one.Count, one.SecondsAgo, one.Reason))
            .Where(one => one.SecondsAgo <= RefusalSecondsMax).GroupBy(one => one.Command, StringComparer.Ordinal)
        let count = command.Sum(one => one.Count)
        where count >= RefusalsMin
        orderby count descending
        select new Finding(
            "commands-refused", Gravity.Service, Names(command.Select(one => one.Name)),
            $"Redis clients keep sending {command.Key}, which was refused {count} times. {command.First().Reason}",
            "A library may hide the error, or fall back to commands that lose updates.",
            "Look up the library that sends it in docs/moving-from-redis.md. This finding ends 10 minutes after the last one."))
        .Take(CommandsMax);

    /// <summary>The members without the capability, also those that are away. None if no node has it.</summary>
    private static ImmutableArray<string> OlderOf(ClusterSnapshot snapshot)
    {
        var members = snapshot.Answering.Where(node => node.IsMember).Select(node => node.Member)
            .Concat(snapshot.Answering.SelectMany(node => node.Peers))
            .Where(member => member.Version is not null).DistinctBy(member => member.Name, StringComparer.Ordinal)
            .ToLookup(member => member.Capabilities.Contains(Capability, StringComparer.Ordinal), member => member.Name);
        return members.Contains(true) ? Names(members[false]) : [];
    }

    private static IEnumerable<Vote> VotesOf(ClusterSnapshot snapshot) => !OlderOf(snapshot).IsEmpty ? [] :
        from type in snapshot.Types
        where type.Datatype != "limit"
        group type.Name by (type.NVal, type.Home) into types
        let home = snapshot.Members.Where(node => (node.Region ?? string.Empty) == types.Key.Home).Select(node => node.Name).ToArray()
        from partition in snapshot.Primaries.Index()
        let primaries = partition.Item.Intersect(home, StringComparer.Ordinal).Take(types.Key.NVal).ToArray()
        from node in snapshot.Answering
        where node is { IsMember: true, Self.Ready: true } && primaries.Length > 0
        select new Vote(node, types, types.Key.Home, types.Key.NVal, partition.Index, primaries);

    private static string Extent(ClusterSnapshot snapshot, Vote[] lost) =>
        $"Decisions are unavailable on {List(lost.Select(vote => vote.Asked.Name))} for {lost.DistinctBy(vote => vote.Partition).Count()} "
        + $"of {snapshot.Primaries.Length} partitions of {List(lost.SelectMany(vote => vote.Types))}"
        + (lost[0].Home is { Length: > 0 } home ? $" (home region {home})" : string.Empty);

    /// <summary>A node that seems down may also run behind a broken link. All other nodes are known to run.</summary>
    private static string HowToReach(ClusterSnapshot snapshot, ImmutableArray<string> away) => string.Join(
        ' ',
        away.GroupBy(name => snapshot.Down.Any(node => node.Name == name))
            .Select(nodes => nodes.Key ? $"Start {List(nodes)}, or repair the network." : $"Repair the network to {List(nodes)}."));

    /// <summary>Who votes if a client asks one node about a key of these bucket types in one partition.</summary>
    private sealed record Vote(NodeSnapshot Asked, IEnumerable<string> Types, string? Home, int N, int Partition, string[] Primaries)
    {
        public IEnumerable<string> Reached => Primaries.Where(node => node == Asked.Name || Asked.Reaches(node));

        public bool IsMajority(IEnumerable<string> nodes) => nodes.Count() > Primaries.Length / 2;
    }
}
