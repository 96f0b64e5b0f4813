using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Sequences of faults that random runs seldom find. Each returns true if the promise was kept.</summary>
public sealed class StoryTests
{
    internal static readonly Dictionary<DecidingMutant, Func<Story, bool>> All = new()
    {
        [DecidingMutant.NoBarrier] = PlainWriteIsSeen,
        [DecidingMutant.NoPast] = WhatWasSeenStays,
        [DecidingMutant.EarlyAnswer] = PlainCommandSeesDecision,
        [DecidingMutant.ExpiredStays] = LeaseStaysOver,
        [DecidingMutant.NoRecovery] = SlotOutlastsRestart,
        [DecidingMutant.OldestSlot] = SlotOutlastsRestart,
        [DecidingMutant.JoinsAtOnce] = LostVoteRemovesNothing,
        [DecidingMutant.NoOpening] = OldProposalStaysEnded,
        [DecidingMutant.SlotInMemory] = SlotOutlastsRestart,
        [DecidingMutant.PromiseInMemory] = PromiseOutlastsRestart,
        [DecidingMutant.EmptyDiskKeepsPlace] = EmptyDiskDoesNotVote,
        [DecidingMutant.RestartWithoutRecovery] = OldCopyWaitsForItsPeers,
        [DecidingMutant.CompactsOpenId] = LateIncrementCountsOnce,
        [DecidingMutant.SettlesOpenSlot] = SlowRenewalKeepsItsKey,
        [DecidingMutant.NoRegionClock] = s => WriteOutsideHomeIsSeen(s, Deciding.Never, Deciding.Always),
        [DecidingMutant.AnswerOvertakesChange] = s => WriteOutsideHomeIsSeen(s, Deciding.Always, Deciding.Never),
    };

    public static TheoryData<DecidingMutant> Mutants => [.. All.Keys];

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_story_ends_well_only_with_its_rule(DecidingMutant mutant)
    {
        Assert.True(All[mutant](new Story(change: Change)));
        Assert.False(All[mutant](new Story(mutant, Change)));

        // The next increment adds up compacted shares only if they have no chains.
        SimPlan Change(SimPlan plan) => mutant switch
        {
            DecidingMutant.NoRegionClock or DecidingMutant.AnswerOvertakesChange => Story.TwoRegions(plan),
            DecidingMutant.CompactsOpenId => plan with { HasOlderCounters = true },
            _ => plan,
        };
    }

    /// <summary>The exception in docs/reference/exceptions.md: A has forgotten its vote, and only B could tell it.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void An_old_copy_of_a_disk_sells_again_only_while_a_peer_is_away(bool isPeerAway, bool sellsTwice)
    {
        var s = new Story(change: plan => plan with { HasLimits = true });
        s.A.Backup = s.A.Disk.Copy();
        s.CutOff(s.C);
        Assert.True(SellsTheOnlyOne());

        s.World.Restore(s.A);
        s.CutOff(isPeerAway ? s.B : null);
        s.Restart(s.A);

        Assert.Equal(sellsTwice, SellsTheOnlyOne());

        bool SellsTheOnlyOne()
        {
            var sale = s.World.Write(s.A, Key.Of("limits", "b", "seat"), DataType.Limit, new Operation.ChangeLimit(-1, 1));
            s.World.AdvanceUntil(() => sale.Reply is not null);
            return sale.IsAcknowledged;
        }
    }

    [Fact]
    public void A_vote_that_arrives_after_the_loss_of_its_disk_still_holds() => Assert.True(VoteOutlastsItsDisk(new Story()));

    /// <summary>A deletes a key in vain, while B renews it.</summary>
    private static bool LostVoteRemovesNothing(Story s)
    {
        s.Begin(s.A, "SET mine");
        var lost = s.Hold(s.A, VoteStep.Accept);
        s.Begin(s.A, "DEL");
        s.CutOff(s.A);
        var renewal = s.Run(s.B, "PEXPIRE 60000");

        lost.Close();
        s.CutOff(null);
        return (renewal.Text, s.Run(s.A, "GET").Text) is ("1", "mine");
    }

    private static bool PlainWriteIsSeen(Story s)
    {
        s.Begin(s.A, "SET 1");
        s.World.Net.Hold(message => message.To == s.A.Name && message.Content is PeerMessage.Copies);
        s.Run(s.B, "SET 2", Deciding.Never);
        return s.Run(s.A, "GET").Text == "2";
    }

    private static bool WriteOutsideHomeIsSeen(Story s, Deciding ofWrite, Deciding ofRead)
    {
        s.Run(s.Member(4), "SET old");
        var slow = s.World.Net.Hold(message => message.Content is PeerMessage.Relay);
        var write = new Call(s.World, "key", "SET new", ofWrite).SendTo(s.Member(4));
        Call? read = null;

        for (var step = 0; step < 50; step++)
        {
            s.Wait(.01);
            if (step == 18) slow.Release();
            if (write.IsAnswered) read ??= new Call(s.World, "key", "GET", ofRead).SendTo(s.Member(4));
        }

        return read?.Text == "new";
    }

    private static bool WhatWasSeenStays(Story s)
    {
        s.World.Net.Hold(message => message.Content is PeerMessage.Copies);
        s.Run(s.A, "SET 1", Deciding.Never, new WriteQuorum(3, 1, 1, 0, 0));
        var first = s.Run(s.A, "GET");
        s.CutOff(s.A);
        return (first.Text, s.Run(s.B, "GET").Text) is ("1", "1");
    }

    private static bool PlainCommandSeesDecision(Story s)
    {
        var slow = s.Hold(s.A, VoteStep.Commit);
        var set = s.Begin(s.A, "SET 1");
        slow.Close();
        s.Await(set);
        s.CutOff(s.A);
        return s.Run(s.B, "GET", Deciding.Never).Text == "1" || s.Run(s.C, "GET", Deciding.Never).Text == "1";
    }

    private static bool LeaseStaysOver(Story s)
    {
        s.B.ClockBehind = TimeSpan.FromSeconds(1);
        s.Begin(s.A, "SET mine PX 50");
        var first = s.Run(s.A, "GET");
        s.CutOff(s.A);
        return (first.Text, s.Run(s.B, "GET").Text) is ("", "");
    }

    private static bool OldProposalStaysEnded(Story s)
    {
        s.Run(s.A, "SET 1");
        s.Wait(3);
        var ghost = s.Hold(s.A, VoteStep.Accept);
        s.Begin(s.A, "SET 2");
        s.CutOff(s.A);
        ghost.Close();

        var opening = s.Hold(s.B, VoteStep.Accept);
        var read = s.Begin(s.B, "GET");
        opening.Close();
        s.Await(read);
        s.CutOff(s.B);
        return (read.Text, s.Run(s.A, "GET").Text) is ("1", "1");
    }

    /// <summary>Only A and B have stored a proposal, and only A has written it.</summary>
    private static bool SlotOutlastsRestart(Story s)
    {
        s.Run(s.A, "SET 1");
        s.Hold(s.A, VoteStep.Accept, to: s.C);
        s.Hold(s.A, VoteStep.Commit);
        s.Begin(s.A, "SET 2");
        s.CutOff(s.A);
        s.Restart(s.B);
        return s.Run(s.B, "GET").Text == "2";
    }

    /// <summary>C promises B a term and restarts. Then it gets a proposal of the term before, which B has not found.</summary>
    private static bool PromiseOutlastsRestart(Story s)
    {
        s.Run(s.A, "SET 1");
        s.Cut(s.A, s.B);
        var (old, opening) = (s.Hold(s.A, VoteStep.Accept), s.Hold(s.B, VoteStep.Accept));
        s.Begin(s.A, "SET 2");
        s.Begin(s.B, "GET");
        s.World.Net.Cut(s.B.Name, s.C.Name);
        s.Restart(s.C);

        s.World.Net.Hold(message => message.Content is VoteRequest { Step: VoteStep.Prepare });
        old.Close();
        s.Wait(2);
        return opening.Count > 0 && s.Run(s.A, "GET", Deciding.Never).Text == "1";
    }

    /// <summary>The vote of B reaches A after B has lost its disk and become a voter again.</summary>
    private static bool VoteOutlastsItsDisk(Story s)
    {
        s.Run(s.A, "SET 1");
        s.Hold(s.A, VoteStep.Accept, to: s.C);
        var proposal = s.Hold(s.A, VoteStep.Accept, to: s.B);
        s.Begin(s.A, "SET 2");
        var vote = s.World.Net.Hold(message => message.Content is Vote);
        proposal.Deliver();
        s.Wait(.02);

        s.World.LoseDisk(s.B);
        s.B.Start();
        s.Wait(1.2);
        vote.Release();
        s.Wait(.02);
        s.CutOff(s.A);
        return s.Run(s.B, "GET").Text == "2";
    }

    private static bool EmptyDiskDoesNotVote(Story s)
    {
        s.CutOff(s.C);
        s.Run(s.A, "SET mine NX");
        s.World.LoseDisk(s.B);
        s.CutOff(s.A);
        s.Restart(s.B);
        return s.Run(s.B, "SET yours NX").IsRefused;
    }

    /// <summary>B is reachable but slow, and only it still has the lock.</summary>
    private static bool OldCopyWaitsForItsPeers(Story s)
    {
        s.A.Backup = s.A.Disk.Copy();
        s.CutOff(s.C);
        s.Run(s.A, "SET mine NX");
        s.World.Restore(s.A);
        var slow = s.World.Net.Hold(message => message.From == s.B.Name);
        s.A.Start();
        s.CutOff(null);

        var second = s.Begin(s.A, "SET yours NX GET");
        slow.Release();
        return s.Await(second).Text == "mine";
    }

    /// <summary>A proposal replaces a share of a retired id. A plain increment must not replace the same share first.</summary>
    private static bool LateIncrementCountsOnce(Story s)
    {
        s.Run(s.A, "INCRBY 100");
        var proposal = s.Hold(s.A, VoteStep.Accept);
        s.Begin(s.A, "INCRBY 10");
        s.A.Crash("is killed");
        proposal.Release();

        var terms = s.World.Net.Hold(message => message.Content is VoteRequest);
        s.Restart(s.A);
        s.Wait(5);
        s.Run(s.A, "INCR", Deciding.Never);
        terms.Close();
        s.Wait(5);
        return s.Run(s.A, "GET").Text == "111";
    }

    private static bool SlowRenewalKeepsItsKey(Story s)
    {
        s.Run(s.A, "SET mine PX 200");
        var slow = s.Hold(s.A, VoteStep.Accept);
        var renewal = s.Begin(s.A, "PEXPIRE 60000");
        for (var round = 0; round < 3; round++)
        {
            s.Wait(.2);
            s.A.Do(shard => shard.Parts.Reclaiming.DeleteExpired());
            s.A.Run(0, protocol => protocol.Settling.StartRound());
        }

        slow.Release();
        return (s.Await(renewal).Text, s.Run(s.A, "GET").Text) is ("1", "mine");
    }
}
