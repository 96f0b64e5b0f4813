using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>The parts of a shard. Each is one idea with its own state, and calls only parts that are created before it.</summary>
internal sealed class ShardParts
{
    public ShardParts(ShardContext shard, IAuditJournal journal)
    {
        var latency = new LatencyEstimate();
        var relay = new RegionRelay(shard);
        Work = new SlicedWork(shard);
        Pacing = new RepairPacing(shard);
        HintRoom = new HintRoom(shard);
        Replicas = new HostedReplicas(shard, Running, HintRoom, Pacing);

        Census = new Census(shard, Replicas);
        Escrow = new Escrow(shard, Census);
        Voters = new VoterCensus(shard, Census);
        Decisions = new Decisions(shard, Replicas, Voters, relay);
        Barriers = new ReadBarriers(shard, latency);
        Pulls = new ContextPulls(shard);
        Admissions = [Decisions, Barriers, Pulls, new LimitAdmission(shard, Census, Escrow)];
        Copies = new OutgoingCopies(shard);
        EarlyCopies = new EarlyCopies(shard, Running);
        Requests = new KeyRequests(
            shard, Replicas, Decisions, new(shard, Running, Admissions, Copies, relay, latency, HintRoom, Pacing.Pace, Work));
        Waits = new ConvergenceWaits(shard, Replicas);
        Reads = new Reads(shard, Replicas, Waits, Pacing, Work);
        ReadAnswers = new ReadAnswers(shard, Replicas, Work);
        Listing = new Listing(shard, Replicas, Work);

        Syncs = new SyncSchedule(shard, Replicas, Pacing, new RegionSync(shard), Voters);
        Hints = new Hints(shard, Replicas, HintRoom);
        Handoff = new Handoff(shard, Replicas, Hints);
        Draining = new Draining(shard, Replicas, Hints);
        Divergence = new Divergence(shard, Replicas, Syncs, Pacing, Hints, HintRoom, Voters);
        Invariants = new InvariantChecks(shard, Replicas, journal);
        Audits = new Audits(shard, Replicas, Work, Invariants, journal);

        Reclaiming = new Reclaiming(shard, Replicas, relay);
        Snapshots = new Snapshots(Replicas);
        Exports = new Exports(shard, Replicas, Work);
        FeedSources = new FeedSources(shard, Replicas, Work);
        Subscriptions = new FeedSubscriptions(shard, Replicas);
    }

    public RunningRequests Running { get; } = new();
    public SlicedWork Work { get; }
    public RepairPacing Pacing { get; }
    public HintRoom HintRoom { get; }
    public HostedReplicas Replicas { get; }
    public Census Census { get; }
    public Escrow Escrow { get; }
    public VoterCensus Voters { get; }

    public Decisions Decisions { get; }

    public ReadBarriers Barriers { get; }
    public ContextPulls Pulls { get; }
    public Admission[] Admissions { get; }
    public OutgoingCopies Copies { get; }
    public EarlyCopies EarlyCopies { get; }
    public KeyRequests Requests { get; }
    public ConvergenceWaits Waits { get; }
    public Reads Reads { get; }

    public ReadAnswers ReadAnswers { get; }
    public Listing Listing { get; }
    public SyncSchedule Syncs { get; }
    public Hints Hints { get; }
    public Handoff Handoff { get; }
    public Draining Draining { get; }
    public Divergence Divergence { get; }
    public InvariantChecks Invariants { get; }
    public Audits Audits { get; }
    public Reclaiming Reclaiming { get; }
    public Snapshots Snapshots { get; }
    public Exports Exports { get; }
    public FeedSources FeedSources { get; }
    public FeedSubscriptions Subscriptions { get; }
}
