using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>Writes that go to the other primaries while the own disk writes them (see <c>EarlyCopies</c>).</summary>
public sealed class EarlyCopiesTests
{
    [Fact]
    public void Peers_get_a_write_at_once_but_the_client_waits_for_the_coordinators_disk()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, sendsEarly: true);
        world[0].DiskFault = DiskFault.Hangs;

        var add = world.AddBy(world[0], "p");
        world.Settle();

        Assert.Equal(["nothing", "{p}", "{p}"], Enumerable.Range(0, 3).Select(place => world.Value(world[place])));
        Assert.Null(add.Reply);
    }

    /// <summary>A full disk does not refuse a batch, but tries again until it has room.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_second_the_copies_of_two_peers_replace_the_own_one(bool hangs)
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, sendsEarly: true);
        world[0].DiskFault = hangs ? DiskFault.Hangs : DiskFault.IsSlow;

        var write = world.Command(world[0], Key.Of("redis", "0", "n"), "INCRBY 5");
        world.Pass(1.1);

        var written = Assert.IsType<WriteReply.Written>(write.Reply);
        Assert.Equal(2, written.Copies);
        Assert.Equal([RedisReply.Of(5)], written.Replies);
    }

    [Fact]
    public void A_client_whose_reads_ask_no_peer_waits_for_the_disk_of_its_node()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        world[0].DiskFault = DiskFault.IsSlow;

        var write = world.Command(world[0], Key.Of("redis", "0", "n"), "SET a", r: 1);
        world.Pass(1.2);
        Assert.Null(write.Reply);
        world.Pass(0.5);

        Assert.IsType<WriteReply.Written>(write.Reply);
    }

    [Fact]
    public void A_write_with_one_early_copy_keeps_waiting_for_a_slow_disk()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, sendsEarly: true);
        world[0].DiskFault = DiskFault.IsSlow;
        world[2].Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));

        var write = world.AddBy(world[0], "p", timeout: TimeSpan.FromSeconds(5));
        world.Pass(1.2);
        Assert.Null(write.Reply);
        world.Pass(0.5);

        Assert.Equal(2, Assert.IsType<WriteReply.Written>(write.Reply).Copies);
    }

    [Fact]
    public void A_write_that_went_early_is_not_sent_again()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, sendsEarly: true);
        var copies = world.Hold<PeerMessage.Copies>(to: world[2]);

        var add = world.AddBy(world[0], "p");
        world.Settle();

        Assert.IsType<PeerMessage.ReplicateAll>(Assert.Single(copies.Contents));
        Assert.Equal(2, Assert.IsType<WriteReply.Written>(add.Reply).Copies);
    }

    [Fact]
    public void If_the_disk_refuses_it_the_write_succeeds_on_the_peers_counts_once_and_the_replica_takes_a_new_id()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, sendsEarly: true);
        var before = world[0].ReplicaOf(0).Self;
        world[0].DiskFault = DiskFault.RefusesWrites;

        var refused = world.IncrementBy(world[0]);
        world.Settle();
        world[0].DiskFault = DiskFault.None;
        world.Settle();
        world.Increment(world[0]);

        Assert.Equal(2, Assert.IsType<WriteReply.Written>(refused.Reply).Copies);
        Assert.NotEqual(before, world[0].ReplicaOf(0).Self);
        Assert.Equal("2", world.Value(world[1], world.Counter));
        world.End();
    }

    [Theory]
    [InlineData(Mutant.None)]
    [InlineData(Mutant.RefusedDiskCounts)]
    public void One_copy_is_not_enough_if_the_own_disk_refuses_the_write(Mutant mutant)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3, sendsEarly: true);
        world[0].DiskFault = DiskFault.RefusesWrites;
        world[2].DiskFault = DiskFault.Hangs;
        ClientOp? write = null;

        var noticed = Xunit.Record.Exception(() =>
        {
            write = world.IncrementBy(world[0]);
            world.Pass(10);
        });

        Assert.Equal(mutant == Mutant.None, noticed is null && write!.Reply is WriteReply.Unsatisfied);
    }

    [Fact]
    public void Beside_a_peer_whose_disk_is_full_a_write_that_the_own_disk_refuses_goes_to_another_coordinator()
    {
        var world = new Scenario(Mutant.None, nodes: 4, n: 3, sendsEarly: true);
        world[2].Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));
        world.Increment(world[0]);
        world[0].DiskFault = DiskFault.RefusesWrites;

        var write = world.IncrementBy(world[0]);
        world.Pass(2);

        Assert.IsType<WriteReply.Written>(write.Reply);
        Assert.Equal("2", world.Value(world[1], world.Counter));
    }

    /// <summary>The fallback cannot get the copy, so its answer must not count for a write that may build on it.</summary>
    [Theory]
    [InlineData(Mutant.None, false)]
    [InlineData(Mutant.None, true)]
    [InlineData(Mutant.EarlyIsElsewhere, true)]
    public void An_early_copy_that_the_log_has_shed_is_not_taken_to_be_on_the_disk_of_its_writer(Mutant mutant, bool savesSnapshots)
    {
        var world = new Scenario(mutant, nodes: 4, n: 3, logDeltaBytesMax: 1, sendsEarly: true);
        var (writer, survivor) = (world[0], world[1]);
        writer.DiskFault = DiskFault.Hangs;
        world.Hold<PeerMessage.Copies>(to: world[2]);
        world.Hold<PeerMessage.Copies>(from: writer, to: world[3]);
        world.Add(writer, "early");
        world.Crash(writer);
        world.Crash(world[2]);
        if (savesSnapshots) survivor.SaveSnapshots();
        world.Crash(survivor);
        world.Start(survivor);

        var isElsewhere = survivor.Protocols[0].OnOtherDisks().Dominates(survivor.ReplicaOf(0).Clock);

        Assert.Equal("{early}", world.Value(survivor));
        Assert.Equal(mutant != Mutant.None, isElsewhere);
    }

    [Fact]
    public void A_shed_change_is_no_longer_in_doubt_once_a_peer_has_reported_it()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, logDeltaBytesMax: 1, sendsEarly: true);
        world.Crash(world[2]);
        world.Add(world[0], "p");
        Assert.False(world[1].ReplicaOf(0).Log.Unconfirmed.IsEmpty);

        world.Sync(world[1], world[0]);
        world[1].Run(0, protocol => protocol.TrimLog());

        Assert.True(world[1].ReplicaOf(0).Log.Unconfirmed.IsEmpty);
    }

    [Fact]
    public void A_write_waits_for_the_own_disk_if_the_peers_alone_could_not_acknowledge_it()
    {
        var world = new Scenario(Mutant.None, nodes: 4, n: 3, sendsEarly: true);
        world.Crash(world[2]);
        world.Settle();
        world[0].DiskFault = DiskFault.RefusesWrites;

        var write = world.IncrementBy(world[0]);
        world.Pass(2);

        Assert.IsType<WriteReply.Written>(write.Reply);
        Assert.Equal("1", world.Value(world[1], world.Counter));
    }
}
