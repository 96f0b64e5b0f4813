using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Redis.Tracking;

namespace GossipCluster.Node.Redis.Tracking;

/// <summary>Passes the feeds and the time to the <see cref="Tracker"/> of this node, and its invalidations to the clients.</summary>
internal sealed partial class TrackingHub(NodeStore store, ClusterDirectory directory, TimeProvider clock)
{
    // More clients would take too long for an event loop.
    private const int InlineClientsMax = 32;

    // The second bound limits the time for which the tracker is locked when all its keys are dropped.
    private static readonly long KeyBytesMax = Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32, 128 << 20);

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WithoutSourceInterval = TimeSpan.FromSeconds(1);
    private static readonly BucketType[] Types = [BucketType.Redis, BucketType.RedisAtomic];

    private readonly long _startedAt = clock.GetTimestamp();
    private readonly Dictionary<TrackingClient, TrackingSession> _sessions = [];
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isStopped;
    private long _evicted;
    private TimeSpan _sourcesCheckedAt;

    /// <summary>Guards the tracker.</summary>
    public Lock Gate { get; } = new();

    public Tracker Tracker { get; } = new(KeyBytesMax);

    public TimeSpan Now => clock.GetElapsedTime(_startedAt);

    /// <summary>Ends when all partitions have a source, or after a short time. Without one, each read is invalidated at once.</summary>
    public Task Started => _started.Task;

    private bool HasAllSources => Tracker.LiveCount == Types.Length * directory.View.Ring.PartitionCount;

    public static TrackingHub Start(NodeStore store, ClusterDirectory directory, TimeProvider clock, ILogger log)
    {
        var hub = new TrackingHub(store, directory, clock);
        foreach (var type in Types) _ = Task.Run(() => hub.RepeatAsync(() => hub.FollowAsync(type), log));
        _ = Task.Run(() => hub.RepeatAsync(hub.TickAsync, log));
        return hub;
    }

    public void Stop() => _isStopped = true;

    /// <summary>Requires the gate.</summary>
    public void Add(TrackingClient client, TrackingSession session)
    {
        _sessions[client] = session;
        Tracker.Add(client);
    }

    public void Remove(TrackingClient client)
    {
        lock (Gate)
        {
            _sessions.Remove(client);
            Tracker.Remove(client);
        }
    }

    /// <summary>Returns null for a key that the store refuses.</summary>
    public TrackedRequest? Begin(TrackingClient client, string bucket, in KeyGroup group)
    {
        Key key;
        if (group.IsAtomic) key = Key.OfAtomicBucket(BucketType.RedisAtomic.Name, bucket);
        else if (!Key.TryCreate(BucketType.Redis.Name, bucket, group.Key, out key, out _)) return null;

        var partition = directory.View.Ring.PartitionOf(key.PlacementHash);
        lock (Gate) return Tracker.Begin(client, group.IsAtomic, partition);
    }

    /// <summary>Sends all waiting invalidations. The caller must hold no lock.</summary>
    public void Deliver(bool mayTakeLong = false)
    {
        TrackingSession[] ready;
        lock (Gate) ready = Array.ConvertAll(Tracker.TakeReady(), client => _sessions[client]);

        if (mayTakeLong || ready.Length <= InlineClientsMax) DeliverTo(ready);
        else ThreadPool.QueueUserWorkItem(DeliverTo, ready, preferLocal: false);
    }

    private static void DeliverTo(TrackingSession[] sessions)
    {
        foreach (var session in sessions) session.Deliver();
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Client tracking has failed. It starts again, and clients empty their caches.")]
    private static partial void LogFailure(ILogger log, Exception error);

    /// <summary>If the work ended with an error, the caches would stay stale without a sign.</summary>
    private async Task RepeatAsync(Func<Task> work, ILogger log)
    {
        while (!_isStopped)
        {
            var running = work();
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.Exception is not { } error) continue;

            LogFailure(log, error);
            lock (Gate)
            {
                foreach (var client in _sessions.Keys) Tracker.InvalidateAll(client);
            }
        }
    }

    /// <summary>Reads one feed until it ends. The bucket type may be created later, with another number of copies.</summary>
    private async Task FollowAsync(BucketType offered)
    {
        using var feed = store.FollowNames(PresentType());
        var reading = feed is null ? Task.CompletedTask : ReadAsync(feed, offered.IsAtomic);
        do
        {
            await Task.Delay(TickInterval, clock);
        }
        while (!_isStopped && !reading.IsCompleted && !feed!.HasLostShards() && feed.N == PresentType().N);

        feed?.End();
        await reading;

        BucketType PresentType() => directory.Find(offered.Name) ?? offered;
    }

    private async Task ReadAsync(NameFeed feed, bool isAtomic)
    {
        // A busy feed might never give the caller its turn.
        await Task.Yield();
        try
        {
            await foreach (var notice in feed.ReadAllAsync()) Receive(isAtomic, notice);
        }
        finally
        {
            lock (Gate) Tracker.Lose(isAtomic);
        }
    }

    private void Receive(bool isAtomic, in FeedNotice notice)
    {
        lock (Gate)
        {
            Tracker.Receive(isAtomic, notice);
            if (!Started.IsCompleted && HasAllSources) _started.TrySetResult();
        }

        // Many partitions change their source at once. The next tick sends one invalidation for all these gaps.
        if (notice.Part?.States is not null) Deliver(mayTakeLong: true);
    }

    private async Task TickAsync()
    {
        await Task.Delay(TickInterval, clock);
        if (Now >= StartPatience) _started.TrySetResult();

        lock (Gate)
        {
            Tracker.Tick(Now);
            if (Now - _sourcesCheckedAt >= WithoutSourceInterval)
            {
                _sourcesCheckedAt = Now;
                if (!store.Status.IsReady || !HasAllSources) Tracker.InvalidatePrefixes();
            }
        }

        Deliver(mayTakeLong: true);
        for (; _evicted < Tracker.Evicted; _evicted++) RedisLimits.Count("tracked keys");
    }
}
