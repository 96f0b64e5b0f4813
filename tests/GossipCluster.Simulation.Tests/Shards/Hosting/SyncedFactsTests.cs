namespace GossipCluster.Simulation.Tests.Shards.Hosting;

/// <summary>What a restarted node remembers about its syncs.</summary>
public sealed class SyncedFactsTests
{
    [Slow]
    [Fact]
    public void An_empty_replica_stays_synced_if_its_shard_starts_before_the_ring_is_known()
    {
        var world = new Scenario(3, partitions: 4);
        world.Pass(5);
        var first = world.Nodes[0];
        foreach (var node in world.Nodes) node.Crash("loses power");

        first.Start(knowsRing: false);
        world.Pass(1);
        first.See(first.View);

        Assert.Equal(0, first.Shard.Parts.Handoff.Count().Unsynced);
    }
}
