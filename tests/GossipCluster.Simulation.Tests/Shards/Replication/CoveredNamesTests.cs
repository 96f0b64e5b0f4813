using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests.Shards.Replication;

/// <summary>A cover names items by their present names, so it travels with the compactions that explain them.</summary>
public sealed class CoveredNamesTests
{
    [Fact]
    public void An_item_with_a_new_name_expires_on_a_node_that_knows_only_the_old_name()
    {
        var world = new Scenario(Mutant.None, nodes: 2, n: 2, expires: true, usesCovers: true);
        var (a, b) = (world[0], world[1]);
        world.WriteFor(a, TimeToLive.Never, Operation.AddToSet("p"));
        world.Crash(a);
        world.Start(a);
        world.IdCompaction(a);

        world.WriteFor(a, TimeSpan.FromSeconds(2));
        Assert.Equal("{p}", world.Value(b, world.OtherSet));
        world.Pass(5);

        Assert.Equal("nothing", world.Value(b, world.OtherSet));
        world.End();
    }
}
