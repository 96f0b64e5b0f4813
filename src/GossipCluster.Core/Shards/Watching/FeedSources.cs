using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Watching;

/// <summary>
/// The replicas of this shard as sources of change feeds, for readers on this node and on others. See <see cref="FeedSource"/>.
/// </summary>
internal sealed class FeedSources(ShardContext shard, HostedReplicas replicas, SlicedWork work) : ShardPart
{
    private readonly Dictionary<ReplicaAddress, FeedSource> _sources = [];
    private readonly List<FeedDelivery> _deliveries = [];

    public bool HasAny => _sources.Count > 0;

    public override bool IsBusy => HasAny && _sources.Values.Any(source => source.IsBusy);

    /// <summary>How many streams of changes this shard's replicas send.</summary>
    public int StreamCount => _sources.Values.Sum(source => source.StreamCount);

    /// <summary>True while the replicas cannot store changes. Readers of names would take their silence for "nothing changes".</summary>
    public static bool IsStuck(ShardContext shard) => !shard.DiskTakesWrites || shard.Memory.IsExhausted;

    public override void AddRoutes(Routes routes)
    {
        routes.On<CoordinationMessage.FeedRequest>((at, request) => Request(at.From, at.Replica, request));
        routes.On<CoordinationMessage.FeedAck>((at, ack) => Acknowledged(at.From, at.Replica, ack));
        routes.On<CoordinationMessage.FeedStop>((at, stop) => _sources.GetValueOrDefault(at.Replica)?.Stop(at.From, stop.Call));
    }

    public override void Tick()
    {
        foreach (var (address, source) in _sources)
        {
            Step(address, source);
            if (source.TryEnd(shard.Now)) _sources.Remove(address);
        }
    }

    /// <summary>A node requests changes, or asks this replica to record which keys change.</summary>
    private void Request(NodeName from, ReplicaAddress address, CoordinationMessage.FeedRequest request)
    {
        if (request.Kind == FeedRequestKind.Names && IsStuck(shard))
        {
            Refuse(from, address, request.Call, RefusalReason.Busy);
            return;
        }

        var isUnsynced = from != shard.Self && shard.View.IsRingKnown && shard.IsPrimary(address, shard.Self)
            && !replicas[address].Protocol.Role.HasSynced;
        if (!shard.View.IsRingKnown || isUnsynced)
        {
            var reason = isUnsynced ? RefusalReason.NotSynced : RefusalReason.NotAPrimary;
            if (request.Kind != FeedRequestKind.Keep) Refuse(from, address, request.Call, reason);
            return;
        }

        if (!_sources.TryGetValue(address, out var source))
        {
            source = new FeedSource(replicas[address].Replica, shard.Options.Feeds, work.StartBackground);
            _sources.Add(address, source);
        }

        source.Open(from, request, shard.Now);
        Step(address, source);
    }

    /// <summary>A reader has processed a part and can take more.</summary>
    private void Acknowledged(NodeName from, ReplicaAddress address, CoordinationMessage.FeedAck ack)
    {
        var source = _sources.GetValueOrDefault(address);
        if (IsStuck(shard) && source?.HasOnlyNames(from, ack.Call) == true) source.Stop(from, ack.Call);
        if (source is null || !source.Ack(from, ack, shard.Now)) Refuse(from, address, ack.Call, RefusalReason.Busy);
        else if (source.IsBusy) Step(address, source);
    }

    private void Step(ReplicaAddress address, FeedSource source)
    {
        source.Step(shard.Now, _deliveries);
        foreach (var (to, part) in _deliveries) shard.Send(to, address, part);
        _deliveries.Clear();
    }

    private void Refuse(NodeName from, ReplicaAddress address, ulong call, RefusalReason reason) =>
        shard.Send(from, address, new CoordinationMessage.NotTaken(call, reason));
}
