using System.Collections.Immutable;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks whether requests that decide can be served, and whether Redis clients send commands that never are.</summary>
internal static class DecisionChecks
{
    // The last capability that 0.4 has added.
    private const string Capability = "atomic-buckets";
    private const string Refused =
        "Locks, leases, conditional writes, scripts, and all requests to atomic buckets or buckets with decide=all are refused";

    private const string OnlyHomeVotes = "Only the nodes in the home region of a bucket type vote. "
        + "If that region is destroyed, see docs/operate/regions.md. To list the homes: gossip ring home";

    // Fewer or older refusals are somebody who tries a command. But a library that needs an atomic database may give up at once.
    private const int RefusalsMin = 10, RefusalSecondsMax = 600, CommandsMax = 5;

    public static ImmutableArray<Check> All { get; } =
    [
        new("decisions-off", "All members have version 0.4 or later, which decisions need.", Off),
        new("no-majority", "Every node reaches a majority of each partition's primaries in the home region.", ByHome(NoMajority)),
        new("too-few-voters", "A majority of each partition's primaries can vote on decisions.", ByHome(TooFewVoters)),
        new(
            "commands-refused",
            "Redis clients send no unsupported commands. "
            + "A command is reported after ten refusals, or after one if it needs an atomic database.",
            CommandsRefused),
    ];

    private static IEnumerable<Finding> Off(ClusterSnapshot snapshot)
    {
        if (OlderOf(snapshot) is not { IsEmpty: false } older) yield break;
        yield return new Finding(
            "decisions-off", Gravity.Care, older, $"Decisions are unavailable, because of the older version of {List(older)}.",
            $"{Refused}. Nodes from before 0.4 are kept out of the cluster.",
            "Start these nodes with the version of the others, or remove them from the ring.")
        {
            Impact = Impact.Refusals,
            Headline = new("no-decisions", "Locks and other decisions are refused."),
            Blames = Causes.Of(older, "version-differs"),
        };
    }

    private static Func<ClusterSnapshot, IEnumerable<Finding>> ByHome(Func<ClusterSnapshot, Vote[], IEnumerable<Finding>> find) =>
        snapshot => VotesOf(snapshot).GroupBy(vote => vote.Home, StringComparer.Ordinal).SelectMany(votes => find(snapshot, [.. votes]));

    private static IEnumerable<Finding> NoMajority(ClusterSnapshot snapshot, Vote[] votes)
    {
        var lost = votes.Where(vote => !vote.IsMajority(vote.Reached)).ToArray();
        if (lost.Length == 0) yield break;
        var away = Names(lost.SelectMany(vote => vote.Primaries.Except(vote.Reached, StringComparer.Ordinal)));
        yield return new Finding(
            "no-majority", Gravity.Service, away, $"{Extent(snapshot, lost)}: a majority of their primaries is out of reach.",
            EffectsOf(snapshot, lost, "cannot be deleted or renewed"), HowToReach(snapshot, away))
        {
            Impact = Impact.Refusals,
            Headline = HeadlineOf(snapshot, lost),
            Blames = Causes.Absence(away),
            Workarounds = snapshot.Members.Any(node => node.Region is not null)
                ? [OnlyHomeVotes]
                : [],
        };
    }

    private static IEnumerable<Finding> TooFewVoters(ClusterSnapshot snapshot, Vote[] votes)
    {
        var waiting = snapshot.Nodes.SelectMany(node => node.Replicas?.NonVoters ?? [], (node, place) => (node.Name, place)).ToHashSet();
        var withoutDisk = snapshot.Nodes.Where(node => node.DiskFails).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var lost = votes
            .Where(vote => vote.IsMajority(vote.Reached) && !vote.IsMajority(vote.Reached.Where(node => !Waits(node, vote)))).ToArray();
        if (lost.Length == 0) yield break;
        var nodes = Names(lost.SelectMany(vote => vote.Reached.Where(node => Waits(node, vote))));
        var cutOff = snapshot.Broken.Where(link => nodes.Contains(link.From.Name, StringComparer.Ordinal)).Select(link => link.To);
        var away = Names(snapshot.Down.Concat(cutOff).Select(node => node.Name));
        var why = nodes.All(withoutDisk.Contains)
            ? "cannot vote without a working disk."
            : "cannot vote yet. A new or empty primary must first get the data from a majority of the previous primaries. "
                + "If most of their disks are lost, it waits until every member of the ring has answered.";
        yield return new Finding(
            "too-few-voters", Gravity.Service, nodes, $"{Extent(snapshot, lost)}: {List(nodes)} {why}",
            EffectsOf(snapshot, lost, "may refuse deletes and renewals"),
            away.IsEmpty
                ? Causes.Disks(snapshot.Nodes).FirstOrDefault()
                    ?? "This ends when the nodes have received their data. To follow it: gossip cluster status"
                : HowToReach(snapshot, away))
        {
            Impact = Impact.Refusals,
            Headline = HeadlineOf(snapshot, lost),
            Blames = [.. Causes.Absence(away), .. Causes.Of(withoutDisk, "disk-fails")],
            Workarounds = away.IsEmpty
                ? []
                : ["Remove a node only if it is lost, because it may have the last copy of a lock: gossip cluster leave NAME"],
        };

        bool Waits(string node, Vote vote) => withoutDisk.Contains(node) || waiting.Contains((node, (vote.N, vote.Partition)));
    }

    private static IEnumerable<Finding> CommandsRefused(ClusterSnapshot snapshot) => (
        from command in snapshot.Nodes
            .SelectMany(
                node => node.RefusedCommands,
                (node, one) => (node.Name, one.Command, one.Count, one.SecondsAgo, one.Reason, one.NeedsAtomic))
            .Where(one => one.SecondsAgo <= RefusalSecondsMax).GroupBy(one => one.Command, StringComparer.Ordinal)
        let count = command.Sum(one => one.Count)
        let needsAtomic = command.Any(one => one.NeedsAtomic)
        where count >= RefusalsMin || needsAtomic
        let sent = count >= RefusalsMin
            ? $"Redis clients keep sending {command.Key}, which was refused {count} times."
            : $"A Redis client has sent {command.Key}, which was refused."
        let advice = needsAtomic
            ? "Change the database in the connection string of that application: see docs/develop/moving-from-redis.md."
            : "Look up the library that sends it in docs/develop/moving-from-redis.md."
        orderby count descending
        select new Finding(
            "commands-refused", Gravity.Service, Names(command.Select(one => one.Name)),
            $"{sent} {command.MaxBy(one => one.NeedsAtomic).Reason}",
            "A library may hide the error, or fall back to commands that lose updates.",
            $"{advice} This finding ends 10 minutes after the last refusal."))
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

    private static IEnumerable<Vote> VotesOf(ClusterSnapshot snapshot)
    {
        if (!OlderOf(snapshot).IsEmpty) return [];

        // Nodes that reach the same nodes get the same answers, so a large cluster has only a few sides.
        var sides = snapshot.Serving.Where(node => node.Self is not null)
            .GroupBy(node => node.Reached(), node => node.Name, HashSet<string>.CreateSetComparer()).ToArray();
        return
            from type in snapshot.Types
            group type by (type.NVal, type.Home) into types
            let home = snapshot.Members.Where(node => (node.Region ?? string.Empty) == types.Key.Home)
                .Select(node => node.Name).ToHashSet(StringComparer.Ordinal)
            from partition in snapshot.Primaries.Index()
            let primaries = partition.Item.Where(home.Contains).Take(types.Key.NVal).ToArray()
            where primaries.Length > 0
            from side in sides
            select new Vote(side, types, types.Key.Home, types.Key.NVal, partition.Index, primaries);
    }

    private static string EffectsOf(ClusterSnapshot snapshot, Vote[] lost, string ofLimits)
    {
        const string Held = "sell only the stock that they already hold.";
        const string Reason = "because a sale needs the disks of two nodes.";
        var alone = Array.FindAll(lost, vote => vote.Side.Key.Count == 1);
        var sales = alone.Length == 0 ? $"These nodes {Held}"
            : $"{AskedOf(snapshot, alone).With("refuses", "refuse")} every sale, {Reason}"
                + (alone.Length == lost.Length ? null : $" The others {Held}");
        return $"{Refused} for these keys. Limits {ofLimits}. {sales} Pops can hand out an element twice. "
            + "Other requests need no majority, unless they set pw, pr or regions=all.";
    }

    private static Statement HeadlineOf(ClusterSnapshot snapshot, Vote[] lost)
    {
        var types = TypesOf(lost);
        var isAll = types.Length == snapshot.Types.Length && lost.GroupBy(vote => vote.Side)
            .All(side => side.Sum(vote => vote.Types.Count()) == types.Length * snapshot.Primaries.Length);
        var requests = types.All(type => type.Datatype == "limit") ? "some sales" : "locks and other decisions";
        var refuse = AskedOf(snapshot, lost).With("refuses", "refuse");
        return new("no-decisions", $"{refuse} {requests}{(isAll ? string.Empty : " for some keys")}.");
    }

    private static TypeAnswer[] TypesOf(Vote[] votes) => [.. votes.Select(vote => vote.Types).Distinct().SelectMany(types => types)];

    private static Party AskedOf(ClusterSnapshot snapshot, Vote[] votes) =>
        Party.InRegions(snapshot, votes.Select(vote => vote.Side).Distinct().SelectMany(side => side));

    private static string Extent(ClusterSnapshot snapshot, Vote[] lost) =>
        $"Decisions are unavailable {(AskedOf(snapshot, lost).IsRegions ? "in" : "on")} {AskedOf(snapshot, lost)} "
        + $"for {lost.DistinctBy(vote => vote.Partition).Count()} "
        + $"of {snapshot.Primaries.Length} partitions of {List(TypesOf(lost).Select(type => type.Name))}"
        + (lost[0].Home is { Length: > 0 } home ? $" (home region {home})" : string.Empty);

    /// <summary>A node that seems down may also run behind a broken link. All other nodes are known to run.</summary>
    private static string HowToReach(ClusterSnapshot snapshot, ImmutableArray<string> away) => string.Join(
        ' ',
        away.GroupBy(name => snapshot.Down.Any(node => node.Name == name))
            .Select(nodes => nodes.Key
                ? $"Start {List(nodes)}, or repair the network."
                : $"Repair the network to {Party.InRegions(snapshot, nodes)}."));

    /// <summary>Who votes if a client asks about a key of these bucket types in one partition.</summary>
    /// <remarks>The client asks one of the nodes of <c>Side</c>. Its key is the set of nodes that they reach.</remarks>
    private sealed record Vote(
        IGrouping<HashSet<string>, string> Side, IEnumerable<TypeAnswer> Types, string? Home, int N, int Partition, string[] Primaries)
    {
        public IEnumerable<string> Reached => Primaries.Where(Side.Key.Contains);

        public bool IsMajority(IEnumerable<string> nodes) => nodes.Count() > Primaries.Length / 2;
    }
}
