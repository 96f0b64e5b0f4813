using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Simulation.Tests.Shards.Regions;

public sealed class RegionListingTests
{
    [Fact]
    public void A_listing_asks_another_region_only_if_its_own_has_no_primary()
    {
        var world = new RegionScenario();
        world.Add(world[0, 0], "p");
        world.Pass(1);
        var crossings = world.WatchCrossings();

        Assert.All(world.World.Nodes, node => AssertListsTheSet(world, node));
        Assert.DoesNotContain(crossings, message => message.Content is CoordinationMessage.ListNames);

        world.Kill(world.PrimariesOf(1));
        AssertListsTheSet(world, world[1, 3]);
    }

    [Fact]
    public void A_region_that_is_being_filled_lists_the_keys_of_the_other()
    {
        var world = new RegionScenario(hasSecondRegion: false);
        world.Add(world[0, 0], "p");
        world.World.Net.Hold(message => message.Content is PeerMessage.SyncRequest);

        world.Change(world.Whole);

        Assert.All(world.World.Nodes, node => AssertListsTheSet(world, node));
    }

    private static void AssertListsTheSet(RegionScenario world, SimNode node)
    {
        var listing = node.Ask((shard, request) => shard.Parts.Listing.Begin(request, 3, world.Set.Type, world.Set.Bucket, null));
        world.World.AdvanceUntil(() => listing.IsAnswered);
        Assert.Equal([world.Set.Name], Assert.Single(listing.Parts));
    }
}
