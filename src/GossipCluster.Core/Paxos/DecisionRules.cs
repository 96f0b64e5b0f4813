using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>The rules of <see cref="Proposer"/> and <see cref="Acceptor"/> that make decisions linearizable.</summary>
/// <remarks>Virtual only for the tests, which break them one by one to prove that they detect each break.</remarks>
internal class DecisionRules
{
    /// <summary>Every round needs a quorum, so that it shares an acceptor with every round of another proposer.</summary>
    public virtual bool IsQuorum(VoteRequest request, JointQuorum quorum, List<NodeName> agreed) => quorum.IsMetBy(agreed.Contains);

    /// <summary>A reported clock counts once the proposer has its changes: earlier decisions, and plain writes.</summary>
    public virtual bool CountsClock(VoteStep step, bool hasItsData) => hasItsData;

    /// <summary>A new proposer finishes the highest proposal, because an earlier proposer may have committed it.</summary>
    public virtual Proposal? ToFinish(IEnumerable<Proposal> slots) => slots.MaxBy(slot => slot.Rank);

    /// <summary>An acceptor refuses a term below its promise.</summary>
    public virtual bool IsDeposed(VoteRequest request, Term promise) => promise.IsAbove(request.Ballot.Promise);

    /// <summary>An acceptor has what the commands have read, so that no later proposer finds less.</summary>
    public virtual bool MayVoteOn(bool hasBasis) => hasBasis;

    /// <summary>An acceptor stores the proposal of a barrier only if the draft has seen all its changes.</summary>
    public virtual bool MayStoreDraft(bool hasSeenAll) => hasSeenAll;

    /// <summary>A draft from before its barrier counts only if it has seen all that the quorum reports.</summary>
    public virtual bool MayKeepDraft(bool hasSeenAll) => hasSeenAll;

    /// <summary>The commands of a draft run again in the same term only if no acceptor can store it any more.</summary>
    public virtual bool MayDropDraft(bool isStoredNowhere) => isStoredNowhere;
}
