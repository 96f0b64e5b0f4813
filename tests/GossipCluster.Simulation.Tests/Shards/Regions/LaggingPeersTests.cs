using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Regions;

public sealed class LaggingPeersTests
{
    [Theory]
    [InlineData(1000, 100_000)] // The gateway gets the state of the key.
    [InlineData(100_000, 20)] // It gets the whole partition.
    public void Writes_succeed_while_only_the_gateway_has_what_a_long_cut_held_back(int logBytes, int logEntries)
    {
        var world = new RegionScenario(replica: new ReplicaOptions { LogDeltaBytesMax = logBytes, LogEntriesMax = logEntries });
        world.World.CutRegion(0);
        world.Pass(1);
        for (var i = 0; i < 50; i++) world.Add(world[1, 0], $"remote{i}");
        world.Pass(5);

        world.World.Net.HealAll();

        for (var i = 0; i < 100; i++)
        {
            Assert.False(Assert.IsType<WriteReply.Written>(world.Add(world[0, 0], $"own{i}")).IsShort);
            world.Pass(.05);
        }

        Assert.All(world.PrimariesOf(0), node => Assert.Contains("remote49", world.ValueAt(node), StringComparison.Ordinal));
    }
}
