using GossipCluster.Core.Modules;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Atomic;
using GossipCluster.Core.Shards.Consensus;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Limits;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.Core.Shards.Purging;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Shards.Upkeep;
using GossipCluster.Core.Shards.Voters;
using GossipCluster.Core.Shards.Watching;

namespace GossipCluster.Core.Shards;

/// <summary>Creates the parts of a shard in their order (see <see cref="ShardPart"/>), and names those that its owner calls.</summary>
internal sealed class ShardParts
{
    private readonly Dictionary<Type, ShardPart> _byType;

    public ShardParts(ShardContext shard, IAuditJournal journal, DecidingRules deciding, VoterRules voters)
    {
        var modules = Catalog.Modules;
        var latency = new LatencyEstimate();
        var hintRoom = new HintRoom(shard);
        var droppedIds = new DroppedIds();

        // The relay reads a durable batch before its replica applies it.
        var relay = Add(new RegionRelay(shard));
        var pacing = Add(new RepairPacing(shard));
        var inquiries = Add(new Inquiries(shard));
        Rows = Add(new RowLoads(shard));
        Replicas = Add(new HostedReplicas(shard, hintRoom, pacing, inquiries, Rows));
        Holdings = Add(new Holdings(shard, Replicas));
        Room = Add(new PrimaryRoom(shard, Replicas));
        Work = Add(new SlicedWork(shard, Replicas));
        var regionWaits = Add(new RegionWaits(shard));

        var sources = Add(new SyncSources(shard, Replicas, inquiries));
        Syncs = Add(new Syncs(shard, Replicas, pacing, sources));
        Handoff = Add(new Handoff(shard, Replicas));
        Hints = Add(new Hints(shard, Replicas, hintRoom, Handoff));
        Draining = Add(new Draining(shard, Replicas, Handoff));
        var census = Add(new Census(shard, Replicas));
        var voting = Add(new Voting(shard, Replicas, census, Room, voters));

        Running = Add(new RunningRequests());
        var tenures = Add(new Tenures(shard, census, voting));
        Escrow = Add(new Escrow(shard, Replicas, tenures, relay));
        var ballots = Add(new BallotCensus(shard, Replicas, census, deciding));
        var buckets = new BucketDrafter(shard, Room, [.. modules.Select(module => module.AddParts(shard, Replicas, Work))]);
        var consensusParts = new ConsensusParts(shard, deciding, Running, ballots, voting, Syncs, regionWaits, Room, buckets);
        Decisions = Add(new Decisions(consensusParts, Replicas));
        var barriers = Add(new ReadBarriers(shard, latency));
        var comparisons = Add(new KeyComparisons(shard, Room));
        var pulls = Add(new ContextPulls(shard, Room));
        var holds = Add(new KeyHolds(shard, Replicas, Running));
        Admission[] admissions =
        [
            holds, Add(new KeyTurns(shard)), Add(new RowAdmission(shard)), Decisions, barriers, comparisons, pulls,
            Add(new LimitAdmission(shard, tenures, Escrow)),
        ];
        Add(new BarrierAnswers(shard, Replicas));
        var copies = Add(new OutgoingCopies(shard));
        Add(new EarlyCopies(shard, Replicas, Running));
        var requestParts =
            new RequestParts(shard, Running, admissions, copies, relay, latency, hintRoom, pacing, Work, droppedIds, Replicas, Room);
        Add(new LongWork(requestParts));
        Requests = Add(new KeyRequests(shard, Replicas, requestParts));
        DirectReads = Add(new DirectReads(shard, Replicas, barriers, Requests, pacing));
        SharedReads = Add(new SharedReads(shard, Replicas, Requests, deciding));
        Waits = Add(new ConvergenceWaits(shard, Replicas));
        Reads = Add(new Reads(shard, Replicas, Waits, pacing, Work));
        Add(new ReadAnswers(shard, Replicas, Work));
        Listing = Add(new Listing(shard, Replicas, Work, inquiries));

        FeedSources = Add(new FeedSources(shard, Replicas, Work));
        Subscriptions = Add(new FeedSubscriptions(shard, Replicas));

        Add(new IdUpkeep(shard, Replicas, ballots));
        Reclaiming = Add(new Reclaiming(shard, Replicas, Syncs, Add(new ExpiryReports(shard))));
        Add(new MissedRemoves(shard, Replicas));
        Add(new StalledTransfers(shard, Replicas));
        var oldSlots = Add(new OldSlots(shard, Replicas, ballots));
        Purges = Add(new Purges(shard, Replicas, Work, oldSlots, Add(new Rewrites(shard, Work, Requests))));
        Cold = Add(new ColdKeys(shard, Replicas, Work, Rows));
        RowRepairs = Add(new RowRepairs(shard, Replicas));
        Snapshots = new Snapshots(Replicas, Cold);
        Sizes = new SizeSurveys(shard, Replicas, Work, () => [.. modules.Select(module => module.NewSurvey())]);

        Invariants = Add(new InvariantChecks(shard, Replicas, journal));
        Audits = Add(new Audits(shard, Replicas, Work, Invariants, journal));
        Exports = Add(new Exports(shard, Replicas, Work, Syncs, Requests));
        Divergence = new Divergence(shard, Replicas, Syncs, pacing, Hints, voting, Audits, droppedIds);

        // All other parts see a peer's message before the replica does.
        Add(new PeerMessages(shard, Replicas, hintRoom, Room));

        _byType = shard.Parts.ToDictionary(part => part.GetType());

        T Add<T>(T part)
            where T : ShardPart
        {
            shard.Add(part);
            return part;
        }
    }

    public RowLoads Rows { get; }

    public HostedReplicas Replicas { get; }

    public Holdings Holdings { get; }

    public PrimaryRoom Room { get; }

    public SlicedWork Work { get; }

    public Syncs Syncs { get; }

    public Handoff Handoff { get; }

    public Hints Hints { get; }

    public Draining Draining { get; }

    public RunningRequests Running { get; }

    public Escrow Escrow { get; }

    public KeyRequests Requests { get; }

    public DirectReads DirectReads { get; }

    public SharedReads SharedReads { get; }

    public ConvergenceWaits Waits { get; }

    public Reads Reads { get; }

    public Listing Listing { get; }

    public FeedSources FeedSources { get; }

    public FeedSubscriptions Subscriptions { get; }

    public Reclaiming Reclaiming { get; }

    public Purges Purges { get; }

    public ColdKeys Cold { get; }

    public RowRepairs RowRepairs { get; }

    public Snapshots Snapshots { get; }

    public SizeSurveys Sizes { get; }

    public InvariantChecks Invariants { get; }

    public Audits Audits { get; }

    public Exports Exports { get; }

    public Divergence Divergence { get; }

    public Decisions Decisions { get; }

    /// <summary>A part that a module has added.</summary>
    public T Find<T>()
        where T : ShardPart =>
        (T?)_byType.GetValueOrDefault(typeof(T))
        ?? throw new InvalidOperationException($"No module has added {typeof(T).Name} to the shard.");
}
