using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>What can happen to a <see cref="Proposer"/>. It has no timers: its owner repeats requests, and gives up.</summary>
internal abstract record ProposerInput
{
    /// <summary>While idle: begin a higher term. The id also names the changes that are drafted in it.</summary>
    public sealed record Campaign(ReplicaId Id, long QuorumId) : ProposerInput;

    /// <summary>While idle and leading: commands wait. The carrier is an acceptor that could take an early draft.</summary>
    public sealed record BeginBatch(NodeName? Carrier) : ProposerInput;

    /// <summary>While idle and leading: replace the slots by an empty proposal.</summary>
    public sealed record ClearSlots : ProposerInput;

    /// <summary>The answer to <see cref="ProposerEffect.Draft"/>; null if the owner has discarded the draft.</summary>
    public sealed record Drafted(Proposal? Batch) : ProposerInput;

    /// <summary>An acceptor has answered. The vote may be late or repeated.</summary>
    public sealed record Voted(NodeName From, Vote Vote) : ProposerInput;

    /// <summary>While <see cref="Proposer.HasWonRound"/>: take the next step.</summary>
    public sealed record Advance : ProposerInput;

    /// <summary>End the term, because a round cannot be won or the quorum has changed.</summary>
    public sealed record StepDown : ProposerInput;

    /// <summary>While idle: no client waits for the batch of an ended term any more.</summary>
    public sealed record ForgetBatch : ProposerInput;
}
