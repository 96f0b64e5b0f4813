namespace GossipCluster.Simulation.Tests;

/// <summary>The rules of docs/architecture.md and of coordination, each broken on purpose. The simulator must detect every one.</summary>
public enum Mutant
{
    None,

    /// <summary>Rule 1 (own dots): a write that supersedes something takes no event dot.</summary>
    OneDot,

    /// <summary>Rule 5 (durable before sent): deltas are sent before they are durable, and the id is kept after a crash.</summary>
    SpeakFirst,

    /// <summary>Rule 4 (key state): a sync adds the peer's clock before the changes that it covers.</summary>
    ClockFirst,

    /// <summary>Contexts: a remove is applied before the replica has everything that its context covers.</summary>
    NoPull,

    /// <summary>Rule 6 (replica ids): each start increments the generation, which should be random.</summary>
    GenIncrement,

    /// <summary>Rule 6 (replica ids): a start keeps the id that is on its disk.</summary>
    KeptId,

    /// <summary>Rule 7 (ring version): a peer's clock counts whatever ring it sees, and every node accepts offered data.</summary>
    AnyView,

    /// <summary>Rule 4 (key state): a key state lists no dots.</summary>
    RepairNone,

    /// <summary>Rule 4 (key state): a key state lists only live dots.</summary>
    RepairLive,

    /// <summary>
    /// Rule 4 (key state): a key state lists the dots that the log attributes to the key, although other missing dots cannot be
    /// attributed.
    /// </summary>
    RepairLog,

    /// <summary>Rule 4 (key state): a receiver joins a key state although it has lost the data on which the state is based.</summary>
    RepairBasis,

    /// <summary>
    /// Rule 4 (key state): a receiver does not drop items that the sender's clock covers and the key state does not list.
    /// </summary>
    RepairAdds,

    /// <summary>Full transfer: keys are sent with their current state, and the clock is that of the end.</summary>
    StreamEnd,

    /// <summary>
    /// Full transfer: keys are sent with their current state, and the clock is that of the start. The receiver refuses the end, which does
    /// not cover all dots.
    /// </summary>
    StreamStart,

    /// <summary>Hints: a key's hints are dropped, but their dots stay in the clock.</summary>
    DropKeep,

    /// <summary>Rule 8 (causal order): a delta is sent without earlier writes to its key.</summary>
    NoPast,

    /// <summary>Rule 8 (causal order): an answer counts although it is unknown whether all earlier writes were sent.</summary>
    PastUnsure,

    /// <summary>
    /// Rule 8 (causal order): a write that changes nothing is acknowledged although only one disk has the state that it found.
    /// </summary>
    NothingToSend,

    /// <summary>Handoff: a fallback deletes its data when a write quorum of primaries has it, not all of them.</summary>
    EmptiedOnW,

    /// <summary>Rule 6 (replica ids): retired ids are compacted although another node has other changes of them.</summary>
    CompactedUnasked,

    /// <summary>Contexts: a remove waits for changes that no node has any more.</summary>
    GateForever,

    /// <summary>Writes: a fallback's copy also counts as that of the primary that it replaces.</summary>
    CountedTwice,

    /// <summary>Writes: the client is answered before the write is durable at its coordinator.</summary>
    AnswersFirst,

    /// <summary>Writes, and rule 8 (causal order): an answer that is no acknowledgement is counted.</summary>
    UncountedCounts,

    /// <summary>Writes, and rule 8 (causal order): a fallback's copy counts although only the coordinator has the past.</summary>
    OwnIsElsewhere,

    /// <summary>Writes: a primary that has not synced coordinates removes.</summary>
    UnsyncedRemoves,

    /// <summary>Writes: a fallback coordinates operations that need state.</summary>
    FallbackRemoves,

    /// <summary>Writes: a late primary is not replaced.</summary>
    NoHedge,

    /// <summary>Writes: a slow node counts as unreachable, so fewer copies are sufficient.</summary>
    LateIsGone,

    /// <summary>Writes: an operation that is not repeatable goes to another coordinator when the first is late or lost.</summary>
    Repeats,

    /// <summary>Writes: a node starts to coordinate although another one may have been asked since.</summary>
    BeginsLate,

    /// <summary>Reads: an empty fallback counts as evidence in place of the primary that it replaces.</summary>
    FallbackIsEvidence,

    /// <summary>Reads: a primary that is behind counts as evidence of absence.</summary>
    BehindIsEvidence,

    /// <summary>Reads: a new primary counts towards the quorum as soon as it has what one other replica has.</summary>
    SecondHandUpToDate,

    /// <summary>
    /// Writes: while the ring changes, a copy counts as a primary's although its node sees another ring, or not all nodes know it as a
    /// primary.
    /// </summary>
    AnyCopyIsAPrimarys,

    /// <summary>Reads: while the ring changes, a node counts as up to date for readers that see another ring.</summary>
    AnyRingIsUpToDate,

    /// <summary>Reads: fallbacks replace a primary that is only slow.</summary>
    SlowIsGone,

    /// <summary>Reads: states are not requested when digests differ.</summary>
    DigestsAlike,

    /// <summary>Reads: the coordinator does not check whether the result covers the context token.</summary>
    TokenIgnored,

    /// <summary>Read repair: fallbacks are repaired.</summary>
    RepairsFallbacks,

    /// <summary>Rule 3 (join): superseded dots that a replica does not have are not added to its clock.</summary>
    SupersededForgotten,

    /// <summary>Rule 3 (join): joined deltas omit the dots that the joined writes superseded among themselves.</summary>
    JoinedWithoutSuperseded,

    /// <summary>Rule 3 (join): joined deltas omit the event dots of the joined writes.</summary>
    JoinedWithoutEvents,

    /// <summary>Rule 3 (join): a receiver that already has some of the joined writes keeps items that the others superseded.</summary>
    JoinedWithoutPlaces,

    /// <summary>Change feed: a lost part is not detected.</summary>
    FeedGapsIgnored,

    /// <summary>Change feed: a feed that resumes starts at the present, and not at the position of its reader.</summary>
    FeedResumesAtPresent,

    /// <summary>A full queue: the primary says that it has not synced, so a fallback may coordinate the write.</summary>
    FullQueueIsUnsynced,

    /// <summary>Pacing: a sync that has to wait is forgotten.</summary>
    PaceForgets,

    /// <summary>The schedule: no replica ever starts a sync with one of the nodes.</summary>
    PeerStarved,

    /// <summary>The schedule: summaries leave out the clocks, so replicas that differ count as equal.</summary>
    SummariesAlike,

    /// <summary>Hinted handoff: an offer that is lost is not repeated.</summary>
    HintsOfferedOnce,

    /// <summary>A stop: the node does not wait until others have its data.</summary>
    StopsUndrained,

    /// <summary>Hints: a fallback accepts them beyond its limit.</summary>
    HintsUnlimited,

    /// <summary>Ids of writes: the nodes do not notice that a write was sent before.</summary>
    IdsIgnored,

    /// <summary>Ids of writes: if a client gives its write no id, neither does the node that may ask several others to coordinate it.</summary>
    NodesGiveNoIds,

    /// <summary>Ids of writes: every write counts as settled at once, so removes leave no notes.</summary>
    SettledAtOnce,

    /// <summary>Ids of writes: a write counts as settled although other nodes may have done it too.</summary>
    SettledUnasked,

    /// <summary>Ids of writes: the answer of a node counts although the node has restarted since the round began.</summary>
    SettledAcrossRestart,

    /// <summary>Ids of writes: a round counts although messages of a process that has ended before it may still arrive.</summary>
    SettledRightAfterRestart,

    /// <summary>Ids of writes: a new node takes part in the ring before any member knows of it.</summary>
    EntersUnknown,

    /// <summary>Ids of writes: a node accepts a write although the time for retries is over.</summary>
    ExpiredAccepted,

    /// <summary>Expiry: keys that have expired are still there.</summary>
    NothingExpires,

    /// <summary>Expiry: a node deletes what has expired by its own clock, although another node's clock is behind.</summary>
    ExpiredByOwnClock,

    /// <summary>Covers: a cover names only the items of its own write, so that earlier items never expire.</summary>
    CoversOnlyItsWrite,

    /// <summary>Covers: a cover also names later writes, as a record alone would, and so hides those of a node that missed it.</summary>
    CoversLaterWrites,

    /// <summary>A seed that has lost its disk and reaches nobody believes that it is the whole cluster.</summary>
    LoneSeedIsTheCluster,

    /// <summary>Limits: a node frees the rights of other rings before it has asked all members.</summary>
    NoCensus,

    /// <summary>Limits: a restarted node sells from its old account before it has asked all members.</summary>
    OldAccountUsed,

    /// <summary>Limits: a node takes rights without a majority of the primaries.</summary>
    RightsWithoutMajority,

    /// <summary>Limits: a node takes rights before it has fetched what the other primaries have.</summary>
    VotesUnread,

    /// <summary>Limits: one disk is enough for a decrement.</summary>
    SoldOnOneDisk,

    /// <summary>Limits: a node that sees another ring acknowledges a decrement.</summary>
    SoldInAnyRing,

    /// <summary>Redis: commands run on a replica that lacks acknowledged writes.</summary>
    NoBarrier,

    /// <summary>Redis: a command shares a barrier that had asked before the command arrived.</summary>
    OldBarrier,

    /// <summary>Redis: all clocks have the same hash, so a shared barrier reports none.</summary>
    ClocksAlike,

    /// <summary>Early copies: a replica keeps its id after its disk has refused dots that peers have.</summary>
    KeptIdAfterRefusal,

    /// <summary>Early copies: only the last change of a key in a batch is sent.</summary>
    EarlyWithoutPending,

    /// <summary>Early copies: the disk that has refused a write counts as one of its copies.</summary>
    RefusedDiskCounts,

    /// <summary>Early copies: a change counts as being on the disk of its writer, although nobody has reported it.</summary>
    EarlyIsElsewhere,

    /// <summary>Redis reads: a read does not wait for the changes that its barrier has found.</summary>
    ReadsWhatItHas,

    /// <summary>Regions: a copy in another region counts towards a quorum.</summary>
    RemoteIsLocal,

    /// <summary>Regions: writes are not sent to other regions, which get them only by sync.</summary>
    NoRelay,

    /// <summary>Regions: no sync brings a change with which a gateway has died.</summary>
    RelayIsEnough,

    /// <summary>Regions: replicas of another region make a new primary up to date.</summary>
    RemoteVouches,

    /// <summary>Counters: all shares count, also one that a later share includes.</summary>
    AllSharesCount,

    /// <summary>Counters: only the newest share of each replica id counts, although its replica was emptied in between.</summary>
    OneChainForEachId,

    /// <summary>Counters: a reset only supersedes the shares that it sees.</summary>
    ResetWithoutNote,

    /// <summary>Counters: the writer of a share begins a new chain when it learns of a reset.</summary>
    NewChainAfterReset,

    /// <summary>Counters: a reset does not hide a fold that is made at the same time.</summary>
    ResetIgnoresFolds,

    /// <summary>An inventory leaves out what fallbacks and former primaries hold.</summary>
    FallbacksUnlisted,

    /// <summary>Memory: a full primary does not tell the others.</summary>
    FullMemoryUnannounced,

    /// <summary>Memory: full primaries take nothing that adds data, even if there is no majority without them.</summary>
    NoReserve,

    /// <summary>Memory: a proposer lets any command use the reserve of full voters.</summary>
    GrowthUnlimited,

    /// <summary>Memory: a full primary proposes although the others could decide without it.</summary>
    FullNodeProposes,

    /// <summary>Memory: a replica without room drops items that a write has replaced, although it lacks the new ones.</summary>
    ReplacedIsRemoved,

    /// <summary>Events: a replica reports an expiry without asking whether the key was renewed elsewhere.</summary>
    ExpiryUnconfirmed,
}
