using System.Collections.Immutable;
using System.Globalization;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Reports violations that nodes found when they checked the invariants of their own replicas.</summary>
internal static class RuleChecks
{
    private const int ExamplesMax = 5;
    private const string Fault = "The cause is a bug in the store or faulty memory.";
    private const string Repair = "Compare and repair all replicas: gossip doctor --audit";
    private const string Report = "Report the problem together with the logs of the nodes. They name the partitions, keys and writes.";

    public static ImmutableArray<Check> All { get; } =
    [
        Broken(
            "removed-is-back", "superseded-is-gone", "Removed or replaced data does not come back.", "On NODES there is data that a later write removed or replaced",
            $"Clients may see old values. {Fault}", Repair, Report),
        Broken(
            "items-differ", "equal-clocks-equal-items", "Replicas that received the same writes hold the same data.", "Replicas on ALL received the same writes but hold different data",
            $"Clients see one version or the other, depending on the node that answers. {Fault}", Repair, Report),
        Broken(
            "items-changed", "items-as-written", "Replicas hold exactly the data that was written.", "On NODES there is data that differs from what was written",
            $"Clients may see wrong values. {Fault}", Repair, "Check the memory of the machine: journalctl -k | grep -i 'hardware error'", Report),
        Broken(
            "sent-too-early", "durable-before-sent",
            "No node lacks a write that it made itself and reported to other nodes as stored.",
            "Other nodes have writes made by NODES that are missing on its disk",
            "The machine or disk was restored to an earlier state while the node was running, or the disk lost data that it had confirmed. New writes may be mistaken for the missing ones, and one of the two may be lost.",
            $"Stop this node now, and start it with {EmptyStorage}. It gets its data from the other nodes.",
            "If nobody restored it, do not trust its disk: smartctl -a /dev/DISK"),
        Broken(
            "id-used-twice", "one-item-a-dot", "Every write has a unique id.", "On NODES two items have the same id",
            $"If one of them is removed, the other may disappear too. {Fault}", Repair, Report),
        Broken(
            "clock-lacks", "clock-has-all", "Every replica has a record of all writes that it holds.", "On NODES there is data without a record of its write",
            $"Other nodes may not get this data, so it may have fewer copies than expected. {Fault}", Repair, Report),
        Broken(
            "log-hole", "log-is-whole", "Every replica can determine which writes another one is missing.", "On NODES the log no longer has writes that other replicas may be missing",
            $"Those replicas get a full copy instead of only the missing writes. This is slower, but nothing is lost. {Fault}", "Restart this node at a convenient time. It rebuilds the log from its disk.", Report),
        Broken(
            "voting-stopped", "votes-are-sound", "No replica has stopped voting on decisions because of an internal error.",
            "On NODES a replica has found a broken rule of voting, and has stopped voting",
            $"Locks and transactions go on while the other primaries are a majority. An earlier decision may have been wrong. {Fault}",
            $"Restart this node. If the finding returns, start the node with {EmptyStorage}.", Report),
        Broken(
            "went-back", "counted-is-there", "A node keeps every write that it has confirmed.", "On PEERS writes are missing that were there before",
            "The disk was probably replaced or restored to an earlier state. The node gets the writes again from the other nodes.",
            "Wait and check again: gossip doctor. Do not restore the disk of another node before this finding is gone.") with { Gravity = Gravity.Care },
    ];

    private static RuleCheck Broken(string id, string rule, string invariant, string what, string means, params ImmutableArray<string> remedy) => new(id, rule, invariant, what, means, remedy);

    /// <summary>Reports all violations of one invariant.</summary>
    /// <param name="Id">The id of the finding.</param>
    /// <param name="Rule">The name of the invariant in the HTTP API.</param>
    /// <param name="Invariant">What should be true, as a sentence.</param>
    /// <param name="What">What is wrong. NODES stands for the nodes that reported it, PEERS for the nodes that it is about, ALL for both.</param>
    /// <param name="Means">What it means for clients.</param>
    /// <param name="Remedy">What to do.</param>
    private sealed record RuleCheck(string Id, string Rule, string Invariant, string What, string Means, ImmutableArray<string> Remedy)
    {
        public Gravity Gravity { get; init; } = Gravity.Data;

        public static implicit operator Check(RuleCheck check) => new(check.Id, check.Invariant, check.Find);

        private IEnumerable<Finding> Find(ClusterSnapshot snapshot)
        {
            var broken = snapshot.Answering.SelectMany(node => (node.Rules?.Breaches ?? []).Where(broken => broken.Rule == Rule).Select(broken => (Node: node.Name, Broken: broken))).ToArray();
            if (broken.Length == 0) yield break;
            var nodes = broken.Select(one => one.Node).ToArray();
            var peers = broken.Select(one => one.Broken.Peer).OfType<string>().ToArray();
            var what = What.Replace("NODES", List(nodes), StringComparison.Ordinal).Replace("PEERS", List(peers), StringComparison.Ordinal).Replace("ALL", List([.. nodes, .. peers]), StringComparison.Ordinal);
            yield return new Finding(Id, Gravity, Names([.. nodes, .. peers]), $"{what} ({Where([.. broken.Select(one => one.Broken)])}).", Means, Remedy);
        }

        private static string Where(BrokenRule[] broken)
        {
            var partitions = broken.Select(one => one.Partition).Distinct().Order().ToArray();
            var keys = Names(broken.Select(one => one.Key).OfType<string>());
            var text = $"{(partitions.Length == 1 ? "partition" : "partitions")} {string.Join(", ", partitions.Take(ExamplesMax).Select(partition => partition.ToString(CultureInfo.InvariantCulture)))}{(partitions.Length > ExamplesMax ? " and others" : string.Empty)}";
            return keys.IsEmpty ? text : $"{text}; key {keys[0]}{(keys.Length > 1 ? " and others" : string.Empty)}";
        }
    }
}
