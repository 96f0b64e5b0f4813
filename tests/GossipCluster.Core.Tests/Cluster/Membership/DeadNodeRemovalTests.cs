using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Membership;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Cluster.Placement;

namespace GossipCluster.Core.Tests.Cluster.Membership;

public sealed class DeadNodeRemovalTests
{
    private const int Enough = 3 * RemovalWorld.RemoveAfter;

    private readonly RemovalWorld _world = RemovalWorld.Of(nodes: 5);

    private RemovalWorld.Node First => _world.Nodes[0];

    private RemovalWorld.Node Last => _world.Nodes[4];

    [Fact]
    public void A_dead_member_is_announced_and_then_removed_once()
    {
        Last.Kill();

        _world.Pass(RemovalWorld.RemoveAfter);
        Assert.Equal(new RemovalPlan(Last.Name, TimeSpan.FromSeconds(1), null), Assert.Single(First.Removal!.Plans));
        Assert.Equal(["n5 is unreachable. The cluster removes n5 from the ring in 5 s, unless it returns."], First.Log);
        _world.Pass(3);

        Assert.Equal(1, _world.Removals);
        Assert.All(_world.Nodes.Take(4), node => Assert.StartsWith("The cluster removed n5", node.Log[^1], StringComparison.Ordinal));
        Assert.Empty(First.Removal.Plans);
    }

    [Fact]
    public void A_removal_that_does_not_fit_waits_and_says_why_until_keys_are_deleted()
    {
        _world.PartitionBytes = 600;
        Last.Kill();

        _world.Pass(Enough);
        Assert.Equal(0, _world.Removals);
        Assert.Matches(@"does not remove n5 by itself, because the data would fill n\d \(\d+ %\)", Assert.Single(First.Log));

        _world.PartitionBytes = 300;
        _world.Pass(4);
        Assert.Equal(1, _world.Removals);
    }

    [Fact]
    public void A_removal_waits_for_the_first_memory_report_of_each_running_member()
    {
        _world.Nodes[1].IsUnmeasured = true;
        Last.IsUnmeasured = true;
        Last.Kill();

        _world.Pass(Enough);
        Assert.EndsWith("because n2 has not reported its memory yet.", First.Log[^1], StringComparison.Ordinal);

        _world.Nodes[1].IsUnmeasured = false;
        _world.Pass(4);
        Assert.Equal(1, _world.Removals);
    }

    [Fact]
    public void A_large_ring_sends_reports_only_shortly_before_a_removal()
    {
        _world.IsLarge = true;
        Last.Kill();

        _world.Pass(RemovalWorld.RemoveAfter / 2);
        Assert.Equal(0, _world.ReportsSent);
        _world.Pass((RemovalWorld.RemoveAfter / 2) + 3);

        Assert.Equal(1, _world.Removals);
    }

    [Fact]
    public void A_member_of_a_large_ring_that_has_just_restarted_does_not_delay_a_removal()
    {
        _world.IsLarge = true;
        Last.Kill();
        _world.Pass(RemovalWorld.RemoveAfter - 1);

        _world.Nodes[3].Kill();
        _world.Start(_world.Nodes[3]);
        _world.Pass(5);

        Assert.Equal(1, _world.Removals);
    }

    [Fact]
    public void A_member_that_returns_in_time_stays_and_its_time_starts_again()
    {
        Last.Kill();
        _world.Pass(8);
        _world.Start(Last);
        _world.Pass(1);
        Assert.Equal("n5 is back, and stays in the ring.", First.Log[^1]);

        Last.Kill();
        _world.Pass(RemovalWorld.RemoveAfter);

        Assert.Equal(0, _world.Removals);
    }

    [Fact]
    public void Nothing_is_removed_while_one_member_has_the_setting_off()
    {
        _world.Start(_world.Nodes[1], removes: false);
        Last.Kill();

        _world.Pass(Enough);

        Assert.Equal(0, _world.Removals);
        Assert.Empty(_world.Nodes[1].Removal!.Plans);
        Assert.EndsWith("because n2 may still reach it, or has remove-dead-after off.", First.Log[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void Time_in_a_minority_does_not_count()
    {
        foreach (var node in _world.Nodes) _world.Split([node]);
        _world.Pass(Enough);
        Assert.All(First.Removal!.Plans, plan => Assert.Equal(RemovalGuard.Minority, plan.Hold?.Guard));

        _world.Cuts.Clear();
        _world.Split([Last]);
        _world.Pass(RemovalWorld.RemoveAfter - 1);

        Assert.Equal(0, _world.Removals);
    }

    [Fact]
    public void Time_in_which_the_process_was_suspended_does_not_count()
    {
        var removal = new DeadNodeRemoval(First.Name, TimeSpan.FromMinutes(10));
        var view = new RemovalView(First.Table, First.Ring, [3], _world.Nodes.Take(1..4).Select(node => node.Name).ToHashSet());

        removal.Check(view, TimeSpan.Zero);
        removal.Check(view, TimeSpan.FromHours(1));

        Assert.Equal("The cluster removes n5 from the ring in 10 minutes, unless it returns.", Assert.Single(removal.Plans).Sentence);
    }

    [Fact]
    public void A_member_with_a_full_disk_does_not_stop_a_removal()
    {
        First.DiskTakesWrites = false;
        Last.Kill();

        _world.Pass(Enough);

        Assert.Equal(NodeName.Of("n2"), First.Table.Find(MetadataName.Ring(Last.Name))!.Author);
    }

    [Fact]
    public void A_removed_node_joins_again_after_its_handoff_even_if_the_setting_is_off_by_then()
    {
        Last.Kill();
        _world.Pass(Enough);
        foreach (var node in _world.Nodes) _world.Start(node, removes: false);

        _world.Pass(1);
        Last.MovesUntil = _world.Now + Enough;
        _world.Pass(Enough - 1);
        Assert.False(First.Ring.Contains(Last.Name));
        _world.Pass(2);

        Assert.Equal(Last.Member, First.Ring.Find(Last.Name));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Enough)]
    public void A_node_that_an_operator_removed_stays_out_even_if_the_cluster_was_first(int secondsBefore)
    {
        Last.Kill();
        _world.Pass(secondsBefore);
        Assert.True(First.Table.TryRemove(Last.Name, First.Name, out var entry, out _));
        _world.Write(First, entry!);

        _world.Start(Last);
        _world.Pass(Enough);

        Assert.All(_world.Nodes, node => Assert.False(node.Ring.Contains(Last.Name)));
    }

    [Fact]
    public void A_member_that_is_back_overrules_a_removal_that_only_its_author_has()
    {
        _world.OnRemoval = author => author.Kill();
        Last.Kill();
        while (_world.Removals == 0 && _world.Now < Enough) _world.Pass(1);
        Assert.False(First.Ring.Contains(Last.Name));

        _world.Start(Last);
        _world.Pass(5);
        _world.Start(First);
        _world.Pass(5);

        Assert.Equal((1, 0), (_world.Refutations, _world.Returns));
        Assert.All(_world.Nodes, node => Assert.Equal(5, node.Ring.Members.Length));
    }

    [Fact]
    public void The_binary_forms_never_change()
    {
        var vote = new RemovalVote(Last.Name, 300);
        var removed = new RingEntry(RingStanding.Left, RingMember.WeightDefault, "z") { WasDead = true };

        Assert.Equal("01026E35AC02", Convert.ToHexString(vote.ToValue()));
        Assert.Equal("010364017A", Convert.ToHexString(removed.ToValue()));
        Assert.Equal("01070101026E35", Convert.ToHexString(new RemovalReport(7, IsMoving: true, [Last.Name]).ToBytes()));
        Assert.Equal(vote, RemovalVote.FromValue(vote.ToValue()));
        Assert.Equal(removed, RingEntry.FromValue(removed.ToValue()));
    }

    [Theory]
    [InlineData("")]
    [InlineData("02070101026E35")]
    [InlineData("01070201026E35")]
    [InlineData("01070102026E35")]
    [InlineData("01070101026E3500")]
    [InlineData("010701FFFFFFFF07")]
    public void Other_bytes_are_no_report_and_no_vote(string hex)
    {
        Assert.Null(RemovalReport.FromBytes(Convert.FromHexString(hex)));
        Assert.Null(RemovalVote.FromValue(Convert.FromHexString(hex)));
    }
}
