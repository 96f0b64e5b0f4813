namespace GossipCluster.Simulation.Tests.Shards.Operations;

public sealed class DivergenceTests
{
    [Fact]
    public void Notes_that_wait_for_a_member_are_reported_until_it_is_back()
    {
        var world = new Scenario(nodes: 3);
        var (node, away) = (world[0], world[2]);
        world.Crash(away);

        var first = RemoveAndMeasure("p");
        var second = RemoveAndMeasure("q");
        world.Start(away);
        world.Pass(10 * 60);

        Assert.InRange(first, 1, second - 1);
        Assert.Equal(0, Measure());

        long RemoveAndMeasure(string element)
        {
            world.AddOnce(node, element);
            world.Remove(node, element, world.Read(node));
            world.Pass(2 * 60);
            return Measure();
        }

        long Measure() => node.Shard.Parts.Divergence.Measure().Replicas.Sum(replica => replica.UnsettledBytes);
    }
}
