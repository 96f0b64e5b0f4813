using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Limits;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests;

/// <summary>Limits sell free stock with a majority, while a census cannot end (see <c>Escrow</c>).</summary>
public sealed class LimitMajorityTests
{
    public const DecidingMutant MutantOfVoters = DecidingMutant.TieMovesWithRing;

    private const long Stock = 600;

    [Fact]
    public void A_restarted_node_sells_all_but_its_former_rights_and_these_return_with_the_absent_member()
    {
        var s = WithRightsOfA();
        s.C.Crash("is killed");
        s.Restart(s.A);

        Assert.Equal(OperationProblem.LimitReached, Take(s, s.A, 500).Problem);
        Assert.True(Take(s, s.A, 499).IsAcknowledged);
        Assert.Equal(OperationProblem.LimitReached, Take(s, s.B, 1).Problem);

        s.C.Start();
        s.Wait(3);
        Assert.True(Take(s, s.B, 100).IsAcknowledged);
        Assert.Equal(OperationProblem.SoldOut, Take(s, s.A, 1).Problem);
    }

    [Fact]
    public void A_primary_gives_back_its_rights_from_an_earlier_ring()
    {
        var s = WithRightsOfA();
        s.C.Crash("is killed");

        s.Prefer([s.A, s.C, s.Member(3)], s.World.Nodes);
        s.Wait(1);

        Assert.True(Take(s, s.Member(3), Stock - 1).IsAcknowledged);
    }

    [Fact]
    public void Rights_that_a_census_has_ended_do_not_count_as_sold_again()
    {
        var s = WithRightsOfA();
        s.Prefer([s.B, s.C, s.Member(3)], s.World.Nodes);
        s.Wait(3);
        Assert.True(Take(s, s.B, 1).IsAcknowledged);
        s.Wait(1);

        s.C.Crash("is killed");
        s.Prefer([s.B, s.C, s.Member(4)], s.World.Nodes);
        s.Wait(1);

        Assert.True(Take(s, s.B, Stock - 2).IsAcknowledged);
    }

    [Fact]
    public void Accounts_from_restarts_become_one_when_the_absent_member_is_back()
    {
        var s = WithRightsOfA();
        s.C.Crash("is killed");
        for (var restart = 0; restart < 10; restart++)
        {
            s.Restart(s.A);
            Assert.True(Take(s, s.A, 1).IsAcknowledged);
        }

        s.C.Start();
        s.Wait(3);
        Assert.True(Take(s, s.A, 200).IsAcknowledged);

        var ledger = s.A.ReplicaOf(0).LedgerOf(Key.Of("limits", "b", "k"), tenure: null, withReceipts: true);
        Assert.Equal(211, Assert.Single(ledger.Accounts).Taken);
    }

    [Fact]
    public void Sales_count_once_if_a_removed_node_adds_up_its_accounts_while_another_ends_their_rights()
    {
        var s = WithRightsOfA();
        s.C.Crash("is killed");
        s.Restart(s.A);
        Assert.True(Take(s, s.A, 1).IsAcknowledged);
        s.C.Start();
        s.Wait(3);

        var lost = s.World.Net.Hold(message => message.From == s.A.Name);
        Assert.False(Take(s, s.A, 400).IsAcknowledged);
        s.CutOff(s.A);
        lost.Close();
        s.World.AddRing(s.World.Rings[0].Without(s.A.Name));
        foreach (var node in s.World.Nodes.Where(node => node != s.A)) node.See(1);
        s.Wait(3);
        Assert.True(Take(s, s.B, 1).IsAcknowledged);

        s.CutOff(null);
        s.A.See(1);
        s.Wait(5);
        Assert.Equal(Stock - 3, Assert.IsType<DataValue.Limit>(s.B.ReplicaOf(0).Read(Key.Of("limits", "b", "k"))).Remaining);
    }

    [Theory]
    [InlineData(Mutant.None, false)]
    [InlineData(Mutant.OldAccountUsed, true)]
    public void A_node_that_has_forgotten_its_sales_does_not_use_its_rights_again(Mutant mutant, bool sellsTwice)
    {
        var s = WithRightsOfA(mutant);
        s.A.Backup = s.A.Disk.Copy();
        Assert.True(Take(s, s.A, 100).IsAcknowledged);
        s.Wait(.1);
        Assert.True(Take(s, s.B, Stock - 101).IsAcknowledged);

        s.C.Crash("is killed");
        s.World.Net.Hold(message => message.To == s.A.Name && message.Content is PeerMessage and not PeerMessage.Replicated
            and not PeerMessage.ReplicatedAll);
        s.World.Restore(s.A);
        s.Restart(s.A);

        Assert.Equal(sellsTwice, Take(s, s.A, 10).IsAcknowledged);
    }

    [Fact]
    public void Of_two_equal_regions_that_are_cut_apart_the_home_sells_a_new_limit()
    {
        var s = InTwoRegionsCutApart(DecidingMutant.None);

        Assert.Equal(OperationProblem.LimitReached, Take(s, s.Member(4), 1).Problem);
        Assert.True(Take(s, s.A, Stock).IsAcknowledged);
        Assert.Equal(OperationProblem.LimitReached, Take(s, s.B, 1).Problem);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void The_home_goes_on_selling_if_a_node_of_either_region_is_removed_during_the_cut(int place)
    {
        var s = InTwoRegionsCutApart(DecidingMutant.None);

        s.World.AddRing(s.World.Rings[0].Without(s.Member(place).Name));
        foreach (var node in s.World.Nodes.Where(node => s.World.RegionOf(node.Name) == 0)) node.See(1);
        s.Wait(.5);

        Assert.True(Take(s, s.A, Stock).IsAcknowledged);
        Assert.Equal(OperationProblem.LimitReached, Take(s, s.Member(5), 1).Problem);
    }

    [Theory]
    [InlineData(DecidingMutant.None, false)]
    [InlineData(MutantOfVoters, true)]
    public void A_home_that_moves_on_one_side_of_a_cut_does_not_sell_the_same_stock(DecidingMutant mutant, bool sellsTwice)
    {
        var s = InTwoRegionsCutApart(mutant);
        Assert.True(Take(s, s.A, Stock).IsAcknowledged);

        // Every second ring moves the default home.
        s.World.AddRing(s.World.Rings[0].WithWeight(s.A.Name, 101));
        s.World.AddRing(s.World.Rings[1].WithWeight(s.A.Name, 102));
        foreach (var node in s.World.Nodes.Where(node => s.World.RegionOf(node.Name) == 1)) node.See(2);
        s.Wait(3);

        Assert.Equal(sellsTwice, Take(s, s.Member(4), Stock).IsAcknowledged);
    }

    private static Story InTwoRegionsCutApart(DecidingMutant mutant)
    {
        var s = new Story(mutant, plan => Story.TwoRegions(plan) with { HasLimits = true });
        s.World.CutRegion(1);
        s.Wait(.1);
        return s;
    }

    /// <summary>A has sold one, and has the rights to 100 more.</summary>
    private static Story WithRightsOfA(Mutant mutant = Mutant.None)
    {
        var s = new Story(change: plan => Story.SixMembers(plan) with { HasLimits = true, Mutant = mutant });
        Assert.True(Take(s, s.A, 1).IsAcknowledged);
        s.Wait(1);
        return s;
    }

    private static ClientOp Take(Story s, SimNode node, long amount)
    {
        var change = new Operation.ChangeLimit(-amount, Stock);
        var sale = s.World.Write(node, Key.Of("limits", "b", "k"), DataType.Limit, change, timeout: TimeSpan.FromSeconds(5));
        s.World.AdvanceUntil(() => sale.Reply is not null);
        return sale;
    }
}
