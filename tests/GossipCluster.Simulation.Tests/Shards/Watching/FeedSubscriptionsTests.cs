namespace GossipCluster.Simulation.Tests.Shards.Watching;

public sealed class FeedSubscriptionsTests
{
    [Fact]
    public void Replicas_send_no_changes_after_the_last_watcher_and_later_stop_recording_them()
    {
        var world = new Scenario(partitions: 4);
        world.WatchAt(world[0]);
        Assert.Equal(4, world.Nodes.Sum(node => node.Shard.Parts.FeedSources.StreamCount));

        world.StopWatching(world[0]);
        world.Pass(1);
        Assert.Equal(0, world.Nodes.Sum(node => node.Shard.Parts.FeedSources.StreamCount));
        Assert.Contains(world.Nodes, node => node.ReplicaOf(0).Feed.IsWatched);
        world.Pass(660);

        Assert.All(world.Nodes, node => Assert.False(node.ReplicaOf(0).Feed.IsWatched));
    }
}
