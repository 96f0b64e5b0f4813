using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>A, B and C vote. For a while D, E and F are the primaries, and only E and F get a plain write.</summary>
public sealed class PastPrimariesTests
{
    /// <summary>Each returns true if no decision has missed the write.</summary>
    internal static readonly Dictionary<DecidingMutant, Func<Story, bool>> Stories = new()
    {
        [DecidingMutant.LeadsWithoutPast] = s => RefusesWithoutReconfiguration(s, seenBy: s.World.Nodes),
        [DecidingMutant.HandoverWithoutPast] = VotersWaitForTheWrite,
        [DecidingMutant.AnyPast] = s => RefusesWithoutReconfiguration(s, seenBy: s.World.Nodes.Except([s.A])),
        [DecidingMutant.PastEndsEarly] = RingBeginsAfterTheHandover,
        [DecidingMutant.UnsyncedVoterVotes] = NoVoterHasSeenTheRing,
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
    public void Random_runs_notice_a_voter_that_does_not_wait() =>
        Seeds.AssertAny(known: 0, seed => Seeds.Shows(new BriefRingsRun(seed, DecidingMutant.LeadsWithoutPast), "misses"));

    [Fact]
    public void One_dead_past_primary_holds_nothing_up_and_is_forgotten()
    {
        var s = new Story(change: Story.SixMembers);
        var held = WriteInBriefRing(s, seenBy: s.World.Nodes);
        Holders(s)[0].Crash("is killed");
        s.Prefer([s.A, s.B, s.C], s.World.Nodes);
        held.Close();

        s.Split();

        Assert.Equal("plain", s.Run(s.A, "GET").Text);
        s.Wait(3);
        Assert.All([s.A, s.B, s.C], node => Assert.False(node.ReplicaOf(0).Voters.Groups[0].HasPrimaries));
    }

    [Fact]
    public void Voters_remember_a_ring_that_ends_while_they_are_down()
    {
        var s = new Story(change: Story.SixMembers);
        SimNode[] voters = [s.A, s.B, s.C];
        var held = WriteInBriefRing(s, seenBy: s.World.Nodes);
        foreach (var node in voters) node.Crash("is killed");

        s.Prefer(voters, s.World.Nodes);
        held.Close();
        foreach (var node in voters) node.Start();

        Assert.True(RefusesUntilHealed(s));
    }

    [Fact]
    public void Decisions_go_on_once_the_dead_past_primaries_are_removed()
    {
        var s = new Story(change: Story.SixMembers);
        var held = WriteInBriefRing(s, seenBy: s.World.Nodes);
        s.Prefer([s.A, s.B, s.C], s.World.Nodes);
        held.Close();
        var refusal = Assert.IsType<WriteReply.Unavailable>(s.Run(s.A, "GET").Reply);
        var names = string.Join(", ", Holders(s).Select(node => node.Name).Order());
        Assert.Contains($"but {names} cannot be reached", refusal.Sentence, StringComparison.Ordinal);

        foreach (var node in Holders(s)) s.Remove(node);
        s.Wait(1);

        Assert.True(s.Run(s.A, "GET").IsAnswered);
    }

    [Fact]
    public void After_one_holder_is_removed_the_voters_wait_for_the_other_one_although_it_is_slow()
    {
        var s = new Story(change: Story.SixMembers);
        var held = WriteInBriefRing(s, seenBy: s.World.Nodes);
        var slow = s.World.Net.Hold(message => message.Content is PeerMessage && message.From == Holders(s)[1].Name);
        s.Prefer([s.A, s.B, s.C], s.World.Nodes);
        s.Split(Holders(s)[0]);
        s.Remove(Holders(s)[0]);
        held.Close();
        s.Wait(3);

        var read = s.Begin(s.A, "GET");
        slow.Release();

        Assert.Equal("plain", s.Await(read).Text);
    }

    [Fact]
    public void One_change_of_the_ring_takes_one_reconfiguration()
    {
        var s = new Story(change: Story.SixMembers);
        s.Run(s.A, "SET mine");
        var before = s.A.ReplicaOf(0).Voters.Groups[0].Configuration.Number;

        s.Prefer([s.A, s.B, s.Member(3)], s.World.Nodes);
        s.Wait(10);

        Assert.Equal(before + 1, s.A.ReplicaOf(0).Voters.Groups[0].Configuration.Number);
        Assert.All(s.World.Nodes, node => Assert.False(node.ReplicaOf(0).Voters.Groups[0].HasPrimaries));
    }

    private static SimNode[] Holders(Story s) => [s.Member(4), s.Member(5)];

    /// <summary>Leaves E and F cut off. Returns what keeps the nodes from talking about voters.</summary>
    private static HeldMessages WriteInBriefRing(Story s, IEnumerable<SimNode> seenBy)
    {
        s.Wait(3);
        var held = s.World.Net.Hold(message => message.Content is VotersRequest or VotersReply);
        s.Prefer([s.Member(3), .. Holders(s)], seenBy);
        s.Wait(3);
        s.Split(Holders(s));
        Assert.True(s.Run(Holders(s)[0], "SET plain", Deciding.Never).IsAnswered);
        return held;
    }

    private static bool RefusesUntilHealed(Story s)
    {
        s.Wait(5);
        if (!s.Run(s.A, "GET").IsRefused) return false;

        s.Split();
        s.Wait(1);
        return s.Run(s.A, "GET").Text == "plain";
    }

    private static bool VotersWaitForTheWrite(Story s)
    {
        var held = WriteInBriefRing(s, seenBy: s.World.Nodes);
        s.Prefer([s.A, s.B, s.C], s.World.Nodes);
        held.Close();
        return RefusesUntilHealed(s);
    }

    private static bool RefusesWithoutReconfiguration(Story s, IEnumerable<SimNode> seenBy)
    {
        WriteInBriefRing(s, seenBy);
        s.Prefer([s.A, s.B, s.C], s.World.Nodes);
        s.Wait(1);
        return s.Run(s.A, "GET").IsRefused;
    }

    /// <summary>A, B and D are proposed as the successor before the brief ring, and are chosen after it.</summary>
    private static bool RingBeginsAfterTheHandover(Story s)
    {
        SimNode[] successor = [s.A, s.B, s.Member(3)];
        s.Wait(3);
        var acceptances = s.World.Net.Hold(message => message.Content is VotersReply { State.Groups: [{ Accepted: not null }] });
        s.Prefer(successor, s.World.Nodes);
        var held = WriteInBriefRing(s, seenBy: s.World.Nodes);
        Assert.NotEqual(0, acceptances.Count);

        s.Prefer(successor, s.World.Nodes);
        acceptances.Close();
        held.Close();
        return RefusesUntilHealed(s);
    }

    /// <summary>No voter can know that it must wait. It still asks the members that it reaches.</summary>
    private static bool NoVoterHasSeenTheRing(Story s)
    {
        WriteInBriefRing(s, seenBy: s.World.Nodes.Except([s.A, s.B, s.C]));
        var slow = s.World.Net.Hold(message => message.Content is PeerMessage);
        s.Split();

        s.Prefer([s.A, s.B, s.Member(3)], s.World.Nodes);
        var read = s.Begin(s.A, "GET");
        slow.Release();
        return s.Await(read).Text == "plain";
    }
}
