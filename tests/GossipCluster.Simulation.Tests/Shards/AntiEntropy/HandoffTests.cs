using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.AntiEntropy;

/// <summary>How fast data moves after a change of the ring. Random runs check that none is lost.</summary>
[Slow]
public sealed class HandoffTests
{
    private const int KeyCount = 200;

    // Repairs that only a periodic check would start do not happen.
    private static readonly ShardOptions WithoutChecks = new() { Repair = new RepairOptions { SyncInterval = TimeSpan.FromHours(1) } };

    [Fact]
    public void Handoff_starts_when_the_ring_changes_and_continues_with_each_acknowledgement()
    {
        var world = Filled(nodes: 4);
        var leaver = world.Nodes[0];

        world.Change(ring => ring.Without(leaver.Name), [.. world.Nodes.Reverse()]);
        world.Pass(.05);
        Assert.InRange(leaver.Shard.Parts.Handoff.Count().Replicas, 0, 4);

        // A node that was receiving the data from another node gets a second offer.
        world.Pass(.3);
        AssertMoved(world, leaver);
    }

    [Fact]
    public void A_node_that_receives_a_ring_first_soon_offers_its_data_again()
    {
        var world = Filled(nodes: 4);
        var leaver = world.Nodes[0];

        world.Change(ring => ring.Without(leaver.Name), leaver);
        world.Settle();
        Assert.NotEqual(0, leaver.Shard.Parts.Handoff.Count().Replicas);
        world.ShowRing();
        world.Pass(.6);

        AssertMoved(world, leaver);
    }

    [Fact]
    public void Handoff_that_was_paused_before_a_ring_change_continues_when_it_is_resumed()
    {
        var world = Filled(nodes: 4);
        var leaver = world.Nodes[0];
        leaver.Do(shard => shard.PauseHandoff(true));

        world.Change(ring => ring.Without(leaver.Name));
        world.Pass(5);
        Assert.NotEqual(0, leaver.Shard.Parts.Handoff.Count().Replicas);
        leaver.Do(shard => shard.PauseHandoff(false));
        world.Pass(.6);

        AssertMoved(world, leaver);
    }

    [Fact]
    public void After_its_handoff_a_replica_no_longer_counts_as_a_former_primary()
    {
        var world = Filled(nodes: 4);
        var leaver = world.Nodes[0];
        Assert.Equal(
            leaver.Shard.Parts.Replicas.All.Count(replica => replica.Protocol.IsPrimary), SyncedFacts.Read(leaver.Disk.Facts).Count);
        Assert.All(SyncedFacts.Read(leaver.Disk.Facts).Values, synced => Assert.Equal(new SyncedRing(world.Ring.Version, IsUpToDate: true, IsRingConfirmed: true), synced));

        world.Change(ring => ring.Without(leaver.Name));
        world.Pass(5);

        Assert.All(leaver.Shard.Parts.Replicas.All, replica => Assert.False(replica.WasPrimary));
        Assert.Empty(SyncedFacts.Read(leaver.Disk.Facts));
    }

    [Fact]
    public void A_new_node_requests_its_data_at_once_and_the_former_primaries_delete_theirs()
    {
        var world = new Scenario(nodes: 5, partitions: 64, WithoutChecks);
        var newcomer = world.Nodes[4];
        world.Change(ring => ring.Without(newcomer.Name));
        world.Pass(2);
        world.Fill(KeyCount);

        world.Change(ring => ring.With(new RingMember(newcomer.Name)));
        world.Pass(.6);

        AssertMoved(world, [.. world.Nodes]);
    }

    [Fact]
    public void Data_for_an_unreachable_primary_does_not_keep_the_handoff_running()
    {
        var world = Filled(nodes: 5);
        var (leaver, away) = (world.Nodes[0], world.Nodes[4]);
        world.CutOff(away);

        world.Change(ring => ring.Without(leaver.Name));
        world.Pass(.6);
        Assert.False(leaver.Shard.Parts.Handoff.IsBusy);
        Assert.NotEqual(0, leaver.Shard.Parts.Handoff.Count().Replicas);
        world.Heal();
        world.Pass(5);

        AssertMoved(world, leaver);
    }

    [Fact]
    public void Requests_succeed_without_delay_while_some_nodes_do_not_have_the_new_ring()
    {
        var world = Filled(nodes: 4);
        world.Change(ring => ring.WithWeight(world.Nodes[3].Name, 10), world.Nodes[0], world.Nodes[1]);

        for (var fresh = KeyCount; fresh < KeyCount + 80; fresh++)
        {
            var before = world.Now;
            Assert.IsType<WriteReply.Written>(world.WriteBy(world.Nodes[fresh % 4], Scenario.KeyOf(fresh), new Operation.Increment(1)));
            Assert.Equal("1", Simulation.Render(Assert.IsType<ReadReply.Found>(world.ReadBy(world.Nodes[fresh / 4 % 4], Scenario.KeyOf(fresh))).Value));

            // Time for the disks, but not for another attempt.
            Assert.InRange(world.Now - before, TimeSpan.Zero, TimeSpan.FromMilliseconds(10));
        }
    }

    [Fact]
    public void The_members_process_the_requests_of_a_node_that_has_left()
    {
        var world = Filled(nodes: 4);
        var leaver = world.Nodes[0];
        world.Change(ring => ring.Without(leaver.Name));

        for (var i = 0; i < 20; i++)
        {
            Assert.IsType<WriteReply.Written>(world.WriteBy(leaver, Scenario.KeyOf(i), new Operation.Increment(1)));
            Assert.Equal($"{i + 2}", Simulation.Render(Assert.IsType<ReadReply.Found>(world.ReadBy(leaver, Scenario.KeyOf(i))).Value));
        }
    }

    [Fact]
    public void A_node_that_has_left_refuses_copies_from_nodes_with_the_old_ring()
    {
        var world = Filled(nodes: 4);
        var (leaver, late) = (world.Nodes[0], world.Nodes[1]);
        world.Change(ring => ring.Without(leaver.Name), leaver, world.Nodes[2], world.Nodes[3]);
        world.Pass(2);
        var before = leaver.Shard.Parts.Handoff.Count();

        for (var i = 0; i < KeyCount; i++) Assert.False(Assert.IsType<WriteReply.Written>(world.WriteBy(late, Scenario.KeyOf(i), new Operation.Increment(1))).IsShort);

        Assert.Equal(before, leaver.Shard.Parts.Handoff.Count());
        world.ShowRing(late);
        world.Pass(3);
        Assert.Equal(0, leaver.Shard.Parts.Handoff.Count().Replicas);
        for (var i = 0; i < KeyCount; i++) Assert.Equal($"{i + 2}", Simulation.Render(Assert.IsType<ReadReply.Found>(world.ReadBy(late, Scenario.KeyOf(i))).Value));
    }

    [Fact]
    public void What_was_removed_is_noted_until_a_removed_node_has_answered_or_counts_as_gone()
    {
        var world = new Scenario(nodes: 4);
        var (node, gone) = (world[0], world[3]);
        world.AddOnce(node, "p");
        world.Remove(node, "p", world.Read(node));
        world.Crash(gone);
        world.Change(ring => ring.Without(gone.Name));

        world.Pass(9 * 60);
        Assert.True(node.ReplicaOf(0).Cleanup.HasNotes);
        world.Pass(3 * 60);
        Assert.False(node.ReplicaOf(0).Cleanup.HasNotes);
    }

    private static Scenario Filled(int nodes)
    {
        var world = new Scenario(nodes, partitions: 64, WithoutChecks);
        world.Fill(KeyCount);
        return world;
    }

    /// <summary>Checks that the primaries have all data, and that these nodes have nothing left to hand off.</summary>
    private static void AssertMoved(Scenario world, params SimNode[] from)
    {
        Assert.All(from, node => Assert.Equal((0, 0L), (node.Shard.Parts.Handoff.Count().Replicas, node.Shard.Parts.Handoff.Count().Keys)));
        world.AssertFilled(KeyCount);
    }
}
