using System.Collections.Immutable;
using static GossipCluster.Commands.Doctor.Phrases;

namespace GossipCluster.Commands.Doctor;

/// <summary>Checks that the members have memory for data that moves now, or would move. A node makes the estimate.</summary>
internal static class RoomChecks
{
    private const string MoreRoom = "Start another node, give the nodes more memory, or delete keys.";

    public static ImmutableArray<Check> All { get; } =
    [
        new("move-overfills", "The data that is moving fits into the memory of the nodes that receive it.", MoveOverfills),
        new("no-room-for-removal", "If any one member is lost, the others have memory for new copies of its keys.", NoRoomForRemoval),
    ];

    private static IEnumerable<Finding> MoveOverfills(ClusterSnapshot snapshot) =>
        from node in snapshot.Memory.Memory?.Nodes ?? []
        where node.Filled
        select new Finding(
            "move-overfills", Gravity.Service, [node.Name],
            $"{node.Name} has {Units.Bytes(node.IncomingBytes)} to receive, and will then use about {node.AfterPercent} % of its memory.",
            "From 75 % on, it refuses writes. From 85 % on, it receives no more data, so the change of the ring does not finish.",
            $"Give it less data: gossip ring weight {node.Name} WEIGHT. To try a weight: gossip ring plan --weight {node.Name}:WEIGHT",
            MoreRoom);

    private static IEnumerable<Finding> NoRoomForRemoval(ClusterSnapshot snapshot)
    {
        // A removal that waits for memory is a finding of its own.
        if (snapshot.Answering.SelectMany(node => node.Peers).Any(peer => peer.Removal?.HeldBy == "memory")) yield break;
        var tight = snapshot.Memory.TightRemovals;
        if (tight.MaxBy(removal => removal.AfterPercent) is not { } worst) yield break;

        var names = Names(tight.Select(removal => removal.Node));
        var lost = names.Length == 1 ? names[0] : $"any one of {List(names)}";
        yield return new Finding(
            "no-room-for-removal", Gravity.Care, names,
            $"The other nodes have too little memory to take over the data of {lost}. "
                + $"Without {worst.Node}, {worst.Fullest} would use about {worst.AfterPercent} % of its memory.",
            "If such a node is lost, its keys have one copy fewer until you start a new node. "
                + "Removing it without a replacement would make other nodes refuse writes, so remove-dead-after waits.",
            MoreRoom,
            $"To see the estimate: gossip ring plan --leave {worst.Node}");
    }
}
