using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Slicing;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Indexes;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Queries.Scans;

namespace GossipCluster.Documents.Shards;

/// <summary>Runs the <see cref="ScanRequest"/>s of all nodes on the replicas of this shard, in slices.</summary>
internal sealed class ScanAnswers(ShardContext shard, HostedReplicas replicas, SlicedWork work) : ShardPart
{
    // Each scan holds a page, and each moment the old items of changed keys.
    private const int CountMax = 128;

    private static readonly TimeSpan KeepMomentsFor = TimeSpan.FromSeconds(5);

    // A caller repeats its request while it waits.
    private readonly HashSet<(NodeName From, ulong Call)> _running = [];
    private readonly Dictionary<ulong, KeptMoment> _kept = [];

    public override bool IsBusy => _kept.Count > 0;

    private bool HasRoom => _running.Count + _kept.Count < CountMax && shard.RequestCount <= shard.Options.RequestsMax;

    public override void AddRoutes(Routes routes) => routes.On<ScanRequest>(Begin);

    public override void Tick()
    {
        foreach (var (number, kept) in _kept.Where(one => one.Value.EndsAt <= shard.Now).ToArray())
        {
            _kept.Remove(number);
            kept.Moment.Dispose();
        }
    }

    /// <summary>Keeps an atomic bucket as a decision sees it, until its scan arrives.</summary>
    public MomentTaken Keep(BucketDraft bucket, int partition)
    {
        if (!HasRoom) return new MomentTaken(shard.Self, partition, Number: 0);

        var drafts = bucket.Drafts;
        var moment = new Moment(drafts.Durable, bucket.Key, IndexRules.In(shard.Options.Replica));
        foreach (var delta in moment.Rules.SearchesDrafts ? drafts.Deltas : []) moment.Keep(delta.Key, drafts.TreeOf(delta.Key));
        var number = shard.NextNumber();
        _kept.Add(number, new KeptMoment(moment, bucket.Now, shard.Now + KeepMomentsFor));
        return new MomentTaken(shard.Self, partition, number);
    }

    private void Begin(Arrival at, ScanRequest scan)
    {
        if (_running.Add((at.From, scan.Call))) work.StartWalk(slicer => Answer(at, scan, slicer), TimeSpan.MaxValue);
    }

    private async Sliced Answer(Arrival at, ScanRequest scan, Slicer slicer)
    {
        var (request, terms) = scan;
        var findings = Findings.NotReady;
        var bucket = request.Task.Bucket;
        if ((bucket.IsAtomic ? TakeKept(terms.Moment, bucket) : Open(request, at.Replica.N)) is var (moments, now))
        {
            var endsAt = shard.Now + request.Time;
            var local = new LocalScan(request.Task, moments, now, slicer)
            {
                Skipped = [.. request.Skipped],
                Budget = terms.Budget,
                IsLate = () => shard.Now >= endsAt,
            };
            findings = await local.Run();
            foreach (var moment in moments) moment.Dispose();
        }

        _running.Remove((at.From, scan.Call));
        shard.Send(at.From, at.Replica, new ScanReply(scan.Call, findings));
    }

    private (List<Moment> Moments, long Now)? TakeKept(ulong number, Key bucket)
    {
        if (!_kept.TryGetValue(number, out var kept) || !kept.Moment.Bucket.BucketPrefix.SequenceEqual(bucket.BucketPrefix)) return null;

        _kept.Remove(number);
        return ([kept.Moment], kept.Now);
    }

    /// <summary>Null if a replica is no longer as the survey has found it.</summary>
    private (List<Moment> Moments, long Now)? Open(SearchRequest request, int n)
    {
        var found = request.Searched.Select(surveyed => surveyed.FindIn(shard, replicas, n)).OfType<HostedReplica>().ToList();
        if (!HasRoom || found.Count < request.Searched.Count) return null;

        var rules = IndexRules.In(shard.Options.Replica);
        var moments = found.ConvertAll(hosted => new Moment(hosted.Replica.Durable, request.Task.Bucket, rules));
        return (moments, shard.WallClock.ToUnixTimeMilliseconds());
    }

    private sealed record KeptMoment(Moment Moment, long Now, TimeSpan EndsAt);
}
