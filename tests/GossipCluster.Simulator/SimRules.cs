using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests;

/// <summary>The shard's rules, with one broken if the run asks for it.</summary>
internal sealed class SimRules(Simulation world, SimNode node) : ShardRules
{
    public override Action<OperationStager, double>? StageOldShare => world.Plan.HasOlderCounters ? OldShares.StageCount : null;

    public override bool MayReportExpiries(bool isCaughtUp) => isCaughtUp || world.Mutant == Mutant.ExpiryUnconfirmed;

    public override ReplicaProtocol ProtocolFor(
        NodeName self, Replica replica, IReplicaHost host, Func<ulong> random, ReplicationOptions options)
    {
        if (world.Mutant == Mutant.NothingExpires) replica = replica.WithTime(() => 0);
        return new ReplicaProtocol(self, replica, host, random, options, new SimReplicaRules(world, node, replica));
    }

    public override IEnumerable<ImmutableArray<NodeName>> RegionsFor(NodeName self, PreferenceList list) =>
        world.Mutant == Mutant.RemoteIsLocal
        ? [[.. list.Regions.SelectMany(region => region.Index()).OrderBy(node => node.Index).Select(node => node.Item)]]
        : base.RegionsFor(self, list);

    public override bool Relays => world.Mutant != Mutant.NoRelay;

    public override bool FetchesFromRegions => world.Mutant != Mutant.RelayIsEnough;

    public override bool AwaitsRegion(bool isOutsideHome, bool isDecided) => base.AwaitsRegion(isOutsideHome, isDecided)
        && world.Plan.Deciding != (isDecided ? DecidingMutant.AnswerOvertakesChange : DecidingMutant.NoRegionClock);

    public override WriteOptions OptionsFor(in WriteOptions options) => options with
    {
        HedgeDelay = world.Mutant == Mutant.NoHedge ? TimeSpan.FromHours(1) : world.Plan.HedgeDelay,
        NeedsState = options.NeedsState && world.Mutant != Mutant.FallbackRemoves,
        Repeatable = options.Repeatable || world.Mutant == Mutant.Repeats,
    };

    public override ReadOptions OptionsFor(in ReadOptions options) => options with { HedgeDelay = world.Plan.HedgeDelay };

    public override bool MayBegin(TimeSpan now, TimeSpan beginBy) => base.MayBegin(now, beginBy) || world.Mutant == Mutant.BeginsLate;

    public override RefusalReason WhenQueueIsFull => world.Mutant == Mutant.FullQueueIsUnsynced ? RefusalReason.NotSynced : base.WhenQueueIsFull;

    public override bool GivesIds => world.Mutant != Mutant.NodesGiveNoIds;

    public override DotSet? ContextOf(HostedReplica hosted, ulong request, DotSet? observed)
    {
        var write = node.Shard.Parts.Running[request]!;
        (write.Trace as WriteAttempt)?.Staging(write);
        if (world.Mutant == Mutant.AnswersFirst) ((WriteAttempt)write.Trace!).At.PretendCommitted(write);
        if (world.Mutant == Mutant.SettledAtOnce) write.Hosted.Replica.Settled.UpTo = long.MaxValue;
        return world.Mutant == Mutant.NoPull ? observed?.Intersect(write.Hosted.Replica.Pending.Clock.ToSet())
            : base.ContextOf(hosted, request, observed);
    }

    public override bool Counts(bool hasPast) => base.Counts(hasPast) || world.Mutant == Mutant.UncountedCounts;

    public override List<LogEntry> SentEarly(List<LogEntry> ofKey) =>
        world.Mutant == Mutant.EarlyWithoutPending ? ofKey[^1..] : base.SentEarly(ofKey);

    public override bool MayReadDirectly(bool lacksNothing) =>
        base.MayReadDirectly(lacksNothing) || world.Mutant == Mutant.ReadsWhatItHas;

    public override int CopiesWithoutOwnDisk(int wanted) =>
        world.Mutant == Mutant.RefusedDiskCounts ? wanted - 1 : base.CopiesWithoutOwnDisk(wanted);

    public override bool IsContested(bool isRingConfirmed, long ringVersion, long requestRingVersion) =>
        world.Mutant != Mutant.AnyCopyIsAPrimarys && base.IsContested(isRingConfirmed, ringVersion, requestRingVersion);

    public override bool IsBehind(ReplicaProtocol protocol, long requestRingVersion) => world.Mutant switch
    {
        Mutant.BehindIsEvidence => false,
        Mutant.AnyRingIsUpToDate => base.IsBehind(protocol, protocol.Watermarks.RingVersion),
        _ => base.IsBehind(protocol, requestRingVersion),
    };

    public override DotSet ClockBeforeCommands(DotSet ofQuorum) => world.Mutant == Mutant.NoBarrier ? DotSet.Empty : base.ClockBeforeCommands(ofQuorum);

    public override bool MayShareBarrier(bool hasAsked) => base.MayShareBarrier(hasAsked) || world.Mutant == Mutant.OldBarrier;

    public override ulong HashOf(DotSet clock) => world.Mutant == Mutant.ClocksAlike ? 0 : base.HashOf(clock);

    public override UInt128 DigestOf(in KeySnapshot snapshot) =>
        world.Mutant == Mutant.DigestsAlike ? snapshot.Key.Hash : base.DigestOf(snapshot);

    public override bool Covers(DotSet read, DotSet token) => world.Mutant == Mutant.TokenIgnored || base.Covers(read, token);

    public override bool MayRepair(bool isLackingPrimary) => world.Mutant == Mutant.RepairsFallbacks || base.MayRepair(isLackingPrimary);

    public override bool IsNextPart(int last, int number) => base.IsNextPart(last, number) || (world.Mutant == Mutant.FeedGapsIgnored && number > last);

    public override bool SyncsWith(NodeName peer) =>
        world.IsScheduled && !(world.Mutant == Mutant.PeerStarved && peer == world.Nodes[0].Name);

    public override bool IsListed(bool holdsSomething) => base.IsListed(holdsSomething) && world.Mutant != Mutant.FallbacksUnlisted;

    public override DotSet Summarized(DotSet clock) => world.Mutant == Mutant.SummariesAlike ? DotSet.Empty : base.Summarized(clock);

    public override bool RepeatsOffers => world.Mutant != Mutant.HintsOfferedOnce;

    public override bool IsMadeLater => world.Mutant != Mutant.PaceForgets;

    public override bool IsDrained(int lackingCount) => base.IsDrained(lackingCount) || world.Mutant == Mutant.StopsUndrained;

    public override bool AnnouncesFullMemory => world.Mutant != Mutant.FullMemoryUnannounced;

    public override bool UsesReserve => world.Mutant != Mutant.NoReserve;

    public override bool SparesFullProposer => world.Mutant != Mutant.FullNodeProposes;

    public override bool LimitsGrowth => world.Mutant != Mutant.GrowthUnlimited;

    public override IReadOnlyList<int> RemovedOf(RemovedItems peer, IReadOnlyList<NamedItems> keys, DotSet clock) =>
        base.RemovedOf(peer, keys, world.Mutant == Mutant.ReplacedIsRemoved ? node.ReplicaOf(0).Clock : clock);

    public override bool AreHintsFull(long bytes, long bytesMax) => base.AreHintsFull(bytes, bytesMax) && world.Mutant != Mutant.HintsUnlimited;

    public override bool IsProvisional(ShardView view) => base.IsProvisional(view) && world.Mutant != Mutant.LoneSeedIsTheCluster;

    public override bool KnowsOwnSales(bool hasHadCensus) => base.KnowsOwnSales(hasHadCensus) || world.Mutant == Mutant.OldAccountUsed;

    public override bool MayUseRights(bool hasFinishedCensus) => base.MayUseRights(hasFinishedCensus) || world.Mutant == Mutant.NoCensus;

    public override bool ConfirmsRights(bool isMajority) => base.ConfirmsRights(isMajority) || world.Mutant == Mutant.RightsWithoutMajority;

    public override bool CountsVote(bool hasItsData) => base.CountsVote(hasItsData) || world.Mutant == Mutant.VotesUnread;

    public override int CopiesOfDecrement => world.Mutant == Mutant.SoldOnOneDisk ? 1 : base.CopiesOfDecrement;

    public override bool CountsForDecrement(long ringVersion, long? rightsRing) => base.CountsForDecrement(ringVersion, rightsRing) || world.Mutant == Mutant.SoldInAnyRing;

    public override bool AcceptsUnseen => world.Mutant != Mutant.GateForever;
}
