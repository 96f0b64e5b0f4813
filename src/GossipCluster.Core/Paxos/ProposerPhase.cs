using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>What a <see cref="Proposer"/> is waiting for.</summary>
internal abstract record ProposerPhase
{
    public static readonly ProposerPhase None = new Idle();

    /// <summary>For its owner to begin a term or a batch.</summary>
    public sealed record Idle : ProposerPhase;

    /// <summary>For a quorum of votes.</summary>
    public abstract record Asking(VoteRound Round) : ProposerPhase;

    /// <summary>For a quorum to promise a new term: phase 1 of Paxos.</summary>
    public sealed record Preparing(VoteRound Round) : Asking(Round);

    /// <summary>For a quorum to confirm the term, and for the plain writes that it reports.</summary>
    /// <param name="Round">The barrier.</param>
    /// <param name="Clock">The own clock when the batch began.</param>
    /// <param name="Early">The draft, if it was made before the barrier.</param>
    public sealed record Confirming(VoteRound Round, DotSet Clock, EarlyDraft? Early) : Asking(Round);

    /// <summary>For the commands to run, after their barrier was won.</summary>
    public sealed record Drafting(VoteRound Barrier) : ProposerPhase;

    /// <summary>For the commands to run on the data with this clock, before their barrier.</summary>
    public sealed record DraftingEarly(NodeName Carrier, DotSet Clock) : ProposerPhase;

    /// <summary>For a quorum to accept the proposal: phase 2 of Paxos.</summary>
    public sealed record Accepting(VoteRound Round) : Asking(Round);

    /// <summary>For a quorum to join the chosen changes.</summary>
    public sealed record Committing(VoteRound Round) : Asking(Round);
}
