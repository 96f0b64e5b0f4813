using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Documents.Shards;

/// <summary>Collects the candidates of a query from the replicas of this shard's partitions, with one message for each node.</summary>
internal sealed class IndexScans(ShardContext shard, HostedReplicas replicas) : ShardPart, IHasRequests
{
    private readonly Dictionary<ulong, RunningScan> _running = [];

    // The nodes that are known to have another number of shards than this one.
    private readonly Dictionary<NodeName, int> _shardCounts = [];

    public override bool IsBusy => _running.Count > 0;

    public int RequestCount => _running.Count;

    public override IEnumerable<HostedReplica> InUse => _running.Values.SelectMany(scan => scan.Open.Values, (_, poll) => poll.Hosted);

    public void Begin(IReply<ScanResult> client, QueryStep.Scan step)
    {
        var result = new ScanResult(step.Selection, IndexRules.In(shard.Options.Replica));
        var scan = new RunningScan(shard.NextNumber(), client, step, result)
        {
            EndsAt = shard.Now + step.Timeout,
        };
        if (!shard.View.Serves || shard.RequestCount >= shard.Options.RequestsMax)
        {
            End(scan, QueryFailures.Unavailable);
            return;
        }

        foreach (var address in AddressesOf(step).Where(shard.Owns))
            scan.Open.Add(address.Partition, new PartitionPoll(shard, replicas.ForRequest(address), step));
        scan.Result.Ring = shard.View.Ring;
        _running.Add(scan.Call, scan);
        Advance(scan);
    }

    public override void AddRoutes(Routes routes) => routes.On<IndexReply>((at, reply) => Receive(at.From, reply));

    /// <summary>Answers count only for the ring in which they were asked for.</summary>
    public override void ViewChanged(ShardView before)
    {
        if (before.Ring.Version == shard.View.Ring.Version) return;

        _shardCounts.Clear();
        foreach (var scan in _running.Values.ToArray())
        {
            _running.Remove(scan.Call);
            Begin(scan.Client, scan.Step with { Timeout = scan.EndsAt - shard.Now });
        }
    }

    public override void Tick()
    {
        foreach (var scan in _running.Values.ToArray()) Advance(scan);
    }

    private IEnumerable<ReplicaAddress> AddressesOf(QueryStep.Scan step)
    {
        var ring = shard.View.Ring;
        var bucket = step.Selection.Bucket;
        var partitions = bucket.IsAtomic ? [ring.PartitionOf(bucket.PlacementHash)] : Enumerable.Range(0, ring.PartitionCount);
        return partitions.Select(partition => new ReplicaAddress(step.Quorum.N, partition));
    }

    private void Receive(NodeName from, IndexReply reply)
    {
        if (!_running.TryGetValue(reply.Call, out var scan)) return;

        var hasOtherShards = reply.ShardCount != ShardCountOf(from);
        if (hasOtherShards)
        {
            _shardCounts[from] = reply.ShardCount;
            foreach (var poll in scan.Open.Values) poll.AskAgain(from);
        }

        scan.Result.Add(reply);
        foreach (var searched in reply.Searched) scan.Open.GetValueOrDefault(searched.Partition)?.Receive(from, searched);
        if (reply.Unplaced.Count == IndexReply.UnplacedMax) End(scan, QueryFailures.TooManyLongArrays);
        else Advance(scan, onlyIfAnswered: !hasOtherShards);
    }

    private void Advance(RunningScan scan, bool onlyIfAnswered = false)
    {
        Dictionary<(NodeName Node, int Shard), List<AskedPartition>> questions = [];
        var ask = Ask;
        foreach (var (partition, poll) in scan.Open)
        {
            if ((onlyIfAnswered && poll.AwaitsOthers) || !poll.Advance(ask)) continue;

            scan.Open.Remove(partition);
            scan.Result.IsPartial |= poll.IsPartial;
            scan.Result.Failure ??= poll.Failure;
            if (scan.Step.IsSurvey && poll.Greatest is var (holder, clock))
                ListFor(holder, partition, scan.Result.Greatest).Add(new SurveyedPartition(partition, clock));
        }

        if (scan.Open.Count == 0 || scan.Result.Failure is not null) End(scan, scan.Result.Failure);
        else if (shard.Now >= scan.EndsAt) End(scan, scan.Open.Values.First().Overdue);
        else Send(scan, questions);

        void Ask(NodeName node, AskedPartition question) => ListFor(node, question.Partition, questions).Add(question);
    }

    /// <summary>The list for the shard of a node that owns a partition.</summary>
    private List<T> ListFor<T>(NodeName node, int partition, Dictionary<(NodeName Node, int Shard), List<T>> lists)
    {
        ref var list = ref CollectionsMarshal.GetValueRefOrAddDefault(lists, (node, partition % ShardCountOf(node)), out _);
        return list ??= [];
    }

    private void Send(RunningScan scan, Dictionary<(NodeName Node, int Shard), List<AskedPartition>> questions)
    {
        foreach (var ((node, _), asked) in questions)
        {
            var request = new IndexRequest(scan.Call, shard.View.Ring.Version, scan.Step.Selection, asked);
            var address = new ReplicaAddress(scan.Step.Quorum.N, asked[0].Partition);
            shard.Send(node, address, scan.Step.IsSurvey ? new SurveyRequest(request, asked.ConvertAll(scan.HashFor)) : request);
        }
    }

    private int ShardCountOf(NodeName node) => _shardCounts.GetValueOrDefault(node, shard.Count);

    private void End(RunningScan scan, QueryReply? failure)
    {
        _running.Remove(scan.Call);
        scan.Result.Failure = failure;
        scan.Client.Send(scan.Result);
    }

    private sealed record RunningScan(ulong Call, IReply<ScanResult> Client, QueryStep.Scan Step, ScanResult Result)
    {
        public required TimeSpan EndsAt { get; init; }

        /// <summary>The partitions that need more answers.</summary>
        public Dictionary<int, PartitionPoll> Open { get; } = [];

        /// <summary>A poll that has ended ignores the answer.</summary>
        public ulong HashFor(AskedPartition asked) => Open.GetValueOrDefault(asked.Partition)?.OwnClockHash ?? 0;
    }
}
