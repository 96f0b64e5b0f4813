using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Simulation.Tests;

/// <summary>Rule 6 (replica ids): restarts leave nothing behind in clocks, counters and tokens, however many there are.</summary>
public sealed class GrowthTests
{
    private const int RestartsEach = 1000;

    [Fact]
    public void A_thousand_restarts_of_each_node_leave_clocks_counters_and_tokens_small()
    {
        LongTests.Require();
        var plan = new SimPlan(1) { Nodes = 3, FirstMembers = 3, Partitions = 1, N = 3, W = 2, EventsMax = int.MaxValue, Loss = 0, Duplication = 0, DelayMax = 5 };
        plan = plan with { RetryWindow = TimeSpan.FromMilliseconds(100) };
        var world = new Simulation(plan);
        var key = Key.Of("Counter", "b", "visits");
        var tokens = new ContextToken(new TokenKeys("a secret of sixteen bytes"u8.ToArray()));
        world.StartAll();

        Int128 written = 0;
        for (var restart = 0; restart < RestartsEach * 3; restart++)
        {
            var node = world.NodeAt(restart % 3);
            written += world.Increment(node, key);
            world.Round();
            written += IncrementWhenAgreed(world, node, key);
            node.SaveSnapshots();
            if (restart % 2 == 0) node.Crash("is killed");
            else node.StopCleanly();
            node.Start();
            world.Advance(TimeSpan.FromMilliseconds(2500));
            world.CompactEverywhere();
        }

        for (var i = 0; i < 3; i++) world.Round();
        foreach (var node in world.All)
        {
            var replica = node.Protocols[0].Replica;
            Assert.Equal(written, ((DataValue.Counter)replica.Read(key)!).Sum);
            Assert.InRange(replica.Clock.ReplicaCount, 1, 6);
            Assert.InRange(replica.Clock.RangeCount, 1, 9);
            Assert.InRange(replica.Durable.TreeOf(key).Count(), 1, 3 * (Fold.SharesMin + 2));
            Assert.InRange(tokens.Encode(new TokenPlace(key.Hash, 3), replica.Clock).Length, 1, 250);
            world.Oracles[0].CheckState(replica, node.Name.Text);
        }
    }

    /// <summary>An increment merges the shares of retired ids, once two rounds have shown that all members have them.</summary>
    private static long IncrementWhenAgreed(Simulation world, SimNode node, Key key)
    {
        for (var round = 0; round < 2; round++)
        {
            node.Run(0, protocol => protocol.Settling.StartRound());
            world.Advance(TimeSpan.FromMilliseconds(200));
        }

        var amount = world.Increment(node, key);
        world.Round();
        return amount;
    }
}
