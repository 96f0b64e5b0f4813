using System.Collections.Immutable;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks whether all nodes are running and can reach each other.</summary>
internal static class NodeChecks
{
    private const int StartsMax = 4;
    private static readonly TimeSpan Settling = TimeSpan.FromMinutes(1);

    // Service managers increase the delay between restarts, up to 5 minutes.
    private static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan StaysAfter = TimeSpan.FromMinutes(10);

    public static ImmutableArray<Check> All { get; } =
    [
        new("node-down", "Every member of the ring is running.", Down),
        new("node-hangs", "No node hangs. A node hangs if it accepts connections, but answers neither clients nor other nodes.", Hanging),
        new("node-silent", "Every running node answers over HTTP.", Silent),
        new("token-refused", "Every node accepts the token of this command.", Refusing),
        new("link-down", "All running nodes can connect to each other.", Links),
        new("not-ready", "Every node that answers is ready.", NotReady),
        new("outside-ring", "No node that was removed from the ring has been started again without joining.", Outside),
        new("name-twice", "No two processes use the same node name.", Twins),
        new(
            "restart-loop",
            "No node has started four or more times in the last 30 minutes, unless it has now run for 10 minutes.",
            Restarts),
    ];

    private static IEnumerable<Finding> Down(ClusterSnapshot snapshot)
    {
        var down = snapshot.Down.Where(node => !node.IsHanging && !node.RefusesToken).ToArray();
        if (down.Length == 0) yield break;
        var names = Names(down.Select(node => node.Name));
        var (it, itDoes) = down.Length == 1 ? ("it", "it does") : ("them", "they do");
        var party = Party.InRegions(snapshot, names);

        // From here, a region that is cut off looks the same as one that is down.
        var what = party.IsRegions || party.HasZones
            ? $"{party.With("is", "are")} down or cut off{Since(snapshot, down)}. No other node can reach {List(names)}."
            : $"{List(names)} {(down.Length == 1 ? "is" : "are")} down{Since(snapshot, down)}. No other node can reach {it}.";
        var errors = down.Take(down.Length > ListedMax ? 1 : ListedMax).Select(node => $"{node.Error?.TrimEnd('.')}.");
        yield return new Finding(
            "node-down", Gravity.Data, names, $"{what} {string.Join(' ', errors)}", Missing(snapshot),
            $"Start {(down.Length == 1 ? names[0] : "them")} again{(party.IsRegions ? ", or repair the network" : string.Empty)}. "
                + $"Missed changes are transferred automatically. If {itDoes} not keep running, the end of the log says why.",
            $"If a disk is lost, start a node with the same name and {EmptyStorage}. It gets its data from the other nodes.",
            down.Length == 1
                ? $"If {names[0]} will not come back: gossip cluster leave {names[0]} --wait"
                : "If one of them will not come back: gossip cluster leave NAME --wait")
        {
            Headline = NoAnswer(snapshot),
        };
    }

    private static Statement NoAnswer(ClusterSnapshot snapshot) =>
        new("down", $"{Party.InRegions(snapshot, snapshot.Down.Select(node => node.Name)).With("does", "do")} not answer.");

    private static IEnumerable<Finding> Hanging(ClusterSnapshot snapshot) => snapshot.Down
        .Where(node => node.IsHanging)
        .Select(node => new Finding(
            "node-hangs", Gravity.Data, [node.Name],
            $"{node.Name} hangs{Since(snapshot, [node])}: its machine accepts connections, but neither nodes nor clients get an answer.",
            Missing(snapshot),
            "On its machine, check what the process is doing: ps -o pid,stat,wchan:20,cmd -C dotnet (T: stopped, resume it with kill -CONT; D: waiting for the disk)",
            "If it does not recover, end it with kill -9 and start it again. No acknowledged write is lost.")
        {
            Headline = NoAnswer(snapshot),
        });

    /// <summary>When the other nodes last had contact.</summary>
    private static string Since(ClusterSnapshot snapshot, NodeSnapshot[] down) =>
        Silence(snapshot, down) is { } silence ? $"; last contact {Units.Duration(silence)} ago" : string.Empty;

    /// <summary>The longest that any node reports, because a node that has started since counts from its start.</summary>
    private static TimeSpan? Silence(ClusterSnapshot snapshot, NodeSnapshot[] down)
    {
        var reports = snapshot.Answering.SelectMany(other => other.Peers)
            .ToLookup(peer => peer.Name, peer => peer.AwayMs, StringComparer.Ordinal);
        return down.Min(node => reports[node.Name].Max()) is { } ageMs ? TimeSpan.FromMilliseconds(ageMs) : null;
    }

    private static string Missing(ClusterSnapshot snapshot)
    {
        var away = snapshot.Down.Count();
        var effect = away == 1
            ? "Plain reads and writes still work, but its data has one copy fewer."
            : $"{away} of {snapshot.Members.Count()} members are down. Plain requests work as long as one node has the data, "
                + "but requests that require more copies (pr, pw) fail.";
        return $"{effect} {Backlog.Describe(snapshot)}";
    }

    private static IEnumerable<Finding> Silent(ClusterSnapshot snapshot) => snapshot.Nodes
        .Where(node => node is { Self: null, RefusesToken: false } && snapshot.Answering.Any(other => other.Reaches(node.Name)))
        .Select(node => new Finding(
            "node-silent", Gravity.Service, [node.Name], $"{node.Name} is running but does not answer over HTTP: {node.Error}",
            "Other nodes can reach it, so its data is in use. Its clients get no answer, and the other checks skipped this node.",
            "Its --http may be an address that only its own machine can use. Set one that clients can reach.",
            $"Run the check on its own machine: gossip doctor --node http://127.0.0.1:PORT")
        {
            Headline = NoReport(snapshot),
        });

    private static Statement NoReport(ClusterSnapshot snapshot)
    {
        var silent = Party.Of(snapshot.Serving.Where(node => node.Self is null));
        return new("silent", $"{silent.With("is", "are")} connected, but did not report over HTTP.");
    }

    private static IEnumerable<Finding> Refusing(ClusterSnapshot snapshot) => snapshot.Nodes
        .Where(node => node.RefusesToken)
        .Select(node => new Finding(
            "token-refused", Gravity.Service, [node.Name], $"{node.Name} is running, but refuses the token of this command: {node.Error}",
            "The other checks skipped this node. With another cluster secret, it cannot connect to the other nodes either.",
            $"Check that {node.Name} has the same cluster secret as the other nodes.",
            "A node that is cut off, or cannot write to its disk, does not know new tokens. Run the check with the cluster secret."));

    private static IEnumerable<Finding> Links(ClusterSnapshot snapshot)
    {
        var broken = snapshot.Broken.ToArray();
        if (broken.Length == 0) yield break;
        var young = Names(broken.SelectMany(pair => (NodeSnapshot[])[pair.From, pair.To]).Where(node => snapshot.Uptime(node) < Settling).Select(node => node.Name));
        var (headline, what) = Cut(snapshot, broken);
        yield return new Finding(
            "link-down", Gravity.Data, Names(broken.SelectMany(pair => (string[])[pair.From.Name, pair.To.Name])),
            what,
            (young.IsEmpty ? "The network between them is interrupted." : $"{List(young)} {(young.Length == 1 ? "has just started and will find" : "have just started and will find")} the other nodes within seconds. If this persists, the network between them is interrupted.")
                + " Both sides accept plain writes. Clients of one side do not see the writes of the other side until the nodes can "
                + $"connect again. Then the replicas synchronize automatically. {Backlog.Describe(snapshot)}",
            "Make sure that the port of --remote is open between these machines in both directions. To see the addresses: gossip cluster show",
            "Do not restart nodes or remove them from the ring: they keep trying to connect.")
        {
            Headline = new("cut", headline),
        };
    }

    /// <summary>The headline names the nodes that reach the fewest others, which is the smaller side of a split.</summary>
    private static (string Headline, string What) Cut(ClusterSnapshot snapshot, (NodeSnapshot From, NodeSnapshot To)[] broken)
    {
        var sides = broken.GroupBy(link => link.From.Name, link => link.To.Name, StringComparer.Ordinal)
            .GroupBy(lost => string.Join(' ', Names(lost)), StringComparer.Ordinal)
            .OrderByDescending(side => side.First().Count())
            .Select(side => (From: Party.InRegions(snapshot, side.Select(lost => lost.Key)), To: Party.InRegions(snapshot, side.First())))
            .ToArray();
        var headline = $"{sides[0].From.With("is", "are")} cut off from {sides[0].To}.";
        if (broken.Length > 2 * ListedMax || sides.All(side => side.From.IsRegions && side.To.IsRegions))
        {
            // The other side of a split says the same in reverse.
            var once = sides.DistinctBy(side => List([side.From.ToString(), side.To.ToString()]), StringComparer.Ordinal);
            var sentences = once.Take(ListedMax).Select(side => $"{side.From.With("is", "are")} cut off from {side.To}.");
            return (headline, string.Join(' ', sentences));
        }

        var links = string.Join(", ", broken.Select(link => $"{link.From.Name} does not reach {link.To.Name}"));
        return (headline, $"Some running nodes cannot connect to each other: {links}.");
    }

    /// <summary>Finds nodes that are reachable at two addresses at the same time.</summary>
    private static IEnumerable<Finding> Twins(ClusterSnapshot snapshot) => snapshot.Answering
        .SelectMany(node => node.Peers.Where(peer => peer.Reachable).Append(node.Member))
        .Where(seen => seen.Remote is not null)
        .GroupBy(seen => seen.Name, seen => seen.Remote!, StringComparer.Ordinal)
        .Where(found => Names(found).Length > 1)
        .Select(found => new Finding(
            "name-twice", Gravity.Data, [found.Key], $"Two processes run as {found.Key}: at {List(found)}.",
            "Some nodes reach one process, some the other, and each accepts writes that the other does not receive. When the two processes connect, one of them exits, usually the older one.",
            "Stop the one that was started by mistake. If it is to be a node too, start it with a name of its own and an empty data directory.",
            $"If {found.Key} has just moved to another address, this finding disappears within seconds. Check again: gossip doctor"));

    private static IEnumerable<Finding> NotReady(ClusterSnapshot snapshot) => snapshot.Answering
        .Where(node => !node.Self!.Ready)
        .Select(node => new Finding(
            "not-ready", Gravity.Service, [node.Name], $"{node.Name} is not ready: {(node.Self!.WaitsFor.Length > 0 ? node.Self.WaitsFor : "it does not say why.")}",
            "Its clients may get status 503 until it is ready.", "After a start this is normal for a while. Check again: gossip doctor",
            $"If it persists, the log of {node.Name} says more.")
        {
            Headline = node.IsMember ? new("not-ready", $"{Unready(snapshot).With("is", "are")} not ready.") : null,
        });

    /// <summary>A node that has left and is not stopped yet is no problem. Whoever starts it again usually expects a member.</summary>
    private static IEnumerable<Finding> Outside(ClusterSnapshot snapshot) => snapshot.Answering
        .Where(node => !node.IsMember && node.Self!.StartedOutsideRing)
        .Select(node => new Finding(
            "outside-ring", Gravity.Care, [node.Name],
            $"{node.Name} is running, but is not a member: it was removed from the ring, and then started with its old disk.",
            "It passes requests on to the members. It keeps no copies, so it adds neither room nor safety.",
            $"To make it a member: gossip cluster join {node.Name} --wait",
            $"If it is not needed, stop it when this command has ended: gossip cluster leave {node.Name} --wait"));

    private static Party Unready(ClusterSnapshot snapshot) => Party.Of(snapshot.Members.Where(node => node.Self is { Ready: false }));

    private static IEnumerable<Finding> Restarts(ClusterSnapshot snapshot) =>
        from node in snapshot.Answering
        let now = snapshot.At + node.Clock.Offset
        let recent = node.Self!.Starts.Count(start => start <= now && now - start < StartsWithin)
        where recent >= StartsMax && snapshot.Uptime(node) < StaysAfter
        select new Finding(
            "restart-loop", Gravity.Service, [node.Name], $"{node.Name} was started {recent} times within {Units.Duration(StartsWithin)}, the last time {Units.Duration(snapshot.Uptime(node)!.Value)} ago.",
            "Something stops it again and again. Each time its clients lose their connections, and the other nodes have to send it the missed changes.",
            $"The end of its log before each start says why. Also check whether the kernel killed it because of low memory: journalctl -k | grep -i 'killed process'",
            $"If you restarted it yourself or have fixed the cause, this finding disappears when the node has run for {Units.Duration(StaysAfter)}.");
}
