using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;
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

    private static Configuration ConfigurationAt(SimNode node) => node.ReplicaOf(0).Voters.GroupOf(VoterGroup.Common).Configuration;
}
