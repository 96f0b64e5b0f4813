using GossipCluster.Core.Shards.Coordination;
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
        world.PauseVoters();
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

    [Fact]
    public void The_reads_of_all_partitions_ask_the_same_peer_and_each_node_asks_another()
    {
        var world = new Scenario(partitions: 8);
        world.Fill(30);
        var questions = world.Nodes.Select(node => world.Hold<CoordinationMessage.ReadDigest>(to: node)).ToList();

        foreach (var node in world.Nodes)
        {
            var before = questions.ConvertAll(held => held.Count);
            for (var i = 0; i < 30; i++) world.BeginRead(node, Scenario.KeyOf(i));
            world.Pass(0.001);
            Assert.Equal([0, 0, 30], questions.Zip(before, (held, count) => held.Count - count).Order());
        }

        Assert.All(questions, held => Assert.Equal(30, held.Count));
    }
}
