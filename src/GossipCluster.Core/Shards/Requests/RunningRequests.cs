using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>The parts of a shard that a <see cref="KeyRequest"/> uses.</summary>
internal sealed record RequestParts(
    ShardContext Shard, RunningRequests Running, Admission[] Admissions, OutgoingCopies Copies, RegionRelay Relay, LatencyEstimate Latency,
    HintRoom HintRoom, RepairPacing Pacing, SlicedWork Work, DroppedIds DroppedIds, HostedReplicas Replicas, PrimaryRoom Room)
{
    public CatchUpOffers CatchUpOffers { get; } = new(Shard);

    /// <summary>For each replica: the read of a large key that has paused, and those that wait for it.</summary>
    public Dictionary<HostedReplica, Queue<CommandRead>> LargeReads { get; } = [];

    /// <summary>The next steps of the write that is advancing. One list is enough, because no step advances a write itself.</summary>
    public List<WriteEffect> Steps { get; } = [];
}

/// <summary>The writes and reading procedures that have not ended, by their numbers.</summary>
internal sealed class RunningRequests : ShardPart, IHasRequests
{
    private readonly Dictionary<ulong, KeyRequest> _all = [];
    private int _waitingCount;

    public override bool IsBusy => _all.Count > 0;

    public int RequestCount => _all.Count - _waitingCount;

    public override IEnumerable<HostedReplica> InUse => _all.Values.Select(request => request.Hosted);

    public int ForwardedCount { get; private set; }

    /// <summary>Lets a replica drop a waiting write that has timed out, so that it does not delay those behind it.</summary>
    public Func<ulong, bool> Contains => field ??= _all.ContainsKey;

    /// <summary>Requests may end during an enumeration.</summary>
    public Dictionary<ulong, KeyRequest>.ValueCollection All => _all.Values;

    public KeyRequest? this[ulong number] => _all.TryGetValue(number, out var request) ? request : null;

    internal override long OldestRunningId(HostedReplica? hosted) =>
        _all.Values.Min(write => write.Id is { IsOfNode: true } id ? id.MadeAt : (long?)null) ?? long.MaxValue;

    public void Add(KeyRequest request)
    {
        _all.Add(request.Number, request);
        if (request.MayWait) _waitingCount++;
        else if (request.Origin is not null) ForwardedCount++;
    }

    public void Remove(KeyRequest request)
    {
        if (!_all.Remove(request.Number)) return;
        if (request.MayWait) _waitingCount--;
        else if (request.Origin is not null) ForwardedCount--;
    }
}
