namespace GossipCluster.Core.Paxos;

/// <summary>What the owner of a <see cref="Proposer"/> must do, in this order.</summary>
internal abstract record ProposerEffect
{
    /// <summary>Send the request to the own acceptor, and then to the others. Repeat it until the phase ends.</summary>
    /// <param name="Request">The request.</param>
    /// <param name="Early">For a barrier, its carrier gets this request instead. For an accept, the carrier has it already.</param>
    public sealed record Ask(VoteRequest Request, EarlyDraft? Early = null) : ProposerEffect;

    /// <summary>Run the commands on the durable data without changing it, and answer with <see cref="ProposerInput.Drafted"/>.</summary>
    public sealed record Draft(Term Term, long Sequence) : ProposerEffect;

    /// <summary>The batch is decided, and a quorum has its changes. Answer its clients.</summary>
    public sealed record Chosen : ProposerEffect;

    /// <summary>The batch has changed nothing, and never will. Its commands may run again.</summary>
    public sealed record Discarded : ProposerEffect;

    /// <summary>The proposer has ended its term. It has met a higher one, or only a new term can tell the fate of its batch.</summary>
    public sealed record Deposed : ProposerEffect;
}
