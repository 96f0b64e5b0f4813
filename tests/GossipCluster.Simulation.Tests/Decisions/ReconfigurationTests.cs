using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Voters choose their successors (docs/deciding.md). A, B and C vote at first; D, E and F are the other members.</summary>
public sealed class ReconfigurationTests
{
    /// <summary>Each returns true if the promise was kept.</summary>
    internal static readonly Dictionary<DecidingMutant, Func<Story, bool>> Stories = new()
    {
        [DecidingMutant.VotesBeforeFetching] = NewVotersHaveTheData,
        [DecidingMutant.HandoverWithoutSlot] = NewVotersFinishTheSlot,
        [DecidingMutant.TwoSuccessors] = s => OneSideDecides(s, [s.B, s.C, s.Member(5)]),
        [DecidingMutant.SealedVoterVotes] = SealedVoterIsSilent,
        [DecidingMutant.VoterEmptiedEarly] = VotersKeepTheirData,
    };

    public static TheoryData<DecidingMutant> Mutants => [.. Stories.Keys];

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_story_ends_well_only_with_its_rule(DecidingMutant mutant)
    {
        Assert.True(Stories[mutant](new Story(change: Story.SixMembers)));
        Assert.False(Stories[mutant](new Story(mutant, Story.SixMembers)));
    }

    [Fact]
    public void A_partition_whose_primaries_stay_keeps_its_term_through_a_change_of_the_ring()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");
        s.Member(5).Crash("is killed");
        var pauses = s.World.Net.Hold(message => message.Content is VotersRequest or VoteRequest { Step: VoteStep.Prepare });

        s.World.AddRing(s.World.Rings[0].Without(s.Member(4).Name));
        foreach (var node in s.World.Nodes) node.See(1);

        Assert.Equal("mine", s.Run(s.A, "GET").Text);
        Assert.Equal(0, pauses.Count);
    }

    [Fact]
    public void A_new_voter_replaces_a_healthy_one_within_a_second_while_the_third_is_dead()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");
        s.C.Crash("is killed");
        s.Wait(.1);

        s.Prefer([s.A, s.C, s.Member(3)], s.World.Nodes);

        var read = s.Run(s.A, "GET");
        Assert.Equal("mine", read.Text);
        Assert.InRange(read.End - read.Start, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void New_primaries_take_removes_without_a_context_although_a_member_is_dead()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");
        s.C.Crash("is killed");

        s.Prefer([s.C, s.Member(3), s.Member(4)], s.World.Nodes);
        s.Wait(3);

        Assert.Equal("1", s.Run(s.Member(3), "DEL", Deciding.Never).Text);
    }

    [Fact]
    public void A_pop_does_not_become_plain_because_a_reconfiguration_is_slow()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "RPUSH job");
        s.World.Net.Hold(message => message.Content is VotersReply);

        s.Prefer([s.A, s.B, s.Member(3)], s.World.Nodes);
        s.Wait(3);

        Assert.True(s.Run(s.A, "LPOP", Deciding.IfPossible).IsRefused);
    }

    [Fact]
    public void An_empty_disk_votes_again_although_another_member_is_dead()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");
        s.Member(5).Crash("is killed");
        s.World.LoseDisk(s.B);
        s.B.Start();
        s.Wait(3);

        s.A.Crash("is killed");
        s.Wait(.1);

        Assert.Equal("mine", s.Run(s.B, "GET").Text);
    }

    [Fact]
    public void Two_restarted_voters_forget_a_change_that_the_third_has_lost_with_its_disk()
    {
        var s = new Story();
        s.Run(s.A, "SET mine");
        var unsent = s.World.Net.Hold(message => message.Content is PeerMessage);
        s.Run(s.C, "SET lost", Deciding.Never);
        foreach (var node in (SimNode[])[s.A, s.B])
        {
            node.Crash("is killed");
            node.Start();
            s.Wait(.5);
        }

        s.World.LoseDisk(s.C);
        unsent.Close();
        s.C.Start();
        s.Wait(30);

        Assert.Equal("mine", s.Run(s.A, "GET").Text);
    }

    [Fact]
    public void A_node_that_was_away_when_it_became_a_primary_gets_its_place_when_it_returns()
    {
        var s = new Story(change: Story.SixMembers);
        var late = s.Member(3);
        s.Run(s.A, "SET mine");
        late.Crash("is killed");
        s.Prefer([s.A, s.B, late], s.World.Nodes);
        s.Wait(1);

        late.Start();
        s.Wait(3);
        s.A.Crash("is killed");
        s.Wait(.1);

        Assert.Equal("mine", s.Run(late, "GET").Text);
    }

    [Fact]
    public void After_a_majority_was_removed_all_members_choose_the_next_voters()
    {
        var s = new Story(change: Story.SixMembers);
        s.Begin(s.A, "SET mine");
        s.A.Crash("is killed");
        s.B.Crash("is killed");
        s.Member(5).Crash("is killed");

        s.World.AddRing(s.World.Rings[0].Without(s.A.Name).Without(s.B.Name));
        foreach (var node in s.World.Nodes) node.See(1);
        s.Wait(3);
        Assert.True(s.Run(s.C, "GET").IsRefused);

        s.Member(5).Start();
        s.Wait(3);
        Assert.Equal("mine", s.Run(s.C, "GET").Text);
    }

    [Fact]
    public void Former_voters_are_emptied_once_they_know_their_successors()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");

        s.Prefer(Others(s), s.World.Nodes);
        s.Wait(10);

        Assert.All([s.A, s.B, s.C], node => Assert.True(node.ClockOf(0).IsEmpty));
        Assert.Equal("mine", s.Run(s.A, "GET").Text);
    }

    [Fact]
    public void The_home_changes_its_voters_while_the_other_region_is_cut_off()
    {
        var s = new Story(change: plan => Story.TwoRegions(plan) with { Nodes = 8, FirstMembers = 8 });
        s.Run(s.A, "SET mine");
        s.World.CutRegion(1);

        s.World.AddRing(s.World.Rings[0].Without(s.A.Name));
        foreach (var node in s.World.Nodes.Where(node => s.World.RegionOf(node.Name) == 0)) node.See(1);
        s.Wait(.5);

        Assert.Equal("mine", s.Run(s.B, "GET").Text);
    }

    [Fact]
    public void A_home_moves_while_one_voter_of_each_region_is_dead()
    {
        var s = new Story(change: Story.TwoRegions);
        var abroad = s.World.Nodes.Where(node => s.World.RegionOf(node.Name) == 1).ToArray();
        s.Run(s.A, "SET mine");
        s.C.Crash("is killed");
        abroad[2].Crash("is killed");

        s.World.Homes[1] = "r1";
        s.World.AddRing(s.World.Rings[0].WithWeight(s.A.Name, 101));
        foreach (var node in s.World.Nodes) node.See(1);
        s.Wait(1);
        s.World.CutRegion(0);
        s.Wait(.1);

        Assert.Equal("mine", s.Run(abroad[0], "GET").Text);
        Assert.True(s.Run(s.A, "GET").IsRefused);
    }

    [Fact]
    public void A_cluster_of_a_release_without_configurations_keeps_an_open_proposal_when_all_its_nodes_are_upgraded()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "INCR");
        var commit = s.Hold(s.A, VoteStep.Commit);
        s.Begin(s.A, "INCR");
        foreach (var node in s.World.Nodes) node.Crash("is stopped");
        commit.Close();

        foreach (var node in s.World.Nodes)
        {
            var log = node.Disk.Log[0];
            for (var i = 0; i < log.Count; i++) log[i] = [.. log[i].Where(record => record.Kind != Core.Data.Items.RecordKind.Voters)];
            Assert.Same(VoterState.None, node.ReplicaOf(0).Voters);
            node.Start();
        }

        s.Wait(3);
        s.CutOff(s.A);
        Assert.Equal("3", s.Run(s.B, "INCR").Text);
    }

    [Fact]
    public void A_proposer_with_a_slow_disk_leaves_the_decisions_to_the_next_voter()
    {
        var s = new Story();
        s.Run(s.A, "SET mine");
        s.A.DiskFault = DiskFault.IsSlow;
        s.Run(s.B, "SET plain", Deciding.Never);
        s.Wait(1);

        var calls = s.World.Nodes.Select(node => s.Run(node, "SET ours XX")).ToList();

        Assert.All(calls, call => Assert.InRange(call.End - call.Start, TimeSpan.Zero, TimeSpan.FromMilliseconds(200)));
    }

    [Fact]
    public void A_new_primary_with_full_memory_leaves_the_reconfiguration_to_the_next_one()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");
        var next = Others(s);
        next[0].Do(shard => shard.SeeMemory(new MemoryUse(93_000, LimitBytes: 100_000)));
        s.Prefer(next, s.World.Nodes);

        var call = s.Run(next[1], "GET");

        Assert.Equal("mine", call.Text);
        Assert.InRange(call.End - call.Start, TimeSpan.Zero, TimeSpan.FromMilliseconds(450));
    }

    [Fact]
    public void One_slow_write_does_not_keep_an_idle_node_from_leading_for_good()
    {
        var s = new Story();
        s.A.DiskFault = DiskFault.IsSlow;
        s.B.DiskFault = DiskFault.IsSlow;
        s.Run(s.C, "SET plain", Deciding.Never);
        s.Wait(2);
        s.A.DiskFault = DiskFault.None;
        s.B.DiskFault = DiskFault.None;
        s.C.Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));

        s.Wait(10);

        Assert.Equal("plain", s.Run(s.A, "GET").Text);
    }

    private static SimNode[] Others(Story s) => [s.Member(3), s.Member(4), s.Member(5)];

    /// <summary>Only D gets data, and then it is cut off.</summary>
    private static bool NewVotersHaveTheData(Story s)
    {
        var others = Others(s);
        s.Run(s.A, "SET mine");
        s.Wait(3);
        var starved = others[1..].Select(node => node.Name).ToList();
        s.World.Net.Hold(message => message.Content is PeerMessage && starved.Contains(message.To) && !starved.Contains(message.From));
        s.Prefer(others, s.World.Nodes);
        s.Wait(2);

        s.Split(others[1..]);
        s.Wait(3);
        return s.Run(others[1], "GET") is { IsRefused: true } or { Text: "mine" };
    }

    /// <summary>Only A and B have stored a proposal, and only A has written it.</summary>
    private static bool NewVotersFinishTheSlot(Story s)
    {
        s.Run(s.A, "SET 1");
        s.Hold(s.A, VoteStep.Accept, to: s.C);
        s.Hold(s.A, VoteStep.Commit);
        s.Begin(s.A, "SET 2");
        s.CutOff(s.A);

        s.Prefer(Others(s), s.World.Nodes.Except([s.A]));
        s.Wait(2);
        return s.Run(s.B, "GET").Text == "2";
    }

    /// <summary>B and C cannot finish the successor, so only its promise keeps B from voting.</summary>
    private static bool SealedVoterIsSilent(Story s)
    {
        s.World.Net.Hold(message => message.Content is VotersRequest { Call: not 0 } && message.From != s.A.Name);
        return OneSideDecides(s, [s.A, s.B, s.C]);
    }

    /// <summary>A and B choose a list, but B never learns that. Then B and C are on the other side of a split, in another ring.</summary>
    private static bool OneSideDecides(Story s, SimNode[] primariesOfOtherSide)
    {
        SimNode[] side = [s.A, s.Member(3), s.Member(4)];
        var number = NumberOfList(s.B.ReplicaOf(0).Voters);
        var announcements = s.World.Net.Hold(message => message.To == s.B.Name && message.Content switch
        {
            VotersRequest request => NumberOfList(request.State) > number,
            VotersReply reply => NumberOfList(reply.State) > number,
            _ => false,
        });
        s.Split([.. side, s.B]);
        s.Prefer(side, [.. side, s.B]);
        s.Wait(2);

        s.Split(side);
        announcements.Close();

        // B would otherwise wait for the plain writes of these past primaries.
        s.World.AddRing(s.World.Rings[^1].Without(side[1].Name).Without(side[2].Name));
        s.Prefer(primariesOfOtherSide, s.World.Nodes.Except(side));
        s.Wait(3);
        return s.Run(s.A, "INCR").IsAnswered && s.Run(s.B, "INCR").IsRefused;

        static long NumberOfList(VoterState state) => state.Groups[0].Configuration.Number;
    }

    /// <summary>The data is handed off, but no successor is chosen. Then the new primaries are cut off and removed.</summary>
    private static bool VotersKeepTheirData(Story s)
    {
        s.Run(s.A, "SET mine");
        s.Wait(3);
        var requests = s.World.Net.Hold(message => message.Content is VotersRequest);
        s.Prefer(Others(s), s.World.Nodes);
        s.Wait(10);

        s.Split(Others(s));
        foreach (var node in Others(s)) s.Remove(node);
        requests.Close();
        s.Wait(3);
        return s.Run(s.A, "GET").Text == "mine";
    }
}
