using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Consensus;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>A rule of decisions that is broken on purpose.</summary>
public enum DecidingMutant
{
    None,

    /// <summary>The holder writes its changes without waiting for the vote.</summary>
    JoinsAtOnce,

    /// <summary>The holder does not fetch plain writes.</summary>
    NoBarrier,

    /// <summary>The holder never waits for the data that the voters have.</summary>
    NoCatchUp,

    /// <summary>A new holder ignores the slots.</summary>
    NoRecovery,

    /// <summary>A new holder finishes the lowest slot.</summary>
    OldestSlot,

    /// <summary>A new holder that has nothing to finish does not wait until the older proposals are ended.</summary>
    NoOpening,

    /// <summary>A voter accepts a proposal below its promise.</summary>
    PromiseIgnored,

    /// <summary>A voter need not have what the commands have read.</summary>
    NoPast,

    /// <summary>The holder answers, and uses the slot again, before a majority has joined the changes.</summary>
    EarlyAnswer,

    /// <summary>A command treats an expired key as absent, and leaves its items.</summary>
    ExpiredStays,

    /// <summary>A restart forgets the slot.</summary>
    SlotInMemory,

    /// <summary>A restart forgets a promise for which no proposal has come.</summary>
    PromiseInMemory,

    /// <summary>A node compacts an id to which a proposal can still add.</summary>
    CompactsOpenId,

    /// <summary>An expired key is deleted although a proposal renews it.</summary>
    SettlesOpenSlot,

    /// <summary>A request goes to the home without the clock of its client's region.</summary>
    NoRegionClock,

    /// <summary>A client outside the home gets the result before its region has it.</summary>
    AnswerOvertakesChange,

    /// <summary>New voters vote without the data of the old ones.</summary>
    VotesBeforeFetching,

    /// <summary>New voters adopt the data of the old ones, but not their ballots.</summary>
    HandoverWithoutSlot,

    /// <summary>A proposer ignores a successor that the old voters have accepted.</summary>
    TwoSuccessors,

    /// <summary>A voter goes on voting after it has reported its record for a successor.</summary>
    SealedVoterVotes,

    /// <summary>A node with an empty disk votes in the place that its former disk had.</summary>
    EmptyDiskKeepsPlace,

    /// <summary>A former primary is emptied although it is still a voter.</summary>
    VoterEmptiedEarly,

    /// <summary>A restarted voter trusts its disk although the other voters are there.</summary>
    RestartWithoutRecovery,

    /// <summary>A new primary votes without the plain writes of a ring that no voter has seen.</summary>
    UnsyncedVoterVotes,

    /// <summary>A voter leads although it cannot reach the past primaries.</summary>
    LeadsWithoutPast,

    /// <summary>A voter answers a proposer that does not know its past primaries.</summary>
    AnyPast,

    /// <summary>A handover lacks the plain writes of the past primaries.</summary>
    HandoverWithoutPast,

    /// <summary>A successor forgets the primaries of a ring that began after its handover.</summary>
    PastEndsEarly,

    /// <summary>The home that breaks ties for limits moves without a new list.</summary>
    TieMovesWithRing,

    /// <summary>An old list decides without a majority of the new primaries.</summary>
    OldListAlone,

    /// <summary>A voter agrees with a proposer that sees other primaries.</summary>
    AnyPrimaries,

    /// <summary>The successors of the founders forget a first list, and choose another.</summary>
    FirstListForgotten,

    /// <summary>The founders choose a first list for an n_val that has had votes.</summary>
    FirstListAfterVotes,

    /// <summary>An acceptor stores the proposal of a barrier although the draft has missed one of its writes.</summary>
    StoresAnyDraft,

    /// <summary>A proposer keeps a draft although its barrier reports a write that the draft has missed.</summary>
    KeepsAnyDraft,

    /// <summary>A proposer runs a draft's commands again although a silent acceptor may have stored it.</summary>
    DropsAnyDraft,

    /// <summary>A transaction that is stopped keeps its first changes.</summary>
    NoRollBack,

    /// <summary>A request on an atomic bucket runs again when it is repeated.</summary>
    NoReceipts,

    /// <summary>The first attempt of a request still runs after a later attempt has changed nothing.</summary>
    LateAttemptRuns,

    /// <summary>A waiting move runs although the node of its client is dead.</summary>
    MovesForDeadNodes,

    /// <summary>An export copies a replica at any moment.</summary>
    ExportsAtOnce,

    /// <summary>A rename gives only the renamed key an alias.</summary>
    OneAlias,

    /// <summary>A number follows the durable counter, and not the drafted one.</summary>
    DurableCounter,

    /// <summary>A unique value is compared only with the durable keys.</summary>
    DurableValuesOnly,

    /// <summary>A proposer trusts a unique index that it has not built.</summary>
    UnbuiltIndex,

    /// <summary>An expired document stays when another one gets its unique value.</summary>
    ExpiredHolderStays,

    /// <summary>Shared reads use a copy that lacks changes which their decision has read.</summary>
    ReadsAnyCopy,

    /// <summary>Shared reads use a key that has changed since their decision.</summary>
    ReadsChangedKey,

    /// <summary>A voter is replaced by a new primary that has not reported its disk, and therefore cannot vote.</summary>
    VacantPlace,
}

internal sealed class SimDecidingRules(DecidingMutant mutant) : DecidingRules
{
    public BucketRules Buckets { get; } = new()
    {
        RollsBack = mutant != DecidingMutant.NoRollBack,
        FindsReceipts = mutant != DecidingMutant.NoReceipts,
        SwapsNames = mutant != DecidingMutant.OneAlias,
        ExportsWaitForCut = mutant != DecidingMutant.ExportsAtOnce,
    };

    public override bool DeletesExpired => mutant != DecidingMutant.ExpiredStays;

    public override bool IsQuorum(VoteRequest request, JointQuorum quorum, List<NodeName> agreed) => (mutant, request) switch
    {
        (DecidingMutant.JoinsAtOnce, { Step: VoteStep.Accept, Ballot.Slot.Sequence: > 0 }) => true,
        (DecidingMutant.NoOpening, { Ballot.Slot: { Sequence: 0, Records: [] } }) => true,
        (DecidingMutant.EarlyAnswer, { Step: VoteStep.Commit }) => true,
        _ => base.IsQuorum(request, quorum, agreed),
    };

    public override bool CountsClock(VoteStep step, bool hasItsData) => base.CountsClock(step, hasItsData)
        || mutant == DecidingMutant.NoCatchUp || (mutant == DecidingMutant.NoBarrier && step == VoteStep.Barrier);

    public override Proposal? ToFinish(IEnumerable<Proposal> slots) => mutant switch
    {
        DecidingMutant.NoRecovery => null,
        DecidingMutant.OldestSlot => slots.MinBy(slot => slot.Rank),
        _ => base.ToFinish(slots),
    };

    public override bool IsDeposed(VoteRequest request, Term promise) =>
        base.IsDeposed(request, promise) && !(mutant == DecidingMutant.PromiseIgnored && request.Step == VoteStep.Accept);

    public override bool MayVoteOn(bool hasBasis) => base.MayVoteOn(hasBasis) || mutant == DecidingMutant.NoPast;

    public override bool MayStoreDraft(bool hasSeenAll) => base.MayStoreDraft(hasSeenAll) || mutant == DecidingMutant.StoresAnyDraft;

    public override bool MayKeepDraft(bool hasSeenAll) => base.MayKeepDraft(hasSeenAll) || mutant == DecidingMutant.KeepsAnyDraft;

    public override bool MayDropDraft(bool isStoredNowhere) => base.MayDropDraft(isStoredNowhere) || mutant == DecidingMutant.DropsAnyDraft;

    public override bool MayReadOwnCopy(bool hasAll) => base.MayReadOwnCopy(hasAll) || mutant == DecidingMutant.ReadsAnyCopy;

    public override bool MayReadOwnKey(bool isUnchanged) => base.MayReadOwnKey(isUnchanged) || mutant == DecidingMutant.ReadsChangedKey;

    public override bool MayCompact(bool areIdsClosed) => base.MayCompact(areIdsClosed) || mutant == DecidingMutant.CompactsOpenId;

    public override long SettlesUpTo(Ballots ballots) =>
        mutant == DecidingMutant.SettlesOpenSlot ? long.MaxValue : base.SettlesUpTo(ballots);
}
