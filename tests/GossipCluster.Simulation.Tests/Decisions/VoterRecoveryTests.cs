using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Decisions;

public sealed class VoterRecoveryTests
{
    [Fact]
    public void A_restarted_voter_does_not_wait_for_changes_that_were_lost_with_a_disk()
    {
        var world = new Simulation(new SimPlan(Seed: 1)
        {
            Nodes = 3, FirstMembers = 3, IsAutomatic = true, Deciding = DecidingMutant.None, Loss = 0, Duplication = 0, DelayMax = 0,
        });
        world.StartAll();
        var loser = world.Nodes[0];
        var restarted = world.Nodes[1];
        var held = world.Net.Hold(message => message.Content is PeerMessage && message.From == loser.Name);
        Assert.Equal(1, world.Increment(loser, world.KeyOf(DataType.Counter)));
        restarted.Crash("is killed");
        restarted.Start();
        world.Advance(TimeSpan.FromMilliseconds(500));
        var before = ConfigurationAt(restarted).Number;

        world.LoseDisk(loser);
        held.Close();
        loser.Start();

        Assert.True(world.AdvanceUntil(() => ConfigurationAt(restarted).Number > before, TimeSpan.FromSeconds(3)));
        Assert.Equal(loser.ReplicaOf(0).Voters.Disk, ConfigurationAt(restarted).DiskOf(loser.Name));
    }

    [Fact]
    public void A_restarted_voter_does_not_wait_for_changes_that_the_old_copy_of_a_disk_lacks()
    {
        var s = new Story(change: plan => plan with { Nodes = 3 });
        s.C.Backup = s.C.Disk.Copy();
        s.C.Backup.IsKnownAsOldCopy = true;
        var held = s.World.Net.Hold(message => message.Content is PeerMessage && message.From == s.C.Name);
        s.Run(s.C, "SET lost", Deciding.Never, new WriteQuorum(N: 3, W: 1, Dw: 1, Pw: 0, NodeConfirms: 0));
        s.A.Crash("is killed");
        s.A.Start();
        s.Wait(.5);
        s.World.Restore(s.C);
        held.Close();
        s.C.Start();
        s.Wait(2);
        Assert.False(Votes(s.A));

        s.Begin(s.A, "GET");

        Assert.True(Votes(s.A));
    }

    [Fact]
    public void A_report_of_the_standing_starts_no_sync_but_a_decision_does()
    {
        var s = new Story();
        s.A.Crash("is killed");
        s.Wait(.1);
        s.Run(s.B, "SET mine");
        s.Wait(5);
        foreach (var node in s.World.Nodes) node.HasFullSyncQueue = true;
        var syncs = s.World.Net.Hold(message => message.Content is PeerMessage.SyncRequest && message.From == s.A.Name);
        s.A.Start();
        s.Wait(2.5);
        var before = syncs.Count;

        s.A.Do(shard => Assert.Equal(1, shard.Parts.Divergence.Count().NonVoters));
        s.Wait(.1);
        Assert.Equal(before, syncs.Count);

        s.Begin(s.A, "GET");
        Assert.NotEqual(before, syncs.Count);
    }

    [Fact]
    public void New_and_restarted_primaries_become_voters_without_a_decision()
    {
        var s = new Story(change: Story.SixMembers);
        s.A.Crash("is killed");
        s.Run(s.B, "SET mine", Deciding.Never);

        s.A.Start();
        s.Prefer([s.A, s.Member(3), s.Member(4)], s.World.Nodes);
        s.Wait(10);

        Assert.All(s.World.Nodes, node => Assert.Equal(0, node.Shard.Parts.Divergence.Count().NonVoters));
    }

    [Fact]
    public void A_restarted_voter_fetches_what_it_has_missed_at_once_if_no_majority_forms_without_it()
    {
        var s = WithMissedDecision();
        s.A.Start();
        s.Wait(.3);
        s.C.Crash("is killed");
        s.Wait(.05);

        var call = s.Run(s.B, "GET");

        Assert.Equal("mine", call.Text);
        Assert.InRange(call.End - call.Start, TimeSpan.Zero, TimeSpan.FromMilliseconds(300));
    }

    [Fact]
    public void A_restarted_voter_asks_less_and_less_often_for_changes_that_are_on_their_way()
    {
        var s = WithMissedDecision();
        var parts = s.World.Net.Hold(message => message.Content is PeerMessage.SyncPart && message.To == s.A.Name);
        s.A.Start();
        s.Wait(2.1);
        var before = parts.Count;

        for (var i = 0; i < 30; i++) s.Begin(s.A, "GET");

        // In 3 s: at 0, 0.1, 0.3, 0.7, 1.5 and 2.3 s, from each of the two other voters.
        Assert.InRange(parts.Count - before, 2, 12);
        parts.Release();
        s.Wait(.1);
        Assert.True(Votes(s.A));
    }

    [Fact]
    public void A_restarted_voter_that_is_slow_itself_does_not_take_the_others_for_away()
    {
        var s = WithMissedDecision();
        var mailbox = s.World.Net.Hold(message => message.Content is VotersReply && message.To == s.A.Name);
        s.A.TickInterval = TimeSpan.FromSeconds(1);

        s.A.Start();
        s.Wait(4);

        Assert.NotEqual(0, mailbox.Count);
        Assert.False(Votes(s.A));
    }

    [Theory]
    [InlineData(10, 2.1)]
    [InlineData(1000, 9)]
    public void A_restarted_voter_does_not_wait_for_ever_for_a_silent_one(int tickMilliseconds, double seconds)
    {
        var s = WithMissedDecision();
        s.World.Net.Hold(message => message.From == s.C.Name);
        s.A.TickInterval = TimeSpan.FromMilliseconds(tickMilliseconds);

        s.A.Start();
        s.Wait(seconds);

        Assert.True(Votes(s.A));
    }

    /// <summary>A is down and has missed a decision. Only a pull will bring it, as if repairs were at their slowest.</summary>
    private static Story WithMissedDecision()
    {
        var s = new Story(change: plan => plan with { Nodes = 3 });
        s.A.Crash("is killed");
        s.Wait(.1);
        s.Run(s.B, "SET mine");
        s.Wait(5);
        foreach (var node in s.World.Nodes) node.HasFullSyncQueue = true;
        return s;
    }

    private static bool Votes(SimNode node) => node.Shard.Parts.Divergence.Count().NonVoters == 0;

    private static Configuration ConfigurationAt(SimNode node) => node.ReplicaOf(0).Voters.GroupOf(VoterGroup.Common).Configuration;
}
