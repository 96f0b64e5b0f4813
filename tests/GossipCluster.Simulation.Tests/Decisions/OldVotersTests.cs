using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>The old voters go on while new primaries get their data (docs/deciding.md). A, B and C vote; D replaces B.</summary>
public sealed class OldVotersTests
{
    /// <summary>Each returns true if the promise was kept.</summary>
    internal static readonly Dictionary<DecidingMutant, Func<Story, bool>> Stories = new()
    {
        [DecidingMutant.OldListAlone] = s => WriteOfNewPrimariesIsSeen(s, proposerSeesRing: true),
        [DecidingMutant.AnyPrimaries] = s => WriteOfNewPrimariesIsSeen(s, proposerSeesRing: false),
    };

    public static TheoryData<DecidingMutant> Mutants => [.. Stories.Keys];

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_story_ends_well_only_with_its_rule(DecidingMutant mutant)
    {
        Assert.True(Stories[mutant](new Story(change: Story.SixMembers)));
        Assert.False(Stories[mutant](new Story(mutant, Story.SixMembers)));
    }

    [Slow]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Decisions_and_sales_go_on_beside_a_dead_voter_however_long_a_new_primary_needs_for_its_data(bool leaves)
    {
        var s = new Story(change: plan => Story.SixMembers(plan) with { HasLimits = true });
        s.Run(s.A, "INCR");
        s.C.Crash("is killed");
        s.Wait(.1);
        var copies = s.World.Net.HoldCopies();

        if (leaves) s.Remove(s.B);
        else s.Prefer([s.A, s.C, s.Member(3)], s.World.Nodes);

        for (var count = 2; count <= 30; count++) AssertServedWithinASecond(s, s.Member(count % 2 * 3), count);
        Assert.False(s.Member(3).Protocols[0].Role.HasSynced);

        copies.Release();
        for (var count = 31; count <= 60; count++) AssertServedWithinASecond(s, s.Member(count % 2 * 3), count);
        s.B.Crash("is killed");
        AssertServedWithinASecond(s, s.A, 61);
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public void The_copy_on_a_new_primary_counts_while_a_leaving_node_has_what_the_log_has_lost(bool isLeaverThere, int copies)
    {
        var s = new Story(change: plan => plan with { FirstMembers = 4, Replica = new ReplicaOptions { LogEntriesMax = 4 } });
        s.C.Crash("is killed");
        s.Wait(.1);
        var hints = s.World.Net.Hold(message => message.To == s.Member(3).Name);
        for (var write = 0; write < 10; write++) s.Await(new Call(s.World, $"key{write}", "INCR", Deciding.Never).SendTo(s.A));
        hints.Close();
        s.World.Net.HoldCopies();

        s.Remove(s.B);
        s.Wait(.1);
        if (!isLeaverThere) s.B.Crash("is killed");
        s.Wait(.1);

        var reply = s.Run(s.A, "RPUSH item", Deciding.Never, new WriteQuorum(N: 3, W: 2, Dw: 2, Pw: 0, NodeConfirms: 0)).Reply;
        Assert.Equal(copies, (reply as WriteReply.Written)?.Copies ?? 1);
    }

    [Fact]
    public void If_no_primary_is_in_the_old_list_the_copies_ignore_the_repair_budget()
    {
        var s = WithSlowRepair();

        s.Prefer([s.Member(3), s.Member(4), s.Member(5)], s.World.Nodes);
        s.Wait(1);

        Assert.Equal("2", s.Run(s.Member(3), "INCR").Text);
    }

    [Fact]
    public void The_copy_of_a_primary_with_a_vacant_place_ignores_the_repair_budget_if_the_majority_needs_it()
    {
        var s = WithSlowRepair();
        var late = s.Member(3);
        s.C.Crash("is killed");
        s.CutOff(late);
        s.Prefer([s.A, s.B, late], s.World.Nodes.Except([late]));
        s.Wait(2);

        s.CutOff(null);
        s.Prefer([s.A, s.C, late], s.World.Nodes);

        Assert.Equal("2", s.Run(s.A, "INCR").Text);
    }

    [Fact]
    public void A_new_primary_that_has_not_heard_from_the_leader_does_not_end_the_old_list()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "INCR");
        s.C.Crash("is killed");
        s.World.Net.HoldCopies();
        var late = s.World.Net.Hold(message => message.From == s.A.Name && message.Content is VotersRequest or VotersReply);

        s.Prefer([s.A, s.C, s.Member(3)], s.World.Nodes);
        s.Wait(2);
        late.Release();

        Assert.Equal("2", s.Run(s.A, "INCR").Text);
    }

    [Fact]
    public void One_slow_write_of_the_leader_does_not_end_the_old_list()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "INCR");
        s.C.Crash("is killed");
        s.World.Net.HoldCopies();
        s.Prefer([s.A, s.C, s.Member(3)], s.World.Nodes);

        s.A.DiskFault = DiskFault.IsSlow;
        s.Run(s.A, "INCR", Deciding.Never);
        s.Wait(3);
        s.A.DiskFault = DiskFault.None;
        s.Run(s.A, "INCR", Deciding.Never);

        Assert.Equal("4", s.Run(s.A, "INCR").Text);
    }

    [Fact]
    public void A_former_primary_that_restarts_votes_again()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "INCR");
        s.World.Net.HoldCopies();
        s.Prefer([s.A, s.C, s.Member(3)], s.World.Nodes);
        s.B.Crash("is killed");
        s.B.Start();
        s.Run(s.A, "INCR", Deciding.Never);
        s.Wait(1);

        s.C.Crash("is killed");
        s.Wait(.1);

        Assert.Equal("3", s.Run(s.A, "INCR").Text);
    }

    [Fact]
    public void The_voters_that_remain_take_over_at_once_from_one_that_is_dead()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");
        s.B.Crash("is killed");
        var copies = s.World.Net.HoldCopies();
        s.Remove(s.B);
        s.Wait(1);

        s.C.Crash("is killed");
        copies.Release();
        s.Wait(3);

        Assert.Equal("mine", s.Run(s.A, "GET").Text);
    }

    /// <summary>The count is 1, and a copy within the repair budget takes many seconds.</summary>
    private static Story WithSlowRepair()
    {
        var repair = new RepairOptions { BytesPerSecondMax = 1000, BytesPerSecondMin = 1000 };
        var s = new Story(change: plan => Story.SixMembers(plan) with
        {
            Shard = plan.Shard with { Repair = repair, Replication = new() { PartBytesMax = 1000 } },
        });
        for (var key = 0; key < 200; key++) s.Await(new Call(s.World, $"key{key}", "INCR", Deciding.Never).SendTo(s.A));
        s.Run(s.A, "INCR");
        return s;
    }

    private static void AssertServedWithinASecond(Story s, SimNode node, int count)
    {
        var start = s.World.Now;
        Assert.Equal($"{count}", s.Run(node, "INCR").Text);

        // A new limit needs new rights.
        var sale = s.World.Write(node, Key.Of("limits", "b", $"k{count}"), DataType.Limit, new Operation.ChangeLimit(-1, Initial: 10));
        s.World.AdvanceUntil(() => sale.Reply is not null);
        Assert.True(sale.IsAcknowledged, $"{sale.Reply}");
        Assert.InRange(s.World.Now - start, TimeSpan.Zero, TimeSpan.FromSeconds(1));
        s.Wait(.2);
    }

    /// <summary>D replaces A, and nobody learns that D has its data. Only C and D have a plain write. A and B can decide.</summary>
    private static bool WriteOfNewPrimariesIsSeen(Story s, bool proposerSeesRing)
    {
        var proposer = proposerSeesRing ? s.B : s.A;
        var newcomer = s.Member(3);
        NodeName[] old = [s.A.Name, s.B.Name];
        s.Run(s.A, "SET old");
        s.World.Net.Hold(message => message.From == s.C.Name && message.Content is Vote);
        s.World.Net.Hold(message => message.From == newcomer.Name && message.Content is VotersRequest or VotersReply);
        s.Prefer([s.B, s.C, newcomer], s.World.Nodes.Where(node => proposerSeesRing || node != s.A));
        s.Wait(3);
        s.Run(proposer, "GET");

        var slow = s.World.Net.Hold(message => old.Contains(message.To) && message.Content is PeerMessage);
        s.Run(s.C, "SET plain", Deciding.Never);
        var read = s.Begin(proposer, "GET");
        slow.Release();
        return s.Await(read).Text != "old";
    }
}
