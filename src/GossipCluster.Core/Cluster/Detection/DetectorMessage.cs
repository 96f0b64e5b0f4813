using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Cluster.Detection;

/// <summary>Says that a member does not answer, or that it is alive. Of two rumours about a member, the greater epoch counts.</summary>
/// <param name="Node">The member.</param>
/// <param name="Epoch">Its incarnation, plus one for each suspicion that it has refuted.</param>
/// <param name="Confirmations">How many members have just failed to reach it. With 0, the member itself says that it is alive.</param>
internal readonly record struct Rumour(NodeName Node, long Epoch, int Confirmations);

/// <summary>The messages between failure detectors. Any may be lost or late.</summary>
internal abstract record DetectorMessage
{
    private static readonly Form<Rumour> OneRumour = Fields(
        NodeName.Form, Long, Number(0, Ring.MembersMax, "a number of confirmations"),
        (node, epoch, confirmations) => new Rumour(node, epoch, confirmations),
        rumour => (rumour.Node, rumour.Epoch, rumour.Confirmations));

    private DetectorMessage()
    {
    }

    public static Form<DetectorMessage> Form { get; } = Versioned("a message of the failure detector", 1, Union<DetectorMessage>(
        "a request for a probe, its result, or rumours",
        (1, NodeName.Form.As(target => new ProbeRequest(target), m => m.Target)),
        (2, Fields(NodeName.Form, Flag, (target, answers) => new ProbeResult(target, answers), m => (m.Target, m.Answers))),
        (3, ListOf(OneRumour, Rumours.CountMax).As(all => new Rumours(all), m => m.All))));

    /// <summary>Asks the receiver whether a member answers it.</summary>
    public sealed record ProbeRequest(NodeName Target) : DetectorMessage;

    /// <summary>The answer to a <see cref="ProbeRequest"/>.</summary>
    public sealed record ProbeResult(NodeName Target, bool Answers) : DetectorMessage;

    /// <summary>Goes to all members, or to one that must know.</summary>
    public sealed record Rumours(IReadOnlyList<Rumour> All) : DetectorMessage
    {
        /// <summary>So many fit into one message of dissemination, also with the longest names.</summary>
        public const int CountMax = 512;
    }
}
