namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>A share of a counter includes the earlier ones. A replica that misses one must not count the shares around it.</summary>
public sealed class CounterGapTests
{
    [Fact]
    public void A_replica_that_has_missed_an_increment_counts_no_earlier_one_twice()
    {
        var world = WithGap();

        Assert.Equal("3", world.Value(world[1], world.Counter));
        world.End();
        Assert.Equal("3", world.Value(world[1], world.Counter));
    }

    [Fact]
    public void Joined_increments_count_no_earlier_one_twice_either()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, logEntriesMax: 3);
        world.Increment(world[0]);
        for (var i = 0; i < 6; i++) world.Unheard(() => world.Increment(world[0]), by: world[1]);

        world.Increment(world[0]);

        Assert.Equal("8", world.Value(world[1], world.Counter));
        world.End();
        Assert.Equal("8", world.Value(world[1], world.Counter));
    }

    [Fact]
    public void No_increment_counts_twice_after_the_only_copy_of_a_later_one_is_lost()
    {
        var world = WithGap();

        world.LoseDisk(world[0]);
        world.End();

        Assert.Equal("3", world.Value(world[1], world.Counter));
    }

    [Fact]
    public void A_share_without_a_chain_waits_for_the_one_before_it()
    {
        var world = WithGap(hasOlderCounters: true);

        Assert.Equal("1", world.Value(world[1], world.Counter));
        world.End();
        Assert.Equal("3", world.Value(world[1], world.Counter));
    }

    /// <summary>The second of three increments reaches no other node, and has left the log when the third one is sent.</summary>
    private static Scenario WithGap(bool hasOlderCounters = false)
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, logEntriesMax: 1, sendsEarly: false, hasOlderCounters: hasOlderCounters);
        world.Increment(world[0]);
        world.Unheard(() => world.Increment(world[0]));
        world.WithoutCatchUp(() => world.Increment(world[0]));
        return world;
    }
}
