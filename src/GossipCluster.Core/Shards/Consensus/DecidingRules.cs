using GossipCluster.Core.Data.Atomic;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>The rules that make decisions linearizable (docs/design.md#0048).</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class DecidingRules
{
    public static readonly DecidingRules Default = new();

    /// <inheritdoc cref="BucketRules"/>
    public virtual BucketRules Buckets => BucketRules.Standard;

    /// <summary>Every step needs a majority, so that it shares an acceptor with every step of another proposer.</summary>
    public virtual int VotesNeeded(VoteRequest request, int majority) => majority;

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

    /// <summary>A draft from before its barrier counts only if it has seen all that the majority reports.</summary>
    public virtual bool MayKeepDraft(bool hasSeenAll) => hasSeenAll;

    /// <summary>The commands of a draft run again in the same term only if no acceptor can store it any more.</summary>
    public virtual bool MayDropDraft(bool isStoredNowhere) => isStoredNowhere;

    /// <summary>A key that has expired for one command has expired for all later ones, whatever their clocks say.</summary>
    public virtual bool DeletesExpired => true;

    /// <summary>A census adopts promises and slots, because this node may have lost its own, or replaces a former acceptor.</summary>
    public virtual Ballot Adopted(Ballot ballot) => ballot;

    /// <summary>A primary votes after its census. After a restart, an earlier census is enough while a member is away.</summary>
    public virtual bool VotesWithoutCensus(long ring, long? ringOnDisk, bool isMemberAway) => ringOnDisk == ring && isMemberAway;

    /// <summary>An id is not compacted while a proposal may add to it. A share of a counter would count twice.</summary>
    public virtual bool MayCompact(bool areIdsClosed) => areIdsClosed;

    /// <inheritdoc cref="Ballots.SettlesUpTo"/>
    public virtual long SettlesUpTo(Ballots ballots) => ballots.SettlesUpTo;
}
