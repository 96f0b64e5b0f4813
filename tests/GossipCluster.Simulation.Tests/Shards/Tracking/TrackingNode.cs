using System.Collections.Immutable;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Redis.Tracking;

namespace GossipCluster.Simulation.Tests.Shards.Tracking;

/// <summary>The tracker of one incarnation of a node, with the real feed. One of its two clients has a prefix.</summary>
internal sealed class TrackingNode : IOwnFeedReader
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private readonly Simulation _world;
    private readonly int _incarnation;

    public TrackingNode(Simulation world, SimNode node, Tracker tracker)
    {
        _world = world;
        _incarnation = node.Incarnation;
        Node = node;
        Tracker = tracker;

        foreach (var cache in Caches) tracker.Add(cache.Client);
        Caches[1].Client.Databases = new HashSet<(bool, string)> { (false, "0"), (true, "16") };
        tracker.Prefixes.Add(Caches[1].Client, "k");
        node.Do(shard => shard.Parts.Subscriptions.Open(this));
        Tick();
    }

    public SimNode Node { get; }

    public Tracker Tracker { get; }

    public SimCache[] Caches { get; } = [new(), new()];

    /// <summary>A client empties its cache when it loses its connection.</summary>
    public bool IsConnected => Node.IsAlive && Node.Incarnation == _incarnation;

    public FeedScope Scope { get; } = FeedScope.OfType("redis");

    public int N => _world.Plan.N;

    public ImmutableArray<int> Partitions => [0];

    public TimeSpan Interval => TimeSpan.Zero;

    public bool WantsOnlyNames => true;

    /// <summary>The size of all names that have arrived.</summary>
    public long ReceivedBytes { get; private set; }

    public void Receive(in FeedNotice notice)
    {
        _world.Trace($"the tracker of {Node.Name} receives {notice.Part}");
        Tracker.Receive(_world.Plan.HasAtomicBucket, notice);
        Deliver();
        if (notice.Part is not { } part) return;

        ReceivedBytes += part.States?.Bytes.Length ?? 0;
        _world.After(TimeSpan.Zero, () =>
        {
            if (IsConnected) Node.Do(shard => shard.Parts.Subscriptions.Consumed(part.Call, part.Number));
        });
    }

    public void Deliver()
    {
        foreach (var client in Tracker.TakeReady()) Caches.Single(cache => cache.Client == client).Drop(Tracker.Take(client));
    }

    private void Tick()
    {
        if (!IsConnected) return;

        Tracker.Tick(_world.Now);
        Deliver();
        _world.After(TickInterval, Tick);
    }
}
