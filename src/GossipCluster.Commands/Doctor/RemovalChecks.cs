using System.Collections.Immutable;
using GossipCluster.Commands.Nodes;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Shows what <c>remove-dead-after</c> does with unreachable members. The nodes decide that; these checks report it.</summary>
internal static class RemovalChecks
{
    public static ImmutableArray<Check> All { get; } =
    [
        new("removal-planned", "The cluster is not about to remove a member by itself.", Planned),
        new("removal-held", "No automatic removal of a dead member is postponed because it would be unsafe.", Held),
    ];

    private static IEnumerable<Finding> Planned(ClusterSnapshot snapshot) => Report(
        snapshot, "removal-planned", plan => plan.HeldBy is null,
        "Other members then make new copies of its keys. If it returns later, it joins again by itself.",
        "To see how much data will move: gossip ring plan --dead");

    private static IEnumerable<Finding> Held(ClusterSnapshot snapshot) => Report(
        snapshot, "removal-held", plan => plan.HeldBy is not null,
        "Its keys get no new copies until that changes, or an operator removes it.",
        "To see what the cluster waits for: gossip ring plan --dead");

    private static IEnumerable<Finding> Report(
        ClusterSnapshot snapshot, string id, Func<RemovalAnswer, bool> belongs, string means, string remedy)
    {
        var members = WithPlans(snapshot).Where(member => belongs(member.Removal!)).ToArray();
        if (members.Length == 0) yield break;

        var names = Names(members.Select(member => member.Name));
        var what = string.Join(' ', members.Select(member => member.Removal!.Sentence));
        ImmutableArray<string> remedies = Array.Exists(members, member => member.Removal!.HeldBy == "memory")
            ? ["To make room, start another node, give the nodes more memory, or delete keys. The removal then goes on by itself.", remedy]
            : [remedy];
        yield return new Finding(id, Gravity.Care, names, what, means, remedies)
        {
            Headline = new(id, members[0].Removal!.Sentence, "gossip ring plan --dead"),
            Blames = Causes.Absence(names),
            Workarounds = remedies,
        };
    }

    /// <summary>One plan for each member. A minority decides nothing, so its plans count only for members that nobody reaches.</summary>
    private static IEnumerable<Member> WithPlans(ClusterSnapshot snapshot)
    {
        var down = snapshot.Down.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        return snapshot.Answering.SelectMany(node => node.Peers)
            .Where(peer => peer.Removal is not null && (!IsOfMinority(peer) || down.Contains(peer.Name)))
            .OrderBy(peer => peer.Name, StringComparer.Ordinal)
            .ThenBy(IsOfMinority)
            .ThenBy(peer => peer.Removal!.HeldBy is null)
            .DistinctBy(peer => peer.Name, StringComparer.Ordinal);
    }

    private static bool IsOfMinority(Member peer) => peer.Removal?.HeldBy == "minority";
}
