using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Shards.AntiEntropy;

/// <summary>The handoff of a node whose disk takes no writes.</summary>
[Slow]
public sealed class FullDiskHandoffTests
{
    private const int KeyCount = 200;

    private readonly Scenario _world = new(nodes: 4, partitions: 64);

    public FullDiskHandoffTests()
    {
        _world.Fill(KeyCount);
        Leaver.DiskFault = DiskFault.Hangs;
    }

    private SimNode Leaver => _world.Nodes[0];

    [Fact]
    public void The_handoff_ends_when_the_primaries_have_the_data_although_no_replica_can_be_emptied()
    {
        Leaver.Do(shard => shard.SeeDisk(false, "It is full."));

        _world.Change(ring => ring.Without(Leaver.Name));
        _world.Pass(10);

        var progress = Leaver.Shard.Parts.Handoff.Count();
        Assert.Equal((0, 0L, 0), (progress.Replicas, progress.Keys, progress.Moving));
        Assert.Contains(Leaver.Shard.Parts.Replicas.All, hosted => hosted.Replica.KeyCount > 0);
        _world.AssertFilled(KeyCount);
    }

    [Fact]
    public void A_node_that_restarts_on_a_full_disk_sends_the_writes_that_only_it_has()
    {
        var world = new Scenario();
        var full = world[0];
        var unsent = world.Hold<PeerMessage>(from: full);
        world.WriteBy(full, Scenario.KeyOf(0), new Operation.Increment(1), w: 1);
        world.Crash(full);
        unsent.Close();

        full.DiskFault = DiskFault.RefusesWrites;
        world.Start(full);
        world.Pass(30);

        world.AssertFilled(1);
    }

    [Fact]
    public void A_sync_ends_with_a_full_node_that_cannot_learn_the_new_names_of_its_changes()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 2);
        var (healthy, full) = (world[0], world[1]);
        world.Increment(healthy);
        world.Sync(full, healthy);
        world.Sync(healthy, full);
        world.Crash(healthy);
        world.Start(healthy);
        world.IdCompaction(healthy);
        full.DiskFault = DiskFault.RefusesWrites;
        world.Sync(healthy, full);

        var later = world.Hold<PeerMessage>(from: healthy);
        world.Settle();

        Assert.Equal(0, later.Count);
    }

    [Fact]
    public void The_handoff_does_not_end_while_a_primary_lacks_the_data()
    {
        Leaver.Do(shard => shard.SeeDisk(false, "It is full."));
        _world.Crash(_world.Nodes[1]);

        _world.Change(ring => ring.Without(Leaver.Name));
        _world.Pass(60);

        Assert.NotEqual(0, Leaver.Shard.Parts.Handoff.Count().Replicas);
    }
}
