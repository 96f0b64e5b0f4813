using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>How a read joins the answers of replicas.</summary>
public sealed class ReadsTests
{
    [Fact]
    public void A_read_respects_a_delete_that_only_a_digest_with_compacted_ids_reports()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        var (reader, writer, behind) = (world[0], world[1], world[2]);
        world.Add(writer, "p");
        world.Crash(writer);
        world.Start(writer);
        world.IdCompaction(writer);
        world.Unheard(() => world.Delete(writer));

        // The empty reader has the same digest as the writer, so it does not ask for the writer's state.
        world.LoseDisk(reader);
        world.Start(reader);
        Assert.Equal("{p}", world.Value(behind));

        Assert.IsType<ReadReply.NotFound>(world.ReadBy(reader, world.Set, r: 3));
        world.End();
    }
}
