using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Shards.AntiEntropy;

public sealed class RegionPacingTests
{
    [Fact]
    public void Decisions_that_wait_for_a_distant_home_do_not_slow_repairs_down()
    {
        var story = new Story(change: Story.TwoRegions);
        var distant = story.Member(3);
        story.World.Advance(TimeSpan.FromSeconds(10));
        for (var i = 0; i < 5; i++)
        {
            Assert.True(story.Run(distant, "SET plain", Deciding.Never).IsAnswered);
            story.World.Advance(TimeSpan.FromSeconds(1));
        }

        for (var i = 0; i < 10; i++)
        {
            distant.Run(0, protocol => protocol.Sync.Start(story.Member(4).Name));
            Assert.True(story.Run(distant, "SET decided").IsAnswered);
        }

        Assert.Equal(0, distant.Shard.Count().Slowdowns);
    }
}
