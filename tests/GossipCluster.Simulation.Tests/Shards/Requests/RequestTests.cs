using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>The replies to requests. Random runs check which data they include.</summary>
public sealed class RequestTests
{
    private static readonly Key Counter = Key.Of("counters", "b", "k");
    private static readonly Key Set = Key.Of("sets", "b", "k");

    [Fact]
    public void A_write_returns_the_new_value_whichever_node_coordinates()
    {
        var world = new Scenario(nodes: 4);

        var values = Enumerable.Range(0, 4).Select(place => Assert.IsType<WriteReply.Written>(world.WriteBy(world[place], Counter, new Operation.Increment(1))).Value);

        Assert.Equal(["1", "2", "3", "4"], values.Select(Simulation.Render));
    }

    [Fact]
    public void The_token_of_a_write_includes_the_clients_token_whichever_node_coordinates()
    {
        foreach (var (key, operation, next) in new (Key, Operation, Operation)[]
        {
            (Set, Operation.AddToSet("y"), Operation.AddToSet("y")),
            (Set, Operation.AddToSet("y"), Operation.RemoveFromSet("y")),
            (Counter, new Operation.Increment(1), new Operation.Increment(1)),
        })
        {
            var world = new Scenario();
            foreach (var node in world.Nodes) world.CutOff(node);
            var first = Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], key, operation));

            var second = Assert.IsType<WriteReply.Written>(world.WriteBy(world[1], key, next, observed: first.Clock));

            Assert.False(world[1].ClockOf(0).Dominates(first.Clock));
            Assert.True(second.Clock.Dominates(first.Clock));
            Assert.True(second.Clock.Dominates(world[1].ClockOf(0)));
        }
    }

    [Fact]
    public void A_large_key_is_read_in_slices_and_reads_that_are_too_slow_or_too_many_fail()
    {
        var world = new Scenario(nodes: 4);
        world.WriteBy(world[0], Set, Operation.AddToSet([.. Enumerable.Range(0, 40).Select(number => $"{number}".PadRight(10_000))]), w: 3);

        foreach (var node in world.Nodes) Assert.Equal(40, ((DataValue.Elements)Assert.IsType<ReadReply.Found>(world.ReadBy(node, Set, r: 3)).Value).Items.Count);
        Assert.IsType<ReadReply.Unsatisfied>(world.Ask<ReadReply>(world[0], (shard, request) =>
        {
            shard.Read(request, new ReadCommand(Set, new(3, 1, 0)) { Timeout = TimeSpan.FromMilliseconds(1) }, new ReplicaAddress(3, 0),
                null);
            shard.Parts.Work.Step();
            Assert.True(shard.HasSlices);
        }));
        Assert.IsType<ReadReply.Unavailable>(world.Ask<ReadReply>(world[0], (shard, request) =>
        {
            for (var call = 1UL; call < 2_000; call++) shard.Receive(world[1].Name, new ReplicaAddress(3, 0),
                new Core.Shards.Coordination.CoordinationMessage.ReadDigest(call, Set, 1), TimeSpan.Zero, null);
            shard.Read(request, new ReadCommand(Set, new(3, 1, 0)), new ReplicaAddress(3, 0), null);
        }));
    }

    [Fact]
    public void A_write_returns_the_value_of_a_large_key_on_every_node()
    {
        var (world, count) = (new Scenario(nodes: 4), 40);
        world.WriteBy(world[0], Set, Operation.AddToSet([.. Enumerable.Range(0, count).Select(number => $"{number}".PadRight(10_000))]), w: 3);

        foreach (var node in world.Nodes)
        {
            var reply = world.WriteBy(node, Set, Operation.AddToSet($"{node.Name}"), w: 3);

            Assert.Equal(++count, ((DataValue.Elements)Assert.IsType<WriteReply.Written>(reply).Value!).Items.Count);
        }
    }

    [Fact]
    public void A_write_that_returns_a_large_value_is_refused_while_too_many_are_read()
    {
        var world = new Scenario();
        world.WriteBy(world[0], Set, Operation.AddToSet([.. Enumerable.Range(0, 40).Select(number => $"{number}".PadRight(10_000))]), w: 3);
        var clock = world[0].ClockOf(0);
        world[0].Do(shard =>
        {
            for (var call = 1UL; call < 2_000; call++) shard.Receive(world[1].Name, new ReplicaAddress(3, 0),
                new Core.Shards.Coordination.CoordinationMessage.ReadDigest(call, Set, 1), TimeSpan.Zero, null);
        });

        Assert.IsType<WriteReply.Unavailable>(world.WriteBy(world[0], Set, Operation.AddToSet("new"), w: 3));
        Assert.Equal(clock, world[0].ClockOf(0));
    }

    [Fact]
    public void Large_copies_that_differ_are_joined_and_repaired()
    {
        var world = new Scenario();
        world.WriteBy(world[0], Set, Operation.AddToSet([.. Enumerable.Range(0, 40).Select(number => $"{number}".PadRight(10_000))]), w: 3);
        var lost = world.Silence(world[2]);
        world.WriteBy(world[0], Set, Operation.AddToSet("new"));
        lost.Close();

        var reply = world.Ask<ReadReply>(world[2], (shard, request) =>
            shard.Read(request, new ReadCommand(Set, new(3, 3, 3)) { AwaitRepair = true }, new ReplicaAddress(3, 0), null));

        Assert.Equal(41, ((DataValue.Elements)Assert.IsType<ReadReply.Found>(reply).Value).Items.Count);
        Assert.Equal(world[0].ClockOf(0), world[2].ClockOf(0));
    }

    [Slow]
    [Fact]
    public void Listings_that_take_longer_together_than_their_timeout_are_all_complete()
    {
        var world = new Scenario(options: new ShardOptions { Replica = new() { SliceBytes = 1 } });
        world.Fill(1_100);

        // Each has two slices, and a simulated node runs one slice in 10 ms.
        SimRequest[] listings = [.. Enumerable.Range(0, 300)
            .Select(_ => world[0].Ask((shard, request) => shard.Parts.Listing.Begin(request, 3, "counters", "b", null)))];
        world.Pass(20);

        Assert.All(listings, listing => Assert.Equal(1_100, listing.Parts.Sum(part => part?.Count ?? -1)));
    }

    [Fact]
    public void A_token_from_before_a_restart_works_on_every_node_after_the_ids_were_compacted()
    {
        var world = new Scenario(nodes: 4);
        var token = Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Counter, new Operation.Increment(1), w: 3)).Clock;
        world.Crash(world[0]);
        world.Start(world[0]);
        world.Pass(300);
        Assert.False(world[0].ClockOf(0).Dominates(token));

        Assert.All(world.Nodes, node => Assert.IsType<ReadReply.Found>(world.Ask<ReadReply>(
            node, (shard, request) =>
                shard.Read(request, new ReadCommand(Counter, new(3, 2, 0)) { AtLeast = token }, new ReplicaAddress(3, 0), null))));
    }

    [Fact]
    public void A_refusal_by_another_coordinator_reaches_the_client()
    {
        var world = new Scenario(nodes: 4);

        var refused = Assert.IsType<WriteReply.Refused>(world.WriteBy(world[3], Set, Operation.RemoveFromSet("x")));

        Assert.Equal(OperationProblem.NotPresent, refused.Error.Problem);
    }

    [Fact]
    public void A_write_that_no_disk_accepts_fails_and_is_not_applied()
    {
        var world = new Scenario();
        foreach (var node in world.Nodes) node.DiskFault = DiskFault.RefusesWrites;
        Assert.IsType<WriteReply.Unavailable>(world.WriteBy(world[0], Counter, new Operation.Increment(1)));

        foreach (var node in world.Nodes) node.DiskFault = DiskFault.None;

        Assert.Equal("1", Simulation.Render(Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Counter, new Operation.Increment(1))).Value));
    }

    [Theory]
    [InlineData(0, "a disk accepts no writes. It is full.")]
    [InlineData(5, "a disk accepts no writes. Run gossip doctor to see which one.")]
    public void A_write_that_fails_because_a_disk_accepts_no_writes_says_so_on_every_node(int place, string sentence)
    {
        var world = new Scenario(nodes: 6);
        var client = world[place];
        foreach (var node in world.Nodes) node.DiskFault = DiskFault.Hangs;

        var write = world.BeginWrite(client, Counter, new Operation.Increment(1));
        world.Settle();
        foreach (var node in world.Nodes.Where(node => place == 0 || node != client)) node.Do(shard => shard.SeeDisk(false, "It is full."));
        world.SettleUntil(() => write.Reply is not null);

        Assert.EndsWith(sentence, Assert.IsType<WriteReply.Unsatisfied>(write.Reply).Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_read_can_wait_until_the_replicas_that_were_behind_are_repaired()
    {
        var world = new Scenario();
        WriteUnheardBy(world, world[2]);

        Assert.Equal("6", Simulation.Render(Assert.IsType<ReadReply.Found>(world.ReadBy(world[0], Counter, r: 3, awaitsRepair: true)).Value));

        Assert.Equal("6", world.Value(world[2], Counter));
    }

    [Fact]
    public void A_read_that_waits_for_a_repair_fails_if_the_repair_does()
    {
        var world = new Scenario();
        WriteUnheardBy(world, world[2]);
        world[2].DiskFault = DiskFault.RefusesWrites;

        var reply = Assert.IsType<ReadReply.Unsatisfied>(world.ReadBy(world[0], Counter, r: 3, awaitsRepair: true));

        Assert.Contains(world[2].Name.Text, reply.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_convergence_reply_names_the_replicas_that_lack_a_write()
    {
        var world = new Scenario(nodes: 4);
        world.CutOff(world[1]);
        var written = Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Counter, new Operation.Increment(1)));
        ConvergenceReply AwaitConvergence(SimNode node, double seconds) => world.Ask<ConvergenceReply>(node, (shard, request) =>
            shard.Parts.Waits.Await(request, new ReplicaAddress(3, 0), written.Clock, TimeSpan.FromSeconds(seconds)));

        foreach (var node in (SimNode[])[world[0], world[3]])
        {
            var lacking = Assert.Single(AwaitConvergence(node, seconds: 1).Replicas, replica => !replica.Has);
            Assert.Equal((world[1].Name.Text, false), (lacking.Node, lacking.IsReachable));
        }

        world.Heal();
        Assert.True(AwaitConvergence(world[3], seconds: 5).IsConverged);
    }

    [Fact]
    public void A_listing_contains_the_keys_and_buckets_of_all_nodes_once()
    {
        var world = new Scenario(partitions: 4);
        for (var i = 0; i < 30; i++) world.WriteBy(world[0], Key.Of("counters", i % 2 == 0 ? "even" : "odd", $"k{i}"), new Operation.Increment(1));

        var keys = List(world, world[1], "even").SelectMany(part => part!).ToList();

        Assert.Equal((15, 15), (keys.Count, keys.Distinct().Count()));
        Assert.Equal(["even", "odd"], List(world, world[1], bucket: null).SelectMany(part => part!).Distinct().Order());
    }

    [Fact]
    public void A_listing_shows_that_partitions_are_missing()
    {
        var world = new Scenario(nodes: 6, partitions: 16);
        var alone = world[1];
        world.CutOff(alone);

        var missing = List(world, alone, "b").Count(part => part is null);

        Assert.NotEqual(0, missing);
        Assert.Equal(Enumerable.Range(0, 16).Count(partition => !world.Ring.PreferenceList(partition).IsPrimary(alone.Name, 3)), missing);
    }

    private static List<IReadOnlyList<string>?> List(Scenario world, SimNode node, string? bucket)
    {
        var listing = node.Ask((shard, request) => shard.Parts.Listing.Begin(request, 3, "counters", bucket, null));
        world.SettleUntil(() => listing.IsAnswered);
        return listing.Parts;
    }

    private static void WriteUnheardBy(Scenario world, SimNode silent)
    {
        var lost = world.Silence(silent);
        Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Counter, new Operation.Increment(6)));
        lost.Close();
        Assert.Equal("nothing", world.Value(silent, Counter));
    }
}
