using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>A proposal that travels with its barrier (docs/deciding.md#early-drafts).</summary>
public sealed class EarlyDraftTests
{
    internal static readonly Dictionary<DecidingMutant, Func<Story, bool>> Stories = new()
    {
        [DecidingMutant.StoresAnyDraft] = PlainWriteIsSeen,
        [DecidingMutant.KeepsAnyDraft] = PlainWriteIsSeen,
        [DecidingMutant.DropsAnyDraft] = DraftInDoubtCountsOnce,
    };

    public static TheoryData<DecidingMutant> Mutants => [.. Stories.Keys];

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_story_ends_well_only_with_its_rule(DecidingMutant mutant)
    {
        Assert.True(Stories[mutant](new Story()));
        Assert.False(Stories[mutant](new Story(mutant)));
    }

    [Fact]
    public void A_lock_takes_two_requests_to_one_acceptor_and_a_refused_one_takes_one()
    {
        var s = new Story();
        var carrier = Agree(s);
        List<VoteStep> steps = [];
        s.World.Net.Hold(message =>
        {
            if (message.Content is VoteRequest request && message.To == carrier.Name) steps.Add(request.Step);

            // Otherwise the third acceptor could answer the commit first, and become the carrier.
            return message.Content is Vote && message.From != carrier.Name;
        });

        Assert.Equal("1", s.Run(s.A, "SETNX mine").Text);
        Assert.Equal("0", s.Run(s.A, "SETNX other").Text);

        Assert.Equal([VoteStep.Barrier, VoteStep.Commit, VoteStep.Barrier], steps);
    }

    [Fact]
    public void A_lock_that_was_refused_is_not_left_in_a_slot_by_a_repeated_barrier()
    {
        var s = new Story();
        Agree(s);
        s.B.DiskFault = DiskFault.IsSlow;
        new Call(s.World, "key", "SET plain", Deciding.Never).SendTo(s.B);
        s.Wait(.05);
        var basis = HideWritesFrom(s, s.B);
        var syncs = s.World.Net.Hold(message => message.Content is PeerMessage.SyncPart && message.To == s.B.Name);
        new Call(s.World, "other", "SET basis", Deciding.Never).SendTo(s.A);
        s.Wait(.05);
        var lost = s.World.Net.Hold(message =>
            message.Content is Vote vote && message.To == s.A.Name && message.From != s.A.Name
            && (message.From == s.C.Name || vote.Ballot.Slot is not null));

        var lockCall = s.Begin(s.A, "SETNX mine");
        s.B.DiskFault = DiskFault.None;
        basis.Release();
        syncs.Close();
        s.Wait(1.3);
        lost.Close();
        s.World.AdvanceUntil(() => lockCall.Reply is not null);
        s.CutOff(s.A);
        s.Wait(5);

        Assert.Equal(lockCall.Text == "1" ? "mine" : "plain", s.Run(s.B, "GET").Text);
    }

    [Fact]
    public void A_dropped_draft_runs_again_without_the_commands_that_a_slow_proposer_has_returned()
    {
        var s = new Story();
        Agree(s);
        var unheard = s.World.Net.Hold(message => message.Content is Vote && message.From == s.C.Name);
        var votes = s.World.Net.Hold(message => message.Content is Vote && message.From == s.B.Name);
        s.Begin(s.A, "SETNX first");
        var value = new string('x', 600_000);
        var calls = Enumerable.Range(0, 3)
            .Select(key => new Call(s.World, $"large{key}", $"SETNX {value}", Deciding.Always) { Timeout = TimeSpan.FromSeconds(10) })
            .ToList();
        foreach (var call in calls) call.SendTo(s.A);
        var hidden = s.World.Net.Hold(message => message.Content is PeerMessage && message.From == s.B.Name);
        new Call(s.World, "other", "SET plain", Deciding.Never).SendTo(s.B, new WriteQuorum(3, 1, 1, 0, 0));
        s.Wait(.2);
        votes.Release();
        s.Wait(.05);

        s.A.DiskFault = DiskFault.IsSlow;
        new Call(s.World, "slow", "SET plain", Deciding.Never).SendTo(s.A);
        s.Wait(1);
        s.A.DiskFault = DiskFault.None;
        hidden.Release();
        s.Wait(1);
        unheard.Close();

        Assert.All(calls, call => Assert.Equal("1", s.Await(call).Text));
    }

    /// <summary>Makes A the proposer of acceptors that have the same data. Returns the one that gets its drafts.</summary>
    private static SimNode Agree(Story s)
    {
        var slow = s.World.Net.Hold(message => message.Content is Vote && message.From == s.C.Name);
        s.Run(s.A, "SET first NX");
        s.Run(s.A, "DEL");
        s.Run(s.A, "GET");
        slow.Close();
        return s.B;
    }

    private static HeldMessages HideWritesFrom(Story s, params SimNode[] nodes) => s.World.Net.Hold(message =>
        message.Content is PeerMessage.Copies or PeerMessage.Offer && nodes.Any(node => node.Name == message.To));

    private static bool PlainWriteIsSeen(Story s)
    {
        Agree(s);
        HideWritesFrom(s, s.A);
        s.Run(s.B, "SET plain", Deciding.Never);

        return s.Run(s.A, "SETNX mine").Text == "0";
    }

    /// <summary>B stores the draft unheard, and C reports a write that it has missed. Then B leads for a while, and finishes it.</summary>
    private static bool DraftInDoubtCountsOnce(Story s)
    {
        Agree(s);
        var hidden = HideWritesFrom(s, s.A, s.B);
        new Call(s.World, "other", "SET plain", Deciding.Never).SendTo(s.C, new WriteQuorum(3, 1, 1, 0, 0));
        s.Wait(.01);
        hidden.Close();
        var unheard = s.World.Net.Hold(message => message.Content is Vote && message.From == s.B.Name && message.To == s.A.Name);
        var unsent = s.World.Net.Hold(message => message.From == s.A.Name && message.Content is VoteRequest { Step: not VoteStep.Barrier });
        var increment = s.Begin(s.A, "INCR");
        s.Wait(.1);

        s.Cut(s.A, s.B);
        var late = s.World.Net.Hold(message => message.Content is Vote && message.To == s.A.Name);
        s.Wait(.05);
        s.Run(s.B, "GET");
        foreach (var held in (HeldMessages[])[unheard, unsent, late]) held.Close();
        s.CutOff(null);
        s.Await(increment);
        return s.Run(s.A, "GET").Text == "1";
    }
}
