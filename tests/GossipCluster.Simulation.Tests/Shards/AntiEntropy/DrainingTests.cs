using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Shards.AntiEntropy;

/// <summary>How long a node waits for others before it stops. Random runs check that it hands off its data.</summary>
public sealed class DrainingTests
{
    private static readonly Key Set = Key.Of("sets", "b", "k");
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_draining_node_does_not_wait_for_unreachable_nodes()
    {
        var world = new Scenario();
        world.CutOff(world[2]);
        world.WriteBy(world[0], Set, Operation.AddToSet("milk"));

        world[0].Do(shard => shard.Parts.Draining.Begin(Patience));

        Assert.False(world[0].Shard.Parts.Draining.IsBusy);
        Assert.Equal((0, 1), world[0].Shard.Parts.Draining.CountLacking());
    }

    [Fact]
    public void A_draining_node_waits_for_a_silent_node_only_until_the_timeout()
    {
        var world = new Scenario();
        world.Silence(world[2]);
        world.WriteBy(world[0], Set, Operation.AddToSet("milk"));

        world[0].Do(shard => shard.Parts.Draining.Begin(Patience));
        world.Pass(9);
        Assert.True(world[0].Shard.Parts.Draining.IsBusy);
        world.Pass(2);

        Assert.False(world[0].Shard.Parts.Draining.IsBusy);
        Assert.Equal((1, 0), world[0].Shard.Parts.Draining.CountLacking());
    }
}
