using System.Collections.Immutable;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks whether replicas are complete and equal, or getting there.</summary>
internal static class DataChecks
{
    private const int HintPercentMax = 50;
    private static readonly TimeSpan EntropyAgeMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DroppedKeysShownFor = TimeSpan.FromHours(1);

    public static ImmutableArray<Check> All { get; } =
    [
        new("audit-differs", "Audits find no differences between replicas.", Audits),
        new("entropy-stuck", "A reachable replica receives missing changes within 30 seconds.", Entropy),
        new("never-synced", "Every replica has received all data of its partition.", Unsynced),
        new(
            "hints-full",
            "Each node's hints (writes kept for nodes that are away) take less than half of their limit, and it has refused none.",
            HintsFull),
        Backlog.Check,
        new("idempotency-full", "Counters and limits have room for the idempotency keys of their writes.", IdempotencyFull),
        new("handoff-paused", "The delivery of hints is not paused.", Paused),
        new("too-few-nodes", "The ring has at least as many members as keys have copies.", TooFewNodes),
    ];

    private static IEnumerable<Finding> Audits(ClusterSnapshot snapshot)
    {
        foreach (var node in snapshot.Answering.Where(node => node.Audits != default))
        {
            var (repaired, differing) = node.Audits;
            yield return new Finding(
                "audit-differs", differing > 0 ? Gravity.Data : Gravity.Care, [node.Name],
                $"The last audits that {node.Name} started found replicas that should be equal but hold different data. Partitions repaired: {repaired}. Partitions not repaired, or only in part: {differing}.",
                "Faulty memory or a faulty disk changed data, or the store has a bug. Repaired keys have the state that the majority of their replicas had.",
                $"The log of {node.Name} names the keys and the node that was wrong. Search it for errors: grep -w error",
                "Check the memory and disk of that machine: smartctl -a /dev/DISK; journalctl -k | grep -i -e 'i/o error' -e 'hardware error'",
                "Compare all replicas again until no difference is found: gossip doctor --audit");
        }
    }

    private static IEnumerable<Finding> Entropy(ClusterSnapshot snapshot) =>
        from node in snapshot.Nodes
        where !SaysWhyItLacks(node)

        // A node that cannot write to its disk cannot accept missing changes either.
        let lacked = (from other in snapshot.Answering
                      where other.Self!.Disk.Trouble.Length == 0
                      from lacking in other.Replicas?.Lacking ?? []
                      where lacking.Name == node.Name && lacking.Age > EntropyAgeMax && lacking.Dots.Now >= lacking.Dots.Before
                      select (Of: other.Name, lacking.Age, Dots: lacking.Dots.Now)).ToArray()
        where lacked.Length > 0
        select new Finding(
            "entropy-stuck", Gravity.Data, [node.Name],
            $"For {Units.Duration(lacked.Max(one => one.Age))}, {node.Name} has been missing {lacked.Max(one => one.Dots)} changes that {List(lacked.Select(one => one.Of))} {(lacked.Length == 1 ? "has" : "have")}. The nodes can reach each other, but the number does not go down.",
            "These changes have one copy fewer than they should. Reads with a quorum still return them. If the nodes that have them lose their disks first, the changes are lost.",
            $"If {node.Name} refuses the changes, its log says why. Search it for warnings: grep -w warn",
            "Check whether repairs are running, and how fast: gossip entropy",
            "Compare all replicas now: gossip sync now",
            "To speed up repairs at the cost of slower client requests, raise gossip-cluster.repair.bytes-per-second-min");

    /// <summary>True if the node cannot write to its disk, which is a finding of its own, or if it is receiving data now.</summary>
    private static bool SaysWhyItLacks(NodeSnapshot node) =>
        node.Self?.Disk.Trouble.Length > 0 || node.Replicas is { Unsynced: > 0 } || (node.Replicas is { TransferKeys: var (before, now) } && now != before);

    private static IEnumerable<Finding> Unsynced(ClusterSnapshot snapshot)
    {
        var unsynced = snapshot.Answering.Where(node => node.IsMember && node.Replicas is { Unsynced: > 0 }).ToArray();
        if (unsynced.Length == 0) yield break;
        yield return new Finding(
            "never-synced", Gravity.Data, Names(unsynced.Select(node => node.Name)),
            $"Some replicas have not received all of their data yet: {string.Join(", ", unsynced.Select(node => $"{node.Replicas!.Unsynced} on {node.Name}"))}.",
            "Until they have, this data has one complete copy fewer, and these replicas cannot confirm that a key does not exist. This is normal after a node joins, a disk is lost or the ring changes.",
            [
                .. Causes.Disks(unsynced),
                "Check that the numbers go down: gossip cluster status",
                snapshot.Down.Any()
                    ? $"They wait for {List(snapshot.Down.Select(node => node.Name))}, which may have changes that no other node has. "
                        + "Start each of these nodes, or remove it from the ring."
                    : "To see how much has arrived: gossip entropy --watch",
            ])
        {
            Headline = new("moving", $"{Party.Of(unsynced).With("is", "are")} waiting for data from other nodes.", "gossip entropy"),
            Blames = [.. Causes.Of(unsynced.Select(node => node.Name), "disk-fails"), .. Causes.Absence(snapshot.Away)],
        };
    }

    private static IEnumerable<Finding> HintsFull(ClusterSnapshot snapshot)
    {
        foreach (var node in snapshot.Answering)
        {
            if (node.Replicas is not { } replicas || node.Self!.HintBytesMax == 0) continue;
            var percent = 100 * replicas.Hints.Bytes / node.Self.HintBytesMax;
            if (percent < HintPercentMax && replicas.Hints.Refused == 0) continue;
            yield return new Finding(
                "hints-full", percent >= HintPercentMax ? Gravity.Data : Gravity.Care, [node.Name],
                $"{node.Name} keeps {Units.Bytes(replicas.Hints.Bytes)} of hints (writes for nodes that are away), {percent} % of its limit{(replicas.Hints.Refused > 0 ? $". Since its start it has refused {replicas.Hints.Refused} writes because there was no room" : "")}.",
                "At the limit, the node drops hints for writes that are already on a write quorum of nodes. It refuses writes of which it may hold the only copy. Those fail if no other node can accept them.",
                [
                    .. Causes.Disks(snapshot.Members),
                    "If nodes are down or cut off, bring them back or remove them from the ring. To list them: gossip cluster show",
                ])
            {
                Blames = [.. Causes.Absence(snapshot.Away), .. Causes.Of(snapshot.Members.Select(member => member.Name), "disk-fails")],
                Workarounds = ["Until then, if memory is not short, you can raise the limit: gossip-cluster.repair.hint-bytes-max"],
            };
        }
    }

    private static IEnumerable<Finding> IdempotencyFull(ClusterSnapshot snapshot)
    {
        foreach (var node in snapshot.Answering)
        {
            if (node.Replicas?.Dropped is not { } dropped) continue;
            var age = TimeSpan.FromSeconds(dropped.SecondsAgo);
            if (age > DroppedKeysShownFor) continue;
            yield return new Finding(
                "idempotency-full", Gravity.Data, [node.Name],
                $"Since its start, {node.Name} has applied {dropped.Count} writes without their idempotency keys, because a counter or "
                + $"limit had no room for more. The last one went to {dropped.LastKey}, {Units.Duration(age)} ago.",
                "These writes count. If a client has repeated one of them, it counts twice.",
                "Idempotency keys are kept while a member is away. Start or remove the nodes that are down: gossip cluster show",
                "If no node is down, shorten retry_window of the bucket type, or spread the writes over several keys.")
            {
                Blames = Causes.Absence(snapshot.Away),
            };
        }
    }

    private static IEnumerable<Finding> Paused(ClusterSnapshot snapshot)
    {
        var paused = snapshot.Answering.Where(node => node.Replicas is { Hints.Paused: true }).Select(node => node.Name).ToArray();
        if (paused.Length > 0)
        {
            yield return new Finding(
                "handoff-paused", Gravity.Care, Names(paused), $"The delivery of hints (writes kept for nodes that were away) is paused on {List(paused)}.",
                "The nodes that should have these writes do not get them from here, and the hints take up disk space.", "To resume it: gossip hints resume --all");
        }
    }

    private static IEnumerable<Finding> TooFewNodes(ClusterSnapshot snapshot)
    {
        // With regions, the members of each region count: see RegionChecks.
        if (snapshot.Members.Any(node => node.Region is not null)) yield break;
        var members = snapshot.Members.Count();
        var types = snapshot.Types.Where(type => type.NVal > members).ToArray();
        if (types.Length == 0) yield break;
        var finding = new Finding(
            "too-few-nodes", Gravity.Data, [], $"{List(types.Select(type => type.Name))} ask for {types.Max(type => type.NVal)} copies of each key, but the ring has only {members} {(members == 1 ? "member" : "members")}.",
            members == 1 ? "There is only one copy of all data. If its disk is lost, everything is lost." : $"There are at most {members} copies, so fewer nodes may fail than these types promise.",
            [
                .. Causes.Removed(snapshot, region: null),
                "Start more nodes; each one joins by itself. To see how much data would move: gossip ring plan --join NAME",
            ]);
        const string Alone = "If this node has other seeds, start them or check the network. Until it has reached one, it sells no stock.";
        yield return members == 1 ? finding with { Remedy = finding.Remedy.Add(Alone) } : finding;
    }
}
