using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>A node may forward a write to several primaries. It gives the write an id, so that the write takes effect once.</summary>
public sealed class WritesTests
{
    [Fact]
    public void An_add_that_a_member_forwards_for_longer_than_the_retry_window_stays_removed()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 2);

        RemoveBetweenTwoAttemptsOfAnAdd(world, forwarder: world[2]);

        Assert.Equal("{}", world.Value(world[1]));
        world.End();
    }

    [Fact]
    public void An_add_that_a_node_outside_the_ring_forwards_for_longer_than_the_retry_window_stays_removed()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 2, members: 2);

        RemoveBetweenTwoAttemptsOfAnAdd(world, forwarder: world.Nodes[2]);

        Assert.Equal("{}", world.Value(world[1]));
        world.End();
    }

    /// <summary>The first primary applies an add, but its answer is lost. The second one gets the add after the retry window.</summary>
    private static void RemoveBetweenTwoAttemptsOfAnAdd(Scenario world, SimNode forwarder)
    {
        var (first, second) = (world[0], world[1]);
        var lostAnswer = world.Hold<CoordinationMessage.Relayed>(first, forwarder);
        var secondAttempt = world.Hold<CoordinationMessage.Forward>(forwarder, second);
        var add = world.AddBy(forwarder, "p", timeout: TimeSpan.FromMinutes(1));
        world.Settle();
        Assert.True(world.Remove(first, "p", world.Read(first)).IsAcknowledged);

        // The first round finds out what is settled. The second one deletes the notes about settled writes.
        world.PassRetryWindow();
        world.TrySettle(first);
        world.TrySettle(first);
        world.Sync(second, first);

        // The held attempt is refused as late. The forwarder sends a new one when it loses the first primary.
        secondAttempt.Release();
        world.Settle();
        world.Cut(forwarder, first);
        world.Settle();
        Assert.NotNull(add.Outcome);
        lostAnswer.Close();
    }
}
