using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Shards.Watching;

/// <summary>What a change feed costs the node that sends it.</summary>
public sealed class FeedSourcesTests
{
    [Fact]
    public void Encoding_a_large_key_for_a_watcher_does_not_count_as_a_request()
    {
        var world = new Scenario(nodes: 3);
        var elements = Enumerable.Range(0, 150).Select(number => $"{number}".PadRight(10_000));
        world.WriteBy(world[0], world.Set, Operation.AddToSet([.. elements]), w: 3);
        Assert.DoesNotContain(world.Nodes, node => node.Shard.HasSlices);

        world.WatchAt(world[0]);

        var source = Assert.Single(world.Nodes, node => node.Shard.HasSlices);
        Assert.Equal(0, source.Shard.Count().Requests);
    }
}
