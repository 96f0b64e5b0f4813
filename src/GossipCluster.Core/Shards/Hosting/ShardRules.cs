using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Hosting;

/// <summary>The rules by which a shard coordinates reads and writes, each in one place.</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class ShardRules
{
    /// <summary>The unbroken rules.</summary>
    public static readonly ShardRules Default = new();

    /// <inheritdoc cref="WriteContext.StageOldShare"/>
    public virtual Action<OperationStager, double>? StageOldShare => null;

    /// <summary>A replica reports expiries only when it has the changes of the other primaries, which may have renewed the keys.</summary>
    public virtual bool MayReportExpiries(bool isCaughtUp) => isCaughtUp;

    /// <summary>The protocol of a replica with its peers, which implements rules 1 to 8.</summary>
    public virtual ReplicaProtocol ProtocolFor(
        NodeName self, Replica replica, IReplicaHost host, Func<ulong> random, ReplicationOptions options) =>
        new(self, replica, host, random, options, ReplicaRules.Default);

    /// <summary>A request counts only the nodes of one region, and that is the own one if it can serve the request.</summary>
    public virtual IEnumerable<ImmutableArray<NodeName>> RegionsFor(NodeName self, PreferenceList list) => list.RegionsFor(self);

    /// <summary>Other regions get every write at once.</summary>
    public virtual bool Relays => true;

    /// <summary>A gateway fetches what its region lacks, because a relay may be lost.</summary>
    public virtual bool FetchesFromRegions => true;

    /// <summary>Outside the home, a request waits for its own region both before and after it is decided.</summary>
    public virtual bool AwaitsRegion(bool isOutsideHome, bool isDecided) => isOutsideHome;

    /// <summary>The options of a write's coordination.</summary>
    public virtual WriteOptions OptionsFor(in WriteOptions options) => options;

    /// <summary>The options of a read's coordination.</summary>
    public virtual ReadOptions OptionsFor(in ReadOptions options) => options;

    /// <summary>A forwarded write starts in time or not at all. Later, the sender may have asked another node.</summary>
    public virtual bool MayBegin(TimeSpan now, TimeSpan beginBy) => now < beginBy;

    /// <summary>A synced primary whose queue is full is only busy. Any other reason would let a fallback coordinate the write instead.</summary>
    public virtual RefusalReason WhenQueueIsFull => RefusalReason.Busy;

    /// <summary>A write that several nodes may coordinate has an id, so that it takes effect once.</summary>
    public virtual bool GivesIds => true;

    /// <summary>What the client has seen of the key. A remove waits until the replica has seen it too.</summary>
    public virtual DotSet? ContextOf(HostedReplica hosted, ulong request, DotSet? observed) => observed;

    /// <summary>
    /// An answer counts as an acknowledgement only if the receiver also has the key's earlier writes: rule 8 (causal order).
    /// </summary>
    public virtual bool Counts(bool hasPast) => hasPast;

    /// <summary>An early copy includes all changes of its key in the batch: rule 8 (causal order).</summary>
    public virtual List<LogEntry> SentEarly(List<LogEntry> ofKey) => ofKey;

    /// <summary>A write that the own disk has refused is acknowledged only if the other primaries have enough copies.</summary>
    public virtual int CopiesWithoutOwnDisk(int wanted) => wanted;

    /// <summary>While the ring changes, a copy counts as a primary's only if readers would ask that node.</summary>
    public virtual bool IsContested(bool isRingConfirmed, long ringVersion, long requestRingVersion) => !isRingConfirmed || ringVersion != requestRingVersion;

    /// <summary>What a replica lacks is evidence only if the replica is up to date and sees the reader's ring.</summary>
    public virtual bool IsBehind(ReplicaProtocol protocol, long requestRingVersion) =>
        !(protocol.IsPrimary && protocol.Role.IsUpToDate && protocol.Watermarks.RingVersion == requestRingVersion);

    /// <summary>An operation with a barrier runs only on a replica that has everything that a read quorum has.</summary>
    public virtual DotSet ClockBeforeCommands(DotSet ofQuorum) => ofQuorum;

    /// <summary>A read runs right after its barrier only if the replica has all that the barrier found.</summary>
    public virtual bool MayReadDirectly(bool lacksNothing) => lacksNothing;

    /// <summary>A command shares only a barrier that has not asked yet. An earlier answer could miss an acknowledged write.</summary>
    public virtual bool MayShareBarrier(bool hasAsked) => !hasAsked;

    /// <summary>A peer leaves a clock out of its answer to a barrier only if the caller has the same.</summary>
    public virtual ulong HashOf(DotSet clock) => (ulong)AuditView.Fingerprint(clock);

    /// <summary>Replicas with equal digests have equal states of a key.</summary>
    public virtual UInt128 DigestOf(in KeySnapshot snapshot) => snapshot.Digest;

    /// <summary>A read with a context token must have seen everything that the token covers.</summary>
    public virtual bool Covers(DotSet read, DotSet token) => read.Dominates(token);

    /// <summary>Read repair fills only primaries that lack something.</summary>
    public virtual bool MayRepair(bool isLackingPrimary) => isLackingPrimary;

    /// <summary>A remove is applied although its node could not get everything that its context covers (docs/design.md#retries).</summary>
    public virtual bool AcceptsUnseen => true;

    /// <summary>
    /// If the number of a feed part does not follow the previous one, a part was lost. The feed then resumes from its last position.
    /// </summary>
    public virtual bool IsNextPart(int last, int number) => number == last + 1;

    /// <summary>The schedule syncs with every peer in its turn.</summary>
    public virtual bool SyncsWith(NodeName peer) => true;

    /// <summary>An inventory lists every fallback that holds something.</summary>
    public virtual bool IsListed(bool holdsSomething) => holdsSomething;

    /// <summary>Summaries are equal only if the clocks are.</summary>
    public virtual DotSet Summarized(DotSet clock) => clock;

    /// <summary>An offer of hints may be lost, so it is repeated until they have arrived.</summary>
    public virtual bool RepeatsOffers => true;

    /// <summary>A request that had to wait for the pace is made when there is room.</summary>
    public virtual bool IsMadeLater => true;

    /// <summary>A node that stops has handed off a replica only when all reachable primaries have what it had.</summary>
    public virtual bool IsDrained(int lackingCount) => lackingCount == 0;

    /// <inheritdoc cref="ShardView.IsProvisional"/>
    public virtual bool IsProvisional(ShardView view) => view.IsProvisional;

    /// <summary>A new primary asks all members once. A simulation of a thousand nodes begins after that.</summary>
    public virtual bool NeedsFirstCensus => true;

    /// <summary>Rights from other rings count as free stock only after a census.</summary>
    public virtual bool MayUseRights(bool hasFinishedCensus) => hasFinishedCensus;

    /// <summary>After a start, a node goes on with its accounts only after a census, because it may lack its own last sales.</summary>
    public virtual bool KnowsOwnSales(bool hasHadCensus) => hasHadCensus;

    /// <summary>A majority must confirm new rights.</summary>
    public virtual bool ConfirmsRights(bool isMajority) => isMajority;

    /// <summary>A confirmation counts once this replica has what the other primary had, including the requests of other nodes.</summary>
    public virtual bool CountsVote(bool hasItsData) => hasItsData;

    /// <summary>A decrement of a limit must survive the loss of a disk.</summary>
    public virtual int CopiesOfDecrement => 2;

    /// <summary>Rights end with their ring, so a node that sees another ring cannot acknowledge a decrement.</summary>
    public virtual bool CountsForDecrement(long ringVersion, long? rightsRing) => ringVersion == rightsRing;

    /// <summary>A full primary tells the others, so that they stop adding data which no majority could take.</summary>
    public virtual bool AnnouncesFullMemory => true;

    /// <summary>A full primary that a majority needs still votes, and fetches the changes that its vote depends on.</summary>
    public virtual bool UsesReserve => true;

    /// <summary>A full primary that no majority needs leaves the decisions to the others.</summary>
    public virtual bool SparesFullProposer => true;

    /// <summary>A proposer runs no command that would fill the reserve of the voters.</summary>
    public virtual bool LimitsGrowth => true;

    /// <summary>A replica without room to catch up drops only items that are removed, not those that are replaced.</summary>
    public virtual IReadOnlyList<int> RemovedOf(RemovedItems peer, IReadOnlyList<NamedItems> keys, DotSet clock) => peer.Find(keys, clock);

    /// <summary>A fallback accepts no more hints beyond its limit.</summary>
    public virtual bool AreHintsFull(long bytes, long bytesMax) => bytes >= bytesMax;
}
