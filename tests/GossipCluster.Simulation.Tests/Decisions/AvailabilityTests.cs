using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>When decisions are served or refused, and what they cost.</summary>
public sealed class AvailabilityTests
{
    [Fact]
    public void In_a_cut_only_the_majority_decides_and_pops_go_on_everywhere()
    {
        var s = new Story();
        s.Run(s.A, "RPUSH job");
        s.Wait(.1);

        s.CutOff(s.A);

        var refusal = Assert.IsType<WriteReply.Unavailable>(s.Run(s.A, "LPOP").Reply);
        Assert.Contains("only 1 can be reached", refusal.Sentence, StringComparison.Ordinal);
        Assert.Equal("job", s.Run(s.C, "LPOP").Text);
        Assert.Equal("job", s.Run(s.A, "LPOP", Deciding.IfPossible).Text);
    }

    [Fact]
    public void A_voter_that_restarts_while_a_member_is_away_votes_again()
    {
        var s = new Story();
        s.C.Crash("is killed");
        s.Wait(.1);
        s.Run(s.A, "SET mine");

        s.A.SaveSnapshots();
        s.Restart(s.A);

        Assert.Equal("mine", s.Run(s.B, "GET").Text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_single_node_decides_unless_it_has_never_reached_its_other_seeds(bool hasOtherSeeds)
    {
        var s = new Story(change: plan => plan with { Nodes = 1, FirstMembers = 1 });

        s.A.IsAlone = hasOtherSeeds;
        s.A.See(0);

        Assert.Equal(hasOtherSeeds, s.Run(s.A, "SET mine NX").IsRefused);
    }

    [Fact]
    public void Two_holders_that_cannot_reach_each_other_answer_all_clients_with_one_id_each()
    {
        var s = new Story();
        s.Cut(s.A, s.B);
        s.Wait(.1);

        var calls = Enumerable.Range(0, 20).SelectMany(_ => s.World.Nodes.Take(3)
            .Select(node => new Call(s.World, "key", "INCR", Deciding.Always).SendTo(node)).ToList().Select(s.Await)).ToList();

        Assert.Equal(Enumerable.Range(1, 60).Select(number => $"{number}").ToHashSet(), calls.Select(call => call.Text).ToHashSet());
        Assert.Equal(2, s.C.ClockOf(0).ReplicaCount);
    }

    [Theory]
    [InlineData("SET other", Deciding.Never, 0, 0)]
    [InlineData("SET other NX", Deciding.Always, 1, 1)]
    [InlineData("SET other XX", Deciding.Always, 2, 3)]
    public void A_change_takes_two_rounds_and_a_failed_condition_one(string command, Deciding deciding, int rounds, int requests)
    {
        var s = new Story();
        s.Begin(s.A, "SET mine");
        var calls = new List<ulong>();
        s.World.Net.Hold(message =>
        {
            if (message.Content is VoteRequest request) calls.Add(request.Call);
            return false;
        });

        Assert.True(s.Run(s.A, command, deciding).IsAnswered);

        Assert.Equal((rounds, requests), (calls.Distinct().Count(), calls.Count));
    }

    [Fact]
    public void A_pop_does_not_become_plain_because_a_reconfiguration_is_slow()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "RPUSH job");
        s.World.Net.Hold(message => message.Content is VotersReply);

        s.Prefer([s.Member(3), s.Member(4), s.Member(5)], s.World.Nodes);

        Assert.True(s.Run(s.A, "LPOP", Deciding.IfPossible).IsRefused);
    }

    [Fact]
    public void A_large_proposal_gets_time_before_it_is_sent_again()
    {
        var s = new Story();
        s.Begin(s.A, "SET small");
        s.Wait(3);
        var slow = s.Hold(s.A, VoteStep.Accept);

        s.Begin(s.A, $"SET {new string('x', 1_000_000)}");
        s.Wait(.4);

        Assert.Equal(1, slow.Count);
    }

    [Fact]
    public void A_slow_request_is_answered_without_waiting_for_the_slow_ones_behind_it()
    {
        var s = new Story(change: plan => plan with { Replica = new() { SliceBytes = 60 } });
        s.Run(s.A, $"RPUSH {string.Join(' ', Enumerable.Range(0, 20))}");

        var calls = Enumerable.Range(0, 40).Select(_ => new Call(s.World, "key", "LRANGE 0 -1", Deciding.Always).SendTo(s.A)).ToList();

        Assert.True(s.Await(calls[1]).IsAnswered);
        Assert.Null(calls[^1].Reply);
    }

    [Fact]
    public void A_slot_does_not_keep_data_for_long()
    {
        var s = new Story();
        s.Run(s.A, "SET secret");

        s.Wait(3);

        Assert.All([s.A, s.B, s.C], node => Assert.Empty(node.ReplicaOf(0).Ballots.Of("redis")!.Slot!.Records));
    }

    [Fact]
    public void The_home_region_decides_at_local_speed_and_in_a_cut()
    {
        var s = InTwoRegions();
        var (away, delay) = (s.Member(4), TimeSpan.FromMilliseconds(s.World.Plan.RegionDelay));
        Assert.True(s.Run(away, "SET theirs NX").IsAnswered);

        var local = s.Run(s.B, "SET ours GET");
        s.World.CutRegion(1);
        s.Wait(.1);

        Assert.Equal(("theirs", true), (local.Text, local.End - local.Start < delay));
        Assert.Equal("ours", s.Run(s.C, "GET").Text);
        Assert.True(s.Run(away, "GET").IsRefused);
    }

    [Fact]
    public void A_batch_that_takes_many_seconds_is_decided()
    {
        var slices = new ReplicaOptions { SliceBytes = 60 };
        var s = new Story(change: plan => plan with { Replica = slices, EventsMax = 500_000 });
        var command = $"SADD {string.Join(' ', Enumerable.Range(0, 1000))}";

        var call = s.Await(new Call(s.World, "key", command, Deciding.Always) { Timeout = TimeSpan.FromMinutes(2) }.SendTo(s.A));

        Assert.Equal("1000", call.Text);
        Assert.InRange(call.End - call.Start, TimeSpan.FromSeconds(10), TimeSpan.MaxValue);
    }

    [Fact]
    public void A_full_node_in_the_home_does_not_delay_decisions_from_another_region()
    {
        var s = new Story(change: Story.TwoRegions);
        s.A.DiskFault = DiskFault.RefusesWrites;
        s.A.Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));
        s.Run(s.B, "INCR");
        s.Wait(3);

        var call = s.Run(s.Member(3), "INCR");

        Assert.Equal("2", call.Text);
        Assert.InRange(call.End - call.Start, TimeSpan.Zero, TimeSpan.FromMilliseconds(400));
    }

    [Fact]
    public void A_decision_that_waits_for_all_regions_survives_the_loss_of_its_home()
    {
        var s = InTwoRegions();
        var everywhere = new WriteQuorum(3, 2, 2, 0, 0) { InAllRegions = true };
        s.World.Net.Hold(message => message.Content is PeerMessage.Relay);
        Assert.True(s.Run(s.B, "SET mine NX", quorum: everywhere).IsAnswered);

        s.World.CutRegion(0);
        Show(s, s.World.Rings[0].Without(s.A.Name).Without(s.B.Name).Without(s.C.Name));

        Assert.Equal("mine", s.Run(s.Member(4), "GET").Text);
    }

    [Fact]
    public void Outside_the_home_a_pop_gets_its_element_also_if_no_changes_cross()
    {
        var s = InTwoRegions();
        s.Run(s.A, "RPUSH job");
        s.World.Net.Hold(message => message.Content is PeerMessage and not PeerMessage.Copies
            and not PeerMessage.ReplicatedAll and not PeerMessage.Replicated);
        s.Run(s.Member(4), "RPUSH later", Deciding.Never);

        Assert.Equal("job", s.Run(s.Member(4), "LPOP").Text);
    }

    [Theory]
    [InlineData(true, 0, "region")]
    [InlineData(false, 3, "PW")]
    public void A_pop_whose_copies_are_out_of_reach_takes_nothing(bool inAllRegions, int pw, string cause)
    {
        var s = InTwoRegions();
        s.Run(s.A, "RPUSH job");
        s.C.Crash("is killed");
        s.World.CutRegion(1);
        s.Wait(.1);

        var pop = s.Run(s.B, "LPOP", Deciding.IfPossible, new WriteQuorum(3, 2, 2, pw, 0) { InAllRegions = inAllRegions });

        Assert.Equal("job", s.Run(s.B, "LPOP").Text);
        Assert.Contains(cause, Assert.IsType<WriteReply.Unavailable>(pop.Reply).Sentence, StringComparison.Ordinal);
    }

    private static Story InTwoRegions() => new(change: Story.TwoRegions);

    private static void Show(Story story, Core.Cluster.Placement.Ring ring)
    {
        story.World.AddRing(ring);
        foreach (var node in story.World.Nodes) node.See(story.World.Rings.Count - 1);
        story.Wait(3);
    }
}
