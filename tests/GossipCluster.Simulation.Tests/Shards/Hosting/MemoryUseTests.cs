using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Hosting;

/// <summary>A node that is short of memory refuses work, and catches up when it has room again (docs/design.md#inside-a-node).</summary>
public sealed class MemoryUseTests
{
    private static readonly Key Name = Key.Of("redis", "0", "name");

    [Fact]
    public void A_full_node_takes_removes_but_no_new_data_until_it_has_room()
    {
        var world = new Scenario();
        world.Fill(3);
        Use(world[2], percent: 90);

        Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Scenario.KeyOf(7), new Operation.Increment(1)));
        Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Scenario.KeyOf(0), Operation.Delete.Instance, w: 3));
        world.Pass(30);
        Assert.Equal((false, false), (Has(world[2], Scenario.KeyOf(0)), Has(world[2], Scenario.KeyOf(7))));

        Use(world[2], percent: 50);
        world.Pass(10);
        Assert.True(Has(world[2], Scenario.KeyOf(7)));
    }

    [Fact]
    public void A_full_node_lets_another_one_run_the_commands_of_its_clients()
    {
        var world = new Scenario();
        Use(world[0], percent: 90);
        world.Command(world[1], Name, "SET a");
        world.Settle();

        var syncs = world.Hold<PeerMessage.SyncRequest>(from: world[0]);
        var read = world.Command(world[0], Name, "STRLEN");
        world.Settle();

        Assert.Equal(0, syncs.Count);
        Assert.Equal([new GossipCluster.Redis.RedisReply.Whole(1)], Assert.IsType<WriteReply.Written>(read.Reply).Replies);
        Assert.False(Has(world[0], Name));
    }

    [Fact]
    public void A_full_node_that_has_refused_a_write_does_not_run_forwarded_commands()
    {
        var world = new Scenario(nodes: 4);
        Use(world[0], percent: 90);
        world.Command(world[1], Name, "SET a");
        world.Settle();

        var delete = world.Command(world[3], Name, "DEL");
        world.Pass(3);

        Assert.IsType<WriteReply.Written>(delete.Reply);
        Assert.False(Has(world[1], Name));
    }

    [Fact]
    public void A_full_node_fetches_the_removes_that_it_has_missed()
    {
        var world = new Scenario();
        world.Fill(3);
        Use(world[2], percent: 90);
        var lost = world.Hold<PeerMessage.Copies>(to: world[2]);
        world.WriteBy(world[0], Scenario.KeyOf(0), Operation.Delete.Instance);
        world.WriteBy(world[0], Scenario.KeyOf(7), new Operation.Increment(1));
        lost.Close();

        world.Pass(10);

        Assert.Equal((false, false), (Has(world[2], Scenario.KeyOf(0)), Has(world[2], Scenario.KeyOf(7))));
    }

    [Fact]
    public void Nodes_that_are_all_full_still_delete()
    {
        var world = new Scenario();
        world.Command(world[0], Name, "INCRBY 5");
        world.Settle();
        foreach (var node in world.Nodes) Use(node, percent: 90);

        var delete = world.Command(world[0], Name, "DEL");
        world.Settle();

        Assert.IsType<WriteReply.Written>(delete.Reply);
        Assert.DoesNotContain(world.Nodes, node => Has(node, Name));
    }

    [Theory]
    [InlineData(Mutant.None, false)]
    [InlineData(Mutant.None, true)]
    [InlineData(Mutant.DigestsAlike, false)]
    public void Nodes_without_a_reserve_that_lack_each_others_writes_refuse_only_reads_of_keys_that_differ(Mutant mutant, bool areDisksFull)
    {
        var world = new Scenario(mutant: mutant);
        var differing = Key.Of("redis", "0", "members");
        world.Command(world[0], Name, "SET a");
        world.Settle();
        foreach (var node in world.Nodes) world.CutOff(node);
        foreach (var node in world.Nodes) world.Command(node, differing, $"SADD {node.Name}");
        world.Settle();
        foreach (var node in world.Nodes) Fill(node);
        world.Heal();
        world.Pass(1);

        var served = world.Command(world[0], Name, "STRLEN");
        var refused = world.Command(world[0], differing, "SCARD");
        world.Pass(0.5);

        Assert.Equal([new GossipCluster.Redis.RedisReply.Whole(1)], Assert.IsType<WriteReply.Written>(served.Reply).Replies);
        var sentence = (refused.Reply as WriteReply.Unavailable)?.Sentence ?? "answered";
        Assert.Equal(mutant == Mutant.None, sentence.Contains("memory or disks are full", StringComparison.Ordinal));

        void Fill(SimNode node)
        {
            if (!areDisksFull)
            {
                Use(node, percent: 93);
                return;
            }

            node.Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));
            node.DiskFault = DiskFault.Hangs;
        }
    }

    [Fact]
    public void A_full_node_does_not_coordinate_new_data_for_others()
    {
        var world = new Scenario(nodes: 4);
        Use(world[0], percent: 90);

        Assert.IsType<WriteReply.Written>(world.WriteBy(world[3], Scenario.KeyOf(0), new Operation.Increment(1)));

        Assert.Equal([false, true, true], Enumerable.Range(0, 3).Select(place => Has(world[place], Scenario.KeyOf(0))));
    }

    [Theory]
    [InlineData(50, 100)]
    [InlineData(70, 7)]
    public void The_log_for_a_dead_node_gives_way_to_data_and_the_node_still_catches_up(int percent, int entries)
    {
        var world = new Scenario();
        world.Crash(world[2]);
        for (var i = 0; i < 100; i++) world.WriteBy(world[0], Scenario.KeyOf(i), new Operation.Increment(i + 1));

        Use(world[0], percent);
        Use(world[1], percent);

        Assert.InRange(world[0].ReplicaOf(0).Log.EntryCount, entries - 1, entries);
        Assert.IsType<WriteReply.Written>(world.WriteBy(world[0], Scenario.KeyOf(100), new Operation.Increment(101)));
        world.Start(world[2]);
        world.Pass(10);
        world.AssertFilled(101);
    }

    [Theory]
    [InlineData(50, 4)]
    [InlineData(80, 1)]
    public void A_node_that_is_short_of_memory_receives_one_transfer_at_a_time(int percent, int transfers)
    {
        var world = new Scenario(partitions: 4, options: new ShardOptions { Replication = new ReplicationOptions { PartBytesMax = 200 } });
        world.Fill(200);
        world.Pass(5);
        world.LoseDisk(world[2]);
        var parts = world.Hold<PeerMessage.TransferPart>(to: world[2]);
        var offers = world.Hold<PeerMessage.TransferNeeded>(to: world[2]);
        world.Start(world[2]);
        world.Pass(2);

        Use(world[2], percent);
        offers.Close();
        offers.Deliver();
        world.Pass(1);

        Assert.Equal(transfers, parts.Count);
        parts.Close();
        parts.Deliver();
        world.Pass(20);
        world.AssertFilled(200);
    }

    private static void Use(SimNode node, int percent) => node.Do(shard => shard.SeeMemory(new MemoryUse(percent * 1_000, 100_000)));

    private static bool Has(SimNode node, Key key) => node.ReplicaOf(0).Has(key);
}
