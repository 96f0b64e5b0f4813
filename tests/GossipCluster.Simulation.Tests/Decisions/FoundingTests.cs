using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>The first voters of a new n_val (docs/deciding.md). A, B and C are the founders.</summary>
public sealed class FoundingTests
{
    /// <summary>Each returns true if the promise was kept.</summary>
    internal static readonly Dictionary<DecidingMutant, Func<Story, bool>> Stories = new()
    {
        [DecidingMutant.FirstListForgotten] = CountOfAbsentVoterStays,
        [DecidingMutant.FirstListAfterVotes] = CountOfLoneNodeStays,
    };

    public static TheoryData<DecidingMutant> Mutants => [.. Stories.Keys];

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_story_ends_well_only_with_its_rule(DecidingMutant mutant)
    {
        var members = mutant == DecidingMutant.FirstListAfterVotes ? 1 : 6;

        Assert.True(Stories[mutant](StoryWith(n: 1, members: members)));
        Assert.False(Stories[mutant](StoryWith(n: 1, mutant, members)));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(5, 0)]
    [InlineData(5, 4)]
    [InlineData(5, 5)]
    public void A_new_n_val_decides_within_a_second_although_a_member_is_dead(int n, int dead)
    {
        var s = StoryWith(n);
        s.Member(dead).Crash("is killed");
        s.Wait(10);

        CreateTypes(s.World.Nodes);

        var write = s.Run(s.Member(3), "INCR");
        Assert.Equal("1", write.Text);
        Assert.InRange(write.End - write.Start, TimeSpan.Zero, TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void A_new_n_val_takes_removes_without_a_context_although_a_member_is_dead()
    {
        var s = StoryWith(n: 5);
        s.Member(5).Crash("is killed");
        s.Wait(.1);
        CreateTypes(s.World.Nodes);
        s.Wait(.5);

        s.Run(s.A, "SET plain", Deciding.Never);

        Assert.Equal("1", s.Run(s.A, "DEL", Deciding.Never).Text);
    }

    [Fact]
    public void A_primary_that_was_dead_at_the_founding_gets_its_place_when_it_returns()
    {
        var s = StoryWith(n: 5);
        s.Member(4).Crash("is killed");
        s.Wait(.1);
        CreateTypes(s.World.Nodes);
        s.Run(s.A, "SET mine");

        s.Member(4).Start();
        s.Wait(3);
        s.A.Crash("is killed");
        s.B.Crash("is killed");
        s.Wait(.1);

        Assert.Equal("mine", s.Run(s.C, "GET").Text);
    }

    [Fact]
    public void Of_two_sides_that_create_an_n_val_in_different_rings_only_one_decides()
    {
        var s = StoryWith(n: 2);
        SimNode[] others = [s.Member(3), s.Member(4), s.Member(5)];
        s.Split(others);
        s.Prefer(others, others);

        CreateTypes(s.World.Nodes);
        s.Wait(3);

        Assert.Equal("1", s.Run(s.A, "INCR").Text);
        Assert.True(s.Run(others[0], "INCR").IsRefused);
    }

    [Fact]
    public void Without_a_majority_of_the_founders_the_refusal_names_them()
    {
        var s = StoryWith(n: 5);
        s.Split(s.A, s.B);
        CreateTypes(s.World.Nodes);
        s.Wait(3);

        var sentence = Assert.IsType<WriteReply.Unavailable>(s.Run(s.C, "INCR").Reply).Sentence;

        Assert.Contains("the nodes that would store the key with n_val 3", sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_first_voter_waits_for_the_plain_writes_of_an_earlier_ring()
    {
        var s = StoryWith(n: 1);
        var founding = s.World.Net.Hold(message => message.Content is VotersRequest);
        CreateTypes(s.World.Nodes);
        s.Wait(3);
        s.Run(s.A, "INCR", Deciding.Never);
        s.World.Net.Hold(message => message.Content is PeerMessage.SyncPart { Records.Count: > 0 } or PeerMessage.TransferPart);

        s.World.AddRing(s.World.Rings[0].WithWeight(s.B.Name, RingMember.WeightMax));
        foreach (var node in s.World.Nodes) node.See(1);
        founding.Close();
        s.Wait(10);

        Assert.True(s.B.ReplicaOf(0).Voters.IsListed(s.B.Name));
        Assert.True(s.Run(s.B, "INCR").IsRefused);
    }

    private static Story StoryWith(int n, DecidingMutant mutant = DecidingMutant.None, int members = 6) =>
        new(mutant, plan => Story.SixMembers(plan) with { FirstMembers = members, N = n, W = (n / 2) + 1, HasFounders = true });

    private static void CreateTypes(IEnumerable<SimNode> nodes)
    {
        foreach (var node in nodes) node.LearnTypes();
    }

    /// <summary>A is the only voter. While it is away, the founders change, and then D takes its place in the ring.</summary>
    private static bool CountOfAbsentVoterStays(Story s)
    {
        CreateTypes(s.World.Nodes);
        s.Run(s.A, "INCR");
        s.CutOff(s.A);
        s.Prefer([s.A, s.B, s.Member(4)], s.World.Nodes.Except([s.A]));
        s.Wait(3);
        s.Prefer([s.Member(3), s.Member(4), s.Member(5)], s.World.Nodes.Except([s.A]));
        s.Wait(5);

        return s.Run(s.Member(3), "INCR").Text != "1";
    }

    /// <summary>A decides alone. Then a new node takes its place, but has neither its copy nor its configuration.</summary>
    private static bool CountOfLoneNodeStays(Story s)
    {
        CreateTypes(s.World.Nodes);
        Assert.Equal("1", s.Run(s.A, "INCR").Text);

        var ofLoneNode = s.A.ReplicaOf(0).Voters.Groups[0].Configuration.Id;
        s.World.Net.Hold(message => message.Content is PeerMessage.SyncPart { Records.Count: > 0 } or PeerMessage.TransferPart);
        s.World.Net.Hold(message => message.Content is VotersRequest { State.Groups: [var ofA, ..] } && ofA.Configuration.Id == ofLoneNode);
        s.World.Net.Hold(message => message.Content is VotersReply { State.Groups: [var ofA, ..] } && ofA.Configuration.Id == ofLoneNode);
        var joiners = s.World.Nodes.Except([s.A]).Take(2).ToList();
        s.Join(joiners);
        s.Prefer([joiners[0]], s.World.Nodes, n: 1);
        s.Wait(3);
        s.CutOff(s.A);
        s.Wait(3);

        return s.Run(joiners[0], "INCR").Text != "1";
    }
}
