namespace GossipCluster.Simulation.Tests.Shards.Regions;

public sealed class RegionSyncTests
{
    [Fact]
    public void Seconds_after_a_write_every_primary_knows_that_the_other_region_has_it()
    {
        var world = new RegionScenario();

        // The pauses vary, so that the writes fall between the checks of different nodes.
        for (var round = 0; round < 12; round++)
        {
            world.Add(world[round % 2, round % 3], $"e{round}");
            world.Pass(5.13);

            var replicas = world.World.Nodes.SelectMany(node => node.Shard.Parts.Divergence.Measure().Replicas);
            Assert.Equal(0, replicas.Where(one => one.IsPrimary).SelectMany(one => one.Peers).Sum(peer => peer.DotsLacking));
        }
    }
}
