using GossipCluster.Core.Cluster.Detection;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Simulation.Tests.Scale;

/// <summary>Slow nodes take longer, but they do not make more work for each other.</summary>
public sealed class OverloadTests
{
    private const int Partitions = 256;

    [Theory]
    [InlineData(0)]
    [InlineData(500)]
    public void Four_joins_take_a_bounded_number_of_questions_for_each_partition(int microseconds)
    {
        LongTests.Require(inEveryFifth: true);
        var cluster = Create(TimeSpan.FromMicroseconds(microseconds));

        var traffic = cluster.Count(() =>
        {
            BeginJoins(cluster, count: 4);
            cluster.WaitUntilSettled();
        });

        Assert.InRange(traffic.Of<VotersRequest>(), Partitions, 80 * Partitions);
    }

    [Fact]
    public void Keys_decide_while_slow_nodes_change_their_voters()
    {
        LongTests.Require(inEveryFifth: true);
        var cluster = Create(TimeSpan.FromMicroseconds(500));
        BeginJoins(cluster, count: 4);

        var keys = Enumerable.Range(0, 20).Select(LargeClients.KeyOf);
        var replies = keys.Select(key => cluster.Increment(cluster.Nodes[0], key, Deciding.Always));

        Assert.All(replies, reply => Assert.IsType<WriteReply.Written>(reply));
    }

    [Slow]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nodes_that_all_become_slow_do_not_take_each_other_for_dead(bool knowsOwnHealth)
    {
        var rules = new DetectorRules { KnowsOwnHealth = knowsOwnHealth };
        var cluster = new LargeCluster(new LargePlan(Nodes: 30, Partitions: 8) { Detector = rules });

        foreach (var seconds in (double[])[.6, .9, 1.5, 2, 2])
        {
            cluster.FrameDelay = TimeSpan.FromSeconds(seconds);
            cluster.Wait(8);
        }

        Assert.True(knowsOwnHealth == (cluster.FalseAlarms == 0), $"{cluster.FalseAlarms} false alarms");
        cluster.FrameDelay = LargeCluster.Delay;
        cluster.WaitUntilKnown();
    }

    private static LargeCluster Create(TimeSpan messageCost) =>
        new(new LargePlan(Nodes: 3, Partitions) { MessageCost = messageCost, CalmSeconds = 5 });

    private static void BeginJoins(LargeCluster cluster, int count)
    {
        for (var joined = 0; joined < count; joined++)
        {
            cluster.BeginJoin();
            cluster.Wait(.5);
        }
    }
}
