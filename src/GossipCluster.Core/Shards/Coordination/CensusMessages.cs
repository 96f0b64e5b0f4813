using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Shards.Coordination;

/// <summary>From a primary in its census. A node with the same ring answers with <see cref="BallotsReply"/>.</summary>
internal sealed record BallotsRequest(ulong Call, long Ring) : CoordinationMessage(Call)
{
    public static readonly Form<BallotsRequest> Form =
        Fields(Varint, Long, (call, ring) => new BallotsRequest(call, ring), m => (m.Call, m.Ring));
}

/// <summary>The durable ballots and the clock of a replica.</summary>
internal sealed record BallotsReply(ulong Call, IReadOnlyList<Ballot> Ballots, DotSet Clock) : CoordinationMessage(Call)
{
    public static readonly Form<BallotsReply> Form = Fields(
        Varint, ListOf(Ballot.Form), DotSet.Form,
        (call, ballots, clock) => new BallotsReply(call, ballots, clock), m => (m.Call, m.Ballots, m.Clock));
}
