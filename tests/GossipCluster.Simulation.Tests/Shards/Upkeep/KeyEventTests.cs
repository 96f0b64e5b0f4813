using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Simulation.Tests.Atomic;

namespace GossipCluster.Simulation.Tests.Shards.Upkeep;

/// <summary>The events that all shards of a cluster report, before any receiver removes repeated ones.</summary>
public sealed class KeyEventTests : IKeyEventSink
{
    private static readonly Key Cached = Key.Of("caches", "b", "k");

    private readonly List<KeyEvent> _events = [];

    private string Names => string.Join(' ', _events.Select(one => one.Name));

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData(1)]
    public void One_node_reports_a_forwarded_write_and_one_its_expiry_also_if_a_primary_is_away(int away)
    {
        var world = Start(nodes: 4);
        Run(world, world[3], "SET v EX 2");
        if (away >= 0) world.Crash(world[away]);
        world.Pass(2 + 2);
        Assert.Equal("new set expire expired", Names);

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
        var late = world.Hold<Core.Shards.Coordination.CoordinationMessage.BarrierReply>();
        world.Pass(12);
        late.Release();
        world.Pass(15);

        Assert.Equal((Count, Count), (_events.Count, _events.Distinct().Count(one => one.Name == KeyEvent.Expired)));
        Assert.InRange(world.KeyCount(world[0]), 0, 1);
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

    private static void Run(Scenario world, SimNode node, string command)
    {
        var write = world.Command(node, Cached, command);
        world.SettleUntil(() => write.IsAcknowledged);
        world.Settle();
    }

    private Scenario Start(int nodes = 3, Mutant mutant = Mutant.None) =>
        new(nodes, options: new ShardOptions { Replica = new ReplicaOptions { Features = new(this) } }, mutant: mutant, hasRealTimes: true);
}
