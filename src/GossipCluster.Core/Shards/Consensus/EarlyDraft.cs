using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>What becomes of an <see cref="EarlyDraft"/> once a majority has answered its barrier.</summary>
internal enum DraftFate
{
    /// <summary>It has seen all that the majority has.</summary>
    Stands,

    /// <summary>It has missed a write, and is in no slot. Its commands run again.</summary>
    Dropped,

    /// <summary>It has missed a write of one acceptor, but a silent one may have stored it. Only the next term can tell.</summary>
    InDoubt,
}

/// <summary>A batch that was drafted before its barrier, so that its proposal can travel with it (docs/design.md#0048).</summary>
/// <param name="Carrier">The one acceptor that gets the proposal. Together with the proposer, it is a majority.</param>
/// <param name="Request">What that acceptor gets. Its basis is the clock on which the draft ran.</param>
internal sealed record EarlyDraft(NodeName Carrier, VoteRequest Request)
{
    /// <summary>The carrier's vote on the proposal, if it has arrived before the barrier was won.</summary>
    public Vote? Acceptance { get; set; }

    /// <summary>Decides from the votes of the won barrier. <paramref name="hasSeen"/> says whether the basis has all of a clock.</summary>
    public DraftFate FateAfter(VoteRound barrier, DecidingRules rules, Func<DotSet, bool> hasSeen)
    {
        if (IsStored(barrier) || rules.MayKeepDraft(barrier.OtherVotes.All(vote => hasSeen(vote.Clock)))) return DraftFate.Stands;

        // A clock only grows, so the carrier also refuses each copy of the request that is still on its way.
        var isStoredNowhere = Request.Ballot.Slot is null || (barrier.VoteOf(Carrier) is { } vote && !hasSeen(vote.Clock));
        return rules.MayDropDraft(isStoredNowhere) ? DraftFate.Dropped : DraftFate.InDoubt;
    }

    /// <summary>True if the carrier is storing the proposal, and will vote on it without another request.</summary>
    public bool IsStored(VoteRound barrier) => barrier.VoteOf(Carrier) is { Ballot.Slot: not null };
}
