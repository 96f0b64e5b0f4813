namespace GossipCluster.Core.Paxos;

/// <summary>All that a <see cref="Proposer"/> remembers. Nothing of it is on disk.</summary>
/// <param name="LastCall">The number of its last request. The first one is random, so that no vote for an earlier proposer fits.</param>
internal sealed record ProposerState(ulong LastCall)
{
    public ProposerPhase Phase { get; init; } = ProposerPhase.None;

    /// <summary>The last term that it has asked for. After a refusal, the number is that of the higher term.</summary>
    public Term Term { get; init; }

    /// <summary>The <see cref="GroupView.QuorumId"/> of that term.</summary>
    public long QuorumId { get; init; }

    /// <summary>The place of the next proposal in the term.</summary>
    public long Sequence { get; init; }

    /// <summary>True once the term's first proposal is chosen, until the term ends.</summary>
    public bool IsLeading { get; init; }

    /// <summary>True if the quorum of the last barrier had no changes that this replica lacked.</summary>
    public bool IsInSync { get; init; }

    /// <summary>The changes of the commands, from their draft until their fate is known. That may be in a later term.</summary>
    public Proposal? Batch { get; init; }
}
