using GossipCluster.Core.Causality;
using static GossipCluster.Core.Paxos.AcceptorEffect;

namespace GossipCluster.Core.Paxos;

/// <summary>How a replica takes part in the rounds of a proposer.</summary>
internal enum AcceptorRole
{
    /// <summary>It stores promises and proposals.</summary>
    Voter,

    /// <summary>A primary without a vote. It reports its plain writes, and joins what is chosen.</summary>
    Learner,

    /// <summary>A learner that is still getting its data, so that no read counts on it.</summary>
    EmptyLearner,
}

/// <summary>The acceptor of Paxos (docs/deciding.md#a-decision). Its whole state is the <see cref="Ballot"/> in its replica.</summary>
internal sealed class Acceptor(DecisionRules rules, IReplicaReader replica)
{
    /// <summary>Handles a request of a proposer that has the same <see cref="GroupView.QuorumId"/>.</summary>
    public AcceptorEffect[] Receive(VoteRequest request, AcceptorRole role)
    {
        var ballot = request.Ballot;
        Invariant.Require(ballot.Slot is null || ballot.Slot.Term == ballot.Promise, "a request carries a proposal of its own term");

        // The changes of a commit are chosen, so a higher promise does not matter.
        if (request.Step == VoteStep.Commit) return [new Join(request, HasBasis(request))];
        return role == AcceptorRole.Voter ? Vote(request) : [Agreement(request, slot: null)];
    }

    /// <summary>The changes of a commit are joined. <paramref name="isWhole"/> is false if the replica has refused some.</summary>
    public AcceptorEffect[] Joined(Join join, bool isWhole, AcceptorRole role)
    {
        // An empty learner needs no basis. It has the chosen changes by the time that reads count on it.
        var chosen = join.Request.Ballot.Slot?.Dots ?? DotSet.Empty;
        var hasEnough = join.HasBasis || (role == AcceptorRole.EmptyLearner && replica.HasStaged(chosen));
        if (!hasEnough) return [new AwaitBasis(join.Request)];
        return isWhole ? [Agreement(join.Request, slot: null)] : [];
    }

    private static AnswerWhenDurable Agreement(VoteRequest request, Proposal? slot) =>
        new(request.Call, request.Ballot with { Slot = slot });

    private AcceptorEffect[] Vote(VoteRequest request)
    {
        var own = replica.BallotOf(request.Ballot.Type);
        if (own is not null)
        {
            Check(own, request.Ballot.Slot);
            if (rules.IsDeposed(request, own.Promise)) return [new Answer(new Vote(request.Call, own with { Slot = null }, DotSet.Empty))];
        }

        if (request is { Step: VoteStep.Barrier, Ballot.Slot: { } draft }) return VoteOnEarlyDraft(request, draft, own);
        if (!HasBasis(request)) return [new AwaitBasis(request)];
        return [new Store(request.Ballot), Agreement(request, request.Step == VoteStep.Prepare ? own?.Slot : null)];
    }

    private static void Check(Ballot own, Proposal? proposal)
    {
        if (own.Slot is not { } slot) return;
        Invariant.Require(!slot.Term.IsAbove(own.Promise), "an acceptor has promised the term of its slot");
        if (proposal is null || proposal.Rank != slot.Rank) return;
        Invariant.Require(proposal.Dots.Equals(slot.Dots), "each place in a term has one proposal");
    }

    /// <summary>A later proposer finishes what it finds in a slot. So a draft that has missed a plain write must not get there.</summary>
    private AcceptorEffect[] VoteOnEarlyDraft(VoteRequest barrier, Proposal draft, Ballot? own)
    {
        var isRepeated = own?.Slot?.Rank == draft.Rank;
        var hasSeenAll = replica.Includes(barrier.Basis, replica.Clock);
        if (isRepeated || (HasBasis(barrier) && rules.MayStoreDraft(hasSeenAll)))
        {
            // The proposer need not wait for this disk, because the second vote confirms the term again.
            var stored = barrier.Ballot with { Slot = Proposal.Empty(draft.Term, draft.Sequence) };
            return [new Answer(new Vote(barrier.Call, stored, replica.Clock)), .. Vote(barrier.AcceptAfter())];
        }

        // The proposer concludes from this clock that the draft is not stored. So it must be the clock that caused the refusal.
        var promise = barrier.Ballot with { Slot = null };
        return [new Store(promise), new AnswerWhenDurable(barrier.Call, promise, replica.Clock)];
    }

    private bool HasBasis(VoteRequest request) => rules.MayVoteOn(replica.HasStaged(request.Basis));
}
