using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Wire.Forms;

namespace GossipCluster.Core.Paxos;

/// <summary>What a proposer asks of the acceptors. The numbers are on the wire.</summary>
internal enum VoteStep
{
    /// <summary>Promise the term, and report clock and slot.</summary>
    Prepare = 0,

    /// <summary>Confirm the term, and report the clock.</summary>
    /// <remarks>
    /// A barrier can carry an early draft. An acceptor whose clock equals the basis stores the draft. It then votes twice: at once on the
    /// barrier, and on <see cref="VoteRequest.AcceptAfter"/> when the draft is on disk.
    /// </remarks>
    Barrier = 1,

    /// <summary>Confirm the term, have the basis, and store the proposal if there is one.</summary>
    Accept = 2,

    /// <summary>Join the proposal, which a majority has accepted.</summary>
    Commit = 3,
}

/// <summary>From a proposer. Answered by <see cref="Vote"/>, or by a refusal.</summary>
/// <param name="Call">The proposer's number for the round.</param>
/// <param name="QuorumId">Its <see cref="GroupView.QuorumId"/>. Only an acceptor with the same one answers.</param>
/// <param name="Step">What it asks for.</param>
/// <param name="Ballot">The bucket type, its term and its proposal.</param>
/// <param name="Basis">The clock of the data on which the commands have run. An acceptor must have these changes first.</param>
internal sealed record VoteRequest(ulong Call, long QuorumId, VoteStep Step, Ballot Ballot, DotSet Basis) : CallMessage(Call)
{
    /// <summary>The call of a barrier that needs no answer. It says that the proposer is working on a large change.</summary>
    public const ulong StillWorking = 0;

    public static readonly Form<VoteRequest> Form = Fields(
        Varint, Long, Number(0, (int)VoteStep.Commit, "the step of a decision"), Ballot.Form, DotSet.Form,
        (call, quorum, step, ballot, basis) => new VoteRequest(call, quorum, (VoteStep)step, ballot, basis),
        m => (m.Call, m.QuorumId, (int)m.Step, m.Ballot, m.Basis));

    /// <summary>The request to accept the proposal of a barrier. The proposer has reserved its number.</summary>
    public VoteRequest AcceptAfter() => this with { Call = Call + 1, Step = VoteStep.Accept };
}

/// <summary>An acceptor's answer. It agrees unless its promise is above the proposer's term.</summary>
/// <param name="Call">From the request.</param>
/// <param name="Ballot">Its promise. For a prepare also its slot, and for an early draft that it stores an empty slot.</param>
/// <param name="Clock">Its durable clock; empty if it does not agree.</param>
internal sealed record Vote(ulong Call, Ballot Ballot, DotSet Clock) : CallMessage(Call)
{
    public static readonly Form<Vote> Form =
        Fields(Varint, Ballot.Form, DotSet.Form, (call, ballot, clock) => new Vote(call, ballot, clock), m => (m.Call, m.Ballot, m.Clock));
}
