using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Replication;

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

    private static Configuration ConfigurationAt(SimNode node) => node.ReplicaOf(0).Voters.GroupOf(VoterGroup.Common).Configuration;
}
