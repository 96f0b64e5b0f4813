using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Simulation.Tests.Atomic;

namespace GossipCluster.Simulation.Tests.Shards.Upkeep;

/// <summary>The events that all shards of a cluster report, before any receiver removes repeated ones.</summary>
public sealed class KeyEventTests : IKeyEventSink
{
    private static readonly Key Cached = Key.Of("caches", "b", "k");

    private readonly List<KeyEvent> _events = [];
    private bool _areReportsHeard = true;
    private int _droppedCount;

    private string Names => string.Join(' ', _events.Select(one => one.Name));

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(1)]
    public void One_node_reports_a_forwarded_write_and_one_its_expiry_also_if_a_primary_is_away(int away)
    {
        var world = Start(nodes: 4);
        _areReportsHeard = false;
        Run(world, world[3], "SET v EX 2");
        if (away >= 0) world.Crash(world[away]);
        world.Pass(2 + 2);
        Assert.Equal("new set expire expired", Names);

        _areReportsHeard = true;
        world.Pass(5);
        if (away >= 0) world.Start(world[away]);
        world.Pass(10);
        Assert.Equal("new set expire expired", Names);
    }

    [Fact]
    public void The_second_primary_reports_an_expiry_when_it_learns_that_the_first_is_dead()
    {
        var world = Start();
        Run(world, world[0], "SET v EX 1");
        world.Silence(world[0]);
        world.Pass(4);
        Assert.Equal("new set expire", Names);

        world.Crash(world[0]);
        world.Pass(2);
        Assert.Equal("new set expire expired", Names);
    }

    [Theory]
    [InlineData(1, "new set expire expired", 0)]
    [InlineData(2, "new set expire expired", 0)]
    [InlineData(3, "new set expire", 3)]
    public void Later_primaries_take_over_from_reachable_ones_that_cannot_report(int stuckCount, string expected, int droppedMax)
    {
        var world = Start();
        Run(world, world[0], "SET v EX 1");
        for (var place = 0; place < stuckCount; place++) world.Hold<CoordinationMessage.BarrierReply>(to: world[place]);
        world.Pass(5 * stuckCount);
        Assert.Equal("new set expire", Names);

        world.Pass(4);
        Assert.Equal(expected, Names);
        world.Pass(35);
        Assert.Equal(expected, Names);
        Assert.InRange(_droppedCount, Math.Min(1, droppedMax), droppedMax);
        Assert.Equal(0, world.KeyCount(world[0]));
    }

    [Theory]
    [InlineData(10, "new set expire expired")]
    [InlineData(40, "new set expire")]
    public void An_expiry_during_a_short_stop_of_all_nodes_is_reported(int seconds, string expected)
    {
        var world = Start();
        Run(world, world[0], "SET v EX 1");
        foreach (var node in world.Nodes) world.Crash(node);
        world.Pass(seconds);
        foreach (var node in world.Nodes) world.Start(node);
        world.Pass(8);

        Assert.Equal(expected, Names);
    }

    [Theory]
    [InlineData(Mutant.None, "new set expire persist")]
    [InlineData(Mutant.BehindIsEvidence, "new set expire persist expired")]
    public void A_new_primary_confirms_no_expiry(Mutant mutant, string expected)
    {
        var world = Start(nodes: 4, mutant);
        Run(world, world[0], "SET v EX 2");
        world.Hold<PeerMessage>(to: world[0]);
        world.Hold<PeerMessage>(to: world[3]);
        Run(world, world[1], "PERSIST");
        world.Silence(world[1]);
        world.Change(ring => ring.Without(world[2].Name));
        world.Pass(12);

        Assert.Equal(expected, Names);
    }

    [Theory]
    [InlineData(Mutant.None, "PERSIST", "new set expire persist")]
    [InlineData(Mutant.None, "DEL", "new set expire del")]
    [InlineData(Mutant.ExpiryUnconfirmed, "PERSIST", "new set expire persist expired")]
    public void A_primary_that_has_missed_a_write_reports_no_expiry(Mutant mutant, string write, string expected)
    {
        var world = Start(mutant: mutant);
        Run(world, world[0], "SET v EX 2");
        var lost = world.Hold<PeerMessage>(to: world[0]);
        Run(world, world[1], write);
        world.Pass(4);
        lost.Close();
        world.Pass(10);

        Assert.Equal(expected, Names);
    }

    [Slow]
    [Fact]
    public void More_expiries_than_a_replica_keeps_are_all_reported_and_deleted()
    {
        const int Count = 3000;
        var world = Start();
        var commands = string.Join("; ", Enumerable.Range(0, Count).Select(number => $"SET {number} v EX 2"));
        Assert.True(new BucketCall(world.World, commands) { Name = "fill" }.SendTo(world[0]).Await().IsAnswered);
        _events.Clear();
        var late = world.Hold<CoordinationMessage.BarrierReply>();
        world.Pass(12);
        late.Release();
        world.Pass(15);

        Assert.Equal((Count, Count), (_events.Count, _events.Distinct().Count(one => one.Name == KeyEvent.Expired)));
        Assert.InRange(world.KeyCount(world[0]), 0, 1);
    }

    [Slow]
    [Fact]
    public void A_primary_that_takes_over_counts_the_expiries_that_it_could_not_keep()
    {
        const int Count = 3000;
        var world = Start();
        var commands = string.Join("; ", Enumerable.Range(0, Count).Select(number => $"SET {number} v EX 2"));
        Assert.True(new BucketCall(world.World, commands) { Name = "fill" }.SendTo(world[0]).Await().IsAnswered);
        world.Settle();
        _events.Clear();

        world.Silence(world[0]);
        world.Pass(15);

        Assert.InRange(_events.Distinct().Count(), 2000, Count);
        Assert.Equal(Count - 2000, _droppedCount);
    }

    [Fact]
    public void Nodes_that_evict_the_same_key_report_equal_events()
    {
        var world = Start();
        Run(world, world[0], "SET v EX 100");
        world.Pass(3);
        foreach (var node in world.Nodes.Take(2)) node.Do(shard => shard.Parts.Reclaiming.Evict(1));
        world.Settle();

        Assert.Equal("new set expire evicted evicted", Names);
        Assert.Equal(_events[^2], _events[^1]);
        Assert.NotEqual(0, _events[^1].Moment);
    }

    [Fact]
    public void A_draft_that_is_not_chosen_has_no_events()
    {
        var world = Start();
        new BucketCall(world.World, "SET k 1") { Name = "first" }.SendTo(world[0]).Await();
        var lost = world.World.Net.Hold(message => message.From == world[0].Name && message.Content is VoteRequest { Ballot.Slot: { } });
        new BucketCall(world.World, "DEL k") { Name = "lost" }.SendTo(world[0]);
        world.SettleUntil(() => lost.Count > 0);
        world.Cut(world[0], world[1]);
        world.Cut(world[0], world[2]);
        world.Pass(3);
        var second = new BucketCall(world.World, "INCR k") { Name = "second" }.SendTo(world[1]).Await();
        lost.Close();
        world.Heal();
        world.Pass(5);

        Assert.Equal(["2"], second.Seen);
        Assert.Equal("new set incrby", Names);
    }

    bool IKeyEventSink.WantsWrites(Key key) => true;

    bool IKeyEventSink.WantsEnd(Key key) => true;

    void IKeyEventSink.Report(IReadOnlyList<KeyEvent> events) => _events.AddRange(events);

    bool IKeyEventSink.Awaits(KeyEvent expiry) => !_areReportsHeard || !_events.Contains(expiry);

    void IKeyEventSink.CountDropped() => _droppedCount++;

    private static void Run(Scenario world, SimNode node, string command)
    {
        var write = world.Command(node, Cached, command);
        world.SettleUntil(() => write.IsAcknowledged);
        world.Settle();
    }

    private Scenario Start(int nodes = 3, Mutant mutant = Mutant.None) =>
        new(nodes, options: new ShardOptions { Replica = new ReplicaOptions { Features = new(this) } }, mutant: mutant, hasRealTimes: true);
}
