using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.AntiEntropy;

/// <summary>After a change, the shards' own schedule brings every replica to rest.</summary>
public sealed class SyncScheduleTests
{
    [Fact]
    public void New_primaries_accept_removes_when_the_last_member_returns()
    {
        var world = new Scenario(nodes: 6);
        var (away, primary) = (world[2], world[3]);
        world.WriteBy(primary, world.Set, Operation.AddToSet("p"));
        world.PauseVoters();
        world.Crash(away);
        world.Change(ring => Enumerable.Range(0, 6).Aggregate(
            ring, (next, place) => next.WithWeight(world[place].Name, place < 3 ? RingMember.WeightMin : RingMember.WeightMax)));
        world.Pass(5);
        Assert.True(primary.Protocols[0].Role is { IsPrimary: true, IsUpToDate: true, HasSynced: false });

        world.Start(away);
        world.Pass(3);

        Assert.IsType<WriteReply.Written>(world.WriteBy(primary, world.Set, Operation.RemoveFromSet("p")));
    }

    [Fact]
    public void One_of_two_primaries_gets_its_ring_confirmed_after_it_has_lost_its_disk()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 2);
        var (a, b) = (world[0], world[1]);
        world.LoseDisk(b);
        world.Start(b);
        world.Sync(b, a);
        Assert.True(b.Protocols[0].Role is { HasSynced: true, IsUpToDate: true, IsRingConfirmed: false });

        world.End();

        Assert.True(b.Protocols[0].Role.IsRingConfirmed);
    }

    [Fact]
    public void A_sync_with_a_former_primary_ends_although_it_knows_only_the_old_names_of_its_changes()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 2);
        var (a, leaver, c) = (world[0], world[1], world[2]);
        world.Add(a, "p");
        world.Sync(leaver, a);
        leaver.Protocols[0].TrimLog();
        world.Crash(a);
        world.Start(a);
        world.Change(ring => ring.Without(leaver.Name));
        world.Sync(c, a);
        world.IdCompaction(a);
        Assert.Empty(a.ReplicaOf(0).Compactions.RetiredIds);
        var answers = world.Hold<PeerMessage.TransferNeeded>(leaver, a);
        world.Sync(a, leaver);
        Assert.Equal(1, answers.Count);

        answers.Deliver();
        world.Settle();

        Assert.Equal(0, answers.Count);
    }
}
