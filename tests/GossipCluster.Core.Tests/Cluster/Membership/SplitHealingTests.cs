using CsCheck;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Core.Tests.Cluster.Membership;

public sealed class SplitHealingTests
{
    private static readonly TimeSpan After = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5);
    private static readonly NodeName[] Names = [.. Enumerable.Range(1, 5).Select(number => NodeName.Of($"n{number}"))];

    [Fact]
    public void The_smaller_side_moves_one_node_at_a_time_greatest_name_first()
    {
        // n1 n2 n3 stay; n4 n5 move.
        var sides = new[] { I(3, 1), I(3, 1), I(3, 1), I(2, 4), I(2, 4) };

        Assert.Equal(SplitState.Stays, Settled(1, sides).Standing);
        var waits = Settled(4, sides);
        Assert.Equal((SplitState.WaitsForTurn, Names[4]), (waits.Standing, Assert.Single(waits.Nodes)));
        var moves = Settled(5, sides);
        Assert.Equal(SplitState.Moves, moves.Standing);
        Assert.Equal([Names[0], Names[1], Names[2]], moves.Nodes);

        // That node has moved. Now the next one moves.
        Assert.Equal(SplitState.Moves, Settled(4, [I(4, 1), I(4, 1), I(4, 1), I(1, 4), I(4, 1)]).Standing);
    }

    [Fact]
    public void No_node_moves_while_a_ring_member_is_away_or_has_not_joined()
    {
        var away = Settled(5, [I(3, 1), I(3, 1), I(3, 1), default, I(2, 4)]);
        Assert.Equal((SplitState.WaitsForOthers, Names[3]), (away.Standing, Assert.Single(away.Nodes)));

        var cut = Settled(5, [I(3, 1), I(3, 1), I(3, 1), I(2, 4), I(2, 4)], unreachable: 2);
        Assert.Equal((SplitState.WaitsForOthers, Names[1]), (cut.Standing, Assert.Single(cut.Nodes)));
    }

    [Fact]
    public void A_network_cut_is_not_a_split()
    {
        var peers = new[] { new SplitPeer(Names[1], IsReachable: false, IsMember: false, I(2, 2)), new SplitPeer(Names[2], IsReachable: false, IsMember: true, I(2, 2)) };

        Assert.Equal(SplitState.One, Settled(new SplitHealing(Names[0], After, Interval, null), I(1, 1), peers).Standing);
    }

    [Fact]
    public void The_state_must_be_unchanged_for_some_time()
    {
        var mending = new SplitHealing(Names[1], After, Interval, null);
        var stranger = new SplitPeer(Names[0], IsReachable: true, IsMember: false, I(1, 1));

        Assert.Equal(SplitState.Unsettled, mending.Decide(I(1, 2), [stranger], TimeSpan.Zero).Standing);
        Assert.Equal(SplitState.One, mending.Decide(I(1, 2), [stranger with { IsReachable = false }], After / 2).Standing);
        Assert.Equal(SplitState.Unsettled, mending.Decide(I(1, 2), [stranger], After).Standing);
        Assert.Equal(SplitState.Unsettled, mending.Decide(I(1, 2), [stranger], After * 1.9).Standing);
        Assert.Equal(SplitState.Moves, mending.Decide(I(1, 2), [stranger], After * 2).Standing);
    }

    [Fact]
    public void A_node_that_has_moved_waits_before_it_moves_again()
    {
        var mending = new SplitHealing(Names[1], After, Interval, TimeSpan.Zero);
        var stranger = new SplitPeer(Names[0], IsReachable: true, IsMember: false, I(1, 1));

        mending.Decide(I(1, 2), [stranger], TimeSpan.FromSeconds(1));
        Assert.Equal(SplitState.WaitsForInterval, mending.Decide(I(1, 2), [stranger], TimeSpan.FromMinutes(4)).Standing);
        Assert.Equal(SplitState.Moves, mending.Decide(I(1, 2), [stranger], Interval).Standing);
    }

    [Fact(DisplayName = "However a ring is split, one node moves at a time until all are on one side")]
    public void Any_split_is_healed() =>
        Gen.Int[0, 3].Array[1, 8].Sample(split =>
        {
            for (var moves = 0; split.Distinct().Count() > 1; moves++)
            {
                Assert.True(moves < split.Length, "some node moved twice");
                var sides = split.Select(place => new ClusterSide(split.Count(other => other == place), NameOf(Array.IndexOf(split, place)))).ToArray();
                var movers = Enumerable.Range(0, split.Length).Where(node => Verdict(node).Standing == SplitState.Moves).ToList();
                var mover = Assert.Single(movers);
                split[mover] = split[Array.FindIndex(sides, clusterSide => NameOf(Array.IndexOf(sides, clusterSide)) == Verdict(mover).Nodes[0])];

                SplitVerdict Verdict(int node) => Settled(
                    new SplitHealing(NameOf(node), After, Interval, null),
                    sides[node],
                    [.. Enumerable.Range(0, split.Length).Where(other => other != node).Select(other => new SplitPeer(NameOf(other), true, split[other] == split[node], sides[other]))]);
            }
        });

    private static NodeName NameOf(int index) => NodeName.Of($"n{index}");

    private static ClusterSide I(int count, int least) => new(count, Names[least - 1]);

    private static SplitVerdict Settled(int number, ClusterSide[] sides, int unreachable = 0)
    {
        var own = sides[number - 1];
        return Settled(
            new SplitHealing(Names[number - 1], After, Interval, null),
            own,
            [.. Enumerable.Range(1, sides.Length).Where(other => other != number).Select(other =>
                new SplitPeer(Names[other - 1], other != unreachable, sides[other - 1].IsJoined && sides[other - 1].Least == own.Least, sides[other - 1]))]);
    }

    private static SplitVerdict Settled(SplitHealing mending, ClusterSide own, IReadOnlyCollection<SplitPeer> peers)
    {
        mending.Decide(own, peers, TimeSpan.FromHours(1));
        return mending.Decide(own, peers, TimeSpan.FromHours(1) + After);
    }
}
