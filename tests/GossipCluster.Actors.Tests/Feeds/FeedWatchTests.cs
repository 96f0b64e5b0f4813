using Akka.Actor;
using GossipCluster.Actors.Feeds;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Feeds;

public sealed class FeedWatchTests
{
    private static readonly ReplicaId Replica = new(NodeName.Of("b"), 7);
    private static readonly FeedScope Scope = FeedScope.TryOfBucket("sets", "b", out var scope, out _) ? scope : throw new InvalidOperationException();
    private static readonly TimeSpan Wait = TimeSpan.FromMinutes(1);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Without the lower position, the client could lose the connection after the older value, and continue elsewhere from a position that covers the newer value.</summary>
    [Fact]
    public async Task A_client_with_newer_values_than_this_node_first_gets_a_lower_position()
    {
        var options = new WatchOptions();
        var hub = new FeedHub(Scope, 3, 1, [0], [ActorRefs.Nobody], options, new FeedPace(options)) { Schedule = hub => hub.Execute() };
        var from = new FeedPosition(Scope.Hash, 3, 1, new Dictionary<int, DotSet> { [0] = Clock(9) });
        await using var watch = new FeedWatch(hub, new FeedRequest(Scope, 3) { From = from }, TimeProvider.System, _ => { });
        hub.Add(watch);

        hub.Post(new FeedNotice(hub, 0, new CoordinationMessage.FeedPart(1, 1, false, false, null, Clock(4), true)));
        hub.Post(new FeedNotice(hub, 0, new CoordinationMessage.FeedPart(1, 2, false, false, State(Clock(5)), Clock(5), true)));

        var (first, second) = (await watch.ReadAsync(TimeSpan.Zero, TestContext.Current.CancellationToken), await watch.ReadAsync(TimeSpan.Zero, TestContext.Current.CancellationToken));
        Assert.Empty(first.Events);
        Assert.Equal(Clock(5), first.Position!.Clocks[0]);
        Assert.Single(second.Events);
    }

    /// <summary>Each reading of the clock takes a millisecond, so the intervals put the due time between any two readings.</summary>
    [Fact]
    public async Task A_read_returns_the_position_that_becomes_due_while_it_runs()
    {
        for (var milliseconds = 20; milliseconds < 30; milliseconds++)
        {
            var interval = TimeSpan.FromMilliseconds(milliseconds);
            var hub = HubOf(new WatchOptions { DeliveryInterval = TimeSpan.Zero, PositionInterval = interval });
            await using var watch = Connect(hub, new SteppingClock());
            hub.Post(new FeedNotice(hub, 0, new CoordinationMessage.FeedPart(1, 1, false, false, null, Clock(4), true)));
            Assert.Equal(Clock(4), (await watch.ReadAsync(Wait, Cancel)).Position?.Clocks[0]);
            hub.Post(new FeedNotice(hub, 0, new CoordinationMessage.FeedPart(1, 2, false, false, State(Clock(5)), Clock(5), true)));
            Assert.Single((await watch.ReadAsync(Wait, Cancel)).Events);

            var batch = await watch.ReadAsync(Wait, Cancel);

            Assert.Equal(Clock(5), batch.Position?.Clocks[0]);
        }
    }

    [Fact]
    public async Task A_read_waits_for_the_first_position_while_a_partition_has_not_reported()
    {
        var hub = HubOf(new WatchOptions { PositionInterval = TimeSpan.FromMilliseconds(1) });
        await using var watch = Connect(hub, new SteppingClock());

        var read = watch.ReadAsync(Wait, Cancel);
        hub.Post(new FeedNotice(hub, 0, new CoordinationMessage.FeedPart(1, 1, false, false, null, Clock(4), true)));

        Assert.Equal(Clock(4), (await read).Position?.Clocks[0]);
    }

    [Fact]
    public async Task Hubs_share_their_memory_and_only_the_watcher_that_does_not_read_misses_changes()
    {
        var options = new WatchOptions { DeliveryInterval = TimeSpan.Zero };
        var memory = new FeedMemory(bytesMax: 200_000);
        FeedHub[] hubs = [NewHub(), NewHub()];
        await using var stalled = Connect(hubs[0], TimeProvider.System);
        await using var reading = Connect(hubs[1], TimeProvider.System);
        var received = 0;

        for (var part = 1; part <= 20; part++)
        {
            var states = new KeyStates.Builder(new ReplicaTable(), Clock(part), DotSet.Empty);
            for (var key = 0; key < 400; key++) states.Add(Key.Of("sets", "b", $"{part}-{key}"), ItemTree.Empty, DotSet.Empty);
            var changes = new CoordinationMessage.FeedPart(1, part, false, false, states.Build(), Clock(part), true);
            foreach (var hub in hubs) hub.Post(new FeedNotice(hub, 0, changes));
            while (received < 400 * part) received += (await reading.ReadAsync(Wait, Cancel)).Events.Count;
        }

        Assert.InRange(hubs[0].Log.Bytes, 1, 300_000);
        Assert.True((await stalled.ReadAsync(Wait, Cancel)).Missed > 0);

        FeedHub NewHub() =>
            new(Scope, 3, 1, [0], [ActorRefs.Nobody], options, new FeedPace(options)) { Schedule = hub => hub.Execute(), Memory = memory };
    }

    private static FeedHub HubOf(WatchOptions options) =>
        new(Scope, 3, 1, [0], [ActorRefs.Nobody], options, new FeedPace(options)) { Schedule = hub => hub.Execute() };

    /// <summary>A watcher of future changes that has nothing to catch up.</summary>
    private static FeedWatch Connect(FeedHub hub, TimeProvider clock)
    {
        var watch = new FeedWatch(hub, new FeedRequest(Scope, 3), clock, _ => { });
        hub.Add(watch);
        hub.Post(new FeedNotice(hub, 0, null, watch, watch.Request.Epoch));
        return watch;
    }

    private static DotSet Clock(long last)
    {
        var clock = new DotSet.Builder();
        clock.Add(Replica, 1, last);
        return clock.ToSet();
    }

    private static Core.Data.Items.Record State(DotSet clock)
    {
        var states = new KeyStates.Builder(new ReplicaTable(), clock, DotSet.Empty);
        states.Add(Key.Of("sets", "b", "k"), ItemTree.Empty, DotSet.Empty);
        return states.Build();
    }

    private sealed class SteppingClock : TimeProvider
    {
        private long _milliseconds;

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Interlocked.Increment(ref _milliseconds);
    }
}
