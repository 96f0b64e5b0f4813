using System.Text;
using Akka.Actor;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Audit;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Tests.Store;

/// <summary>Requests and change feeds through the actors of several nodes, with encoded messages.</summary>
public sealed class NodeStoreTests
{
    private static readonly FeedScope Bucket = FeedScope.TryOfBucket("counters", "b", out var scope, out _) ? scope : throw new InvalidOperationException();
    private static readonly WatchOptions Options = new() { DeliveryInterval = TimeSpan.Zero, PositionInterval = TimeSpan.FromMilliseconds(10) };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Nodes_write_read_list_and_audit_together()
    {
        await using var stores = new TestStores(Options);
        await IncrementAsync(stores, 0, "k1");

        var read = Assert.IsType<ReadReply.Found>(await stores.Nodes[1].ReadAsync(new ReadCommand(KeyOf("k1"), new ReadQuorum(3, 3, 0))));
        var buckets = await stores.Nodes[2].BucketsAsync("counters", Cancel);
        var audits = await stores.Nodes[0].Audits.AuditNowAsync(TimeSpan.FromSeconds(30), Cancel);

        Assert.Equal(1, Assert.IsType<DataValue.Counter>(read.Value).Sum);
        Assert.Equal(["b"], buckets!);
        Assert.All(audits!.Partitions, audit => Assert.Equal((AuditResult.Equal, 2), (audit.Result, audit.With.Length)));
    }

    [Fact]
    public async Task A_listing_is_incomplete_if_the_shards_stop_before_one_is_asked()
    {
        var name = NodeName.Of("n1");
        var view = new ClusterView(name, Ring.Of([new RingMember(name)], partitionCount: 4, version: 1), []);
        var store = new NodeStore(new ClusterDirectory(name, view.Ring.PartitionCount));
        store.Publish([new StoppingShard(store)], view, new NodeStatus(name.Text, true, true, string.Empty, []));

        var parts = await store.KeysAsync("counters", "b", Cancel).ToListAsync(Cancel);

        Assert.Null(Assert.Single(parts));
    }

    [Fact]
    public async Task A_watcher_that_resumes_on_another_node_receives_exactly_the_changes_and_deletions_since_its_last_position()
    {
        await using var stores = new TestStores(Options);
        var first = await Watcher.StartAsync(stores, 0);
        foreach (var name in (string[])["k1", "k2", "k3", "k4"]) await IncrementAsync(stores, 1, name);
        Assert.Equal(["k1=1", "k2=1", "k3=1", "k4=1"], await first.ReadAsync(4));

        await stores.WaitSyncedAsync(TestContext.Current.CancellationToken);
        await IncrementAsync(stores, 1, "k2");
        await WriteAsync(stores, 2, KeyOf("k3"), Operation.Delete.Instance);
        await IncrementAsync(stores, 2, "k5");
        await IncrementAsync(stores, 2, "k1", bucket: "another");
        var second = await Watcher.StartAsync(stores, 2, new FeedRequest(Bucket, 3) { From = first.Position });

        Assert.Equal(["k2=2", "k3=gone", "k5=1"], await second.ReadAsync(3));
        Assert.False(second.WasReset);
    }

    [Fact]
    public async Task A_watcher_receives_all_keys_again_if_no_replica_knows_which_ones_have_changed()
    {
        await using var stores = new TestStores(Options with { JournalEntriesMax = 16 }, new ReplicaOptions { LogEntriesMax = 16 });
        var first = await Watcher.StartAsync(stores, 0);
        await IncrementAsync(stores, 1, "k1");
        await first.ReadAsync(1);

        for (var i = 0; i < 200; i++) await IncrementAsync(stores, 1, $"x{i}", bucket: "another");
        await IncrementAsync(stores, 1, "k2");
        var second = await Watcher.StartAsync(stores, 2, new FeedRequest(Bucket, 3) { From = first.Position });

        Assert.Equal(["k1=1", "k2=1"], await second.ReadAsync(2));
        Assert.True(second.WasReset);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Writes_to_other_partitions_do_not_reset_the_feed_of_an_atomic_bucket(bool hasPositionOfAllPartitions)
    {
        await using var stores = new TestStores(Options with { JournalEntriesMax = 16 }, new ReplicaOptions { LogEntriesMax = 16 });
        var first = await Watcher.StartAsync(stores, 0, new FeedRequest(Bucket, 3) { IsAtomic = !hasPositionOfAllPartitions });
        await first.ReadAsync(0);
        var ring = Ring.Of([new RingMember(NodeName.Of("n1"))], first.Position!.PartitionCount, version: 1);
        var own = ring.PartitionOf(KeyOf("k").ToAtomic().PlacementHash);
        var others = Enumerable.Range(0, 200).Select(i => KeyOf($"x{i}", "another")).Where(key => ring.PartitionOf(key.Hash) != own);

        foreach (var key in others) await WriteAsync(stores, 1, key, new Operation.Increment(1));
        var second = await Watcher.StartAsync(stores, 2, new FeedRequest(Bucket, 3) { IsAtomic = true, From = first.Position });
        await second.ReadAsync(0);

        Assert.False(second.WasReset);
        Assert.Equal([own], second.Position!.Clocks.Keys);
    }

    [Slow]
    [Fact]
    public async Task A_snapshot_holds_all_keys_with_the_prefix_and_changes_follow()
    {
        await using var stores = new TestStores(Options);
        foreach (var name in (string[])["a1", "a2", "b1"]) await IncrementAsync(stores, 1, name);

        var watcher = await Watcher.StartAsync(stores, 0, new FeedRequest(Bucket, 3) { Snapshot = true, Prefix = Encoding.UTF8.GetBytes("a") });
        Assert.Equal(["a1=1", "a2=1"], await watcher.ReadAsync(2));

        await IncrementAsync(stores, 1, "b1");
        await IncrementAsync(stores, 1, "a1");
        Assert.Equal(["a1=2"], await watcher.ReadAsync(1));
    }

    [Slow]
    [Fact]
    public async Task A_slow_watcher_learns_how_many_keys_it_missed_and_receives_them_later()
    {
        await using var stores = new TestStores(Options with { WaitingKeysMax = 16 });
        var (slow, fast) = (await Watcher.StartAsync(stores, 0), await Watcher.StartAsync(stores, 0));

        for (var i = 10; i < 50; i++)
        {
            await IncrementAsync(stores, 1, $"k{i}");
            await fast.ReadAsync(1);
        }

        Assert.Equal(Enumerable.Range(10, 40).Select(i => $"k{i}=1"), await slow.ReadAsync(40));
        Assert.InRange(slow.Missed, 1, 40);
        Assert.Equal((0, false), (fast.Missed, slow.WasReset));
    }

    private static Key KeyOf(string name, string bucket = "b") => Key.Of("counters", bucket, name);

    private static Task IncrementAsync(TestStores stores, int node, string name, string bucket = "b") => WriteAsync(stores, node, KeyOf(name, bucket), new Operation.Increment(1));

    private static async Task WriteAsync(TestStores stores, int node, Key key, Operation operation) =>
        Assert.IsType<WriteReply.Written>(await stores.Nodes[node].WriteAsync(new WriteCommand(key, DataType.Counter, operation, new WriteQuorum(3, 3, 3, 0, 0)) { TimeToLive = null }));

    private sealed class Watcher(IFeedWatch watch)
    {
        private readonly SortedSet<string> _events = new(StringComparer.Ordinal);

        public FeedPosition? Position { get; private set; }

        public bool WasReset { get; private set; }

        public int Missed { get; private set; }

        /// <summary>Starts a watch. Without a request, it waits until the feed would include the next change.</summary>
        public static async Task<Watcher> StartAsync(TestStores stores, int node, FeedRequest? request = null)
        {
            var watcher = new Watcher(Assert.IsType<FeedReply.Opened>(stores.Nodes[node].Feeds.Watch(request ?? new FeedRequest(Bucket, 3))).Watch);
            if (request is null) await watcher.ReadAsync(0);
            return watcher;
        }

        /// <summary>Reads until there are this many different events, and a position after them.</summary>
        public async Task<string[]> ReadAsync(int count)
        {
            _events.Clear();
            for (var isWhole = false; !isWhole || _events.Count < count;)
            {
                var batch = await watch.ReadAsync(TimeSpan.FromSeconds(30), Cancel);
                Assert.False(batch.IsEmpty);
                (Position, isWhole) = (batch.Position ?? Position, batch.Position is not null);
                WasReset |= batch.IsReset;
                Missed += batch.Missed;
                foreach (var change in batch.Events) _events.Add($"{change.Key.Name}={(change.Value is DataValue.Counter counter ? $"{counter.Sum}" : "gone")}");
            }

            return [.. _events];
        }
    }

    /// <summary>The node stops its shards just as a request is sent to this one.</summary>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "MA0097", Justification = "Akka defines how actor references compare.")]
    private sealed class StoppingShard(NodeStore store) : MinimalActorRef
    {
        public override ActorPath Path => Nobody.Instance.Path;

        public override IActorRefProvider Provider => Nobody.Instance.Provider;

        protected override void TellInternal(object message, IActorRef sender) => store.Publish([], view: null, store.Status);
    }
}
