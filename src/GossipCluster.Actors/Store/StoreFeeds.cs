using GossipCluster.Actors.Feeds;
using GossipCluster.Core.Data.Replicas;

namespace GossipCluster.Actors.Store;

/// <summary>Opens and closes watches of the change feed. Each watched scope has one hub, however many watchers it has.</summary>
internal sealed class StoreFeeds(RunningShards shards, WatchOptions options) : IFeeds
{
    private const string Ending = "The node is stopping, or a part of it is restarting. Continue from the last position, here or on another node.";
    private readonly Lock _hubsGate = new();
    private readonly Dictionary<(FeedScope Scope, int N), FeedHub> _hubs = [];
    private readonly FeedPace _pace = new(options);

    public (int Count, int Max) Watchers => (_pace.Count, options.WatchersMax);

    /// <inheritdoc/>
    public FeedReply Watch(FeedRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var state = shards.Current;
        if (!state.TakesRequests) return new FeedReply.Unavailable(state.Status.RecoveryProgress, RunningShards.RetryAfter);
        var ring = state.View!.Ring;
        if (request.From is { } other && other.PartitionCount != ring.PartitionCount) request = request with { From = null, IsForeign = true };
        if (request.From is { } from && (from.ScopeHash != request.Scope.Hash || from.N != request.N))
            return new FeedReply.BadPosition("The position belongs to a feed of another bucket or key. Send it to the address that it came from, or watch without a position and with snapshot=true.");
        if (!_pace.TryEnter()) return new FeedReply.Unavailable($"This node has reached its limit of {options.WatchersMax} watchers. Use another node, or try again later.", RunningShards.RetryAfter);

        FeedHub hub;
        FeedWatch watch;
        lock (_hubsGate)
        {
            if (!_hubs.TryGetValue((request.Scope, request.N), out hub!) || hub.Ended is not null || hub.Shards != state.Shards)
            {
                var partitions = request.Scope.PartitionsIn(ring, request.IsAtomic);
                hub = new FeedHub(request.Scope, request.N, ring.PartitionCount, partitions, state.Shards, options, _pace);
                if (_hubs.Remove((request.Scope, request.N), out var former)) FeedMetrics.Scopes.Add(-1);
                former?.Close();
                _hubs.Add((request.Scope, request.N), hub);
                FeedMetrics.Scopes.Add(1);
                hub.Tell(feeds => feeds.Open(hub));
            }

            watch = new FeedWatch(hub, request, TimeProvider.System, closed => Closed(closed, request.IsBrief));
            hub.Add(watch);
        }

        var catchUp = watch.Request;
        hub.Tell(feeds => feeds.Attach(hub, watch, catchUp));
        if (shards.HaveChanged(state)) hub.End(Ending);
        return new FeedReply.Opened(watch);
    }

    /// <inheritdoc cref="NodeStore.FollowNames"/>
    public NameFeed? FollowNames(BucketType type)
    {
        var state = shards.Current;
        if (!state.TakesRequests) return null;

        var scope = FeedScope.OfType(type.Name);
        var feed = new NameFeed(scope, type.N, scope.PartitionsIn(state.View!.Ring, type.IsAtomic), state.Shards)
        {
            Interval = options.DeliveryInterval,
            HasLostShards = () => shards.HaveChanged(state),
        };
        feed.Open();
        return feed;
    }

    private void Closed(FeedWatch watch, bool isBrief)
    {
        _pace.Leave();
        watch.Hub.Remove(watch);
        watch.Hub.Tell(feeds => feeds.Detach(watch));
        if (watch.Hub.WatchCount == 0) _ = CloseLaterAsync(watch.Hub, isBrief);
    }

    /// <summary>Closes the hub after a delay, because a client that has lost its connection usually comes back.</summary>
    private async Task CloseLaterAsync(FeedHub hub, bool isBrief)
    {
        if (hub.Ended is null && !isBrief) await Task.Delay(options.Linger);
        lock (_hubsGate)
        {
            if (hub.WatchCount > 0 || !_hubs.TryGetValue((hub.Scope, hub.N), out var present) || present != hub) return;
            _hubs.Remove((hub.Scope, hub.N));
            FeedMetrics.Scopes.Add(-1);
        }

        hub.Close();
        hub.Tell(feeds => feeds.Close(hub));
    }

    /// <summary>Ends the hubs of former shards.</summary>
    public void EndFormer()
    {
        lock (_hubsGate)
        {
            foreach (var hub in _hubs.Values.Where(hub => hub.Shards != shards.Current.Shards)) hub.End(Ending);
        }
    }
}
