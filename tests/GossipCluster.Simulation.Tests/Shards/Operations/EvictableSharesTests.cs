using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Shards.Operations;

public sealed class EvictableSharesTests
{
    [Fact]
    public void Only_keys_of_an_evicting_type_that_expire_count_as_evictable()
    {
        var world = new Scenario(partitions: 1);
        Write("caches", "expires", TimeSpan.FromHours(1));
        Write("caches", "stays", TimeToLive.Never);
        Write("sessions", "expires", TimeSpan.FromHours(1));
        Write("sessions", "stays", TimeToLive.Never);
        world.Settle();

        var replica = Assert.Single(world[0].Shard.Parts.Divergence.Measure().Replicas, replica => replica.Keys > 0);

        Assert.InRange((double)replica.EvictableBytes / replica.KeyBytes, 0.24, 0.26);

        void Write(string type, string key, TimeSpan life) =>
            Assert.True(world.WriteExpiring(world[0], Key.Of(type, "b", key), new Operation.Assign(new byte[10_000]), life).IsAcknowledged);
    }
}
