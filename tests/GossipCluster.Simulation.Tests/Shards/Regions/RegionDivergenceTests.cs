using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Simulation.Tests.Shards.Regions;

public sealed class RegionDivergenceTests
{
    private readonly RegionScenario _world = new();
    private int _written;

    [Slow]
    [Fact]
    public void A_cut_counts_each_change_once_until_the_other_region_has_it()
    {
        Write(region: 0, count: 5);
        _world.Pass(5);
        Assert.Equal((true, 0, TimeSpan.Zero), Lag(from: 0));

        _world.World.CutRegion(0);
        Write(region: 0, count: 7);
        Write(region: 1, count: 2);
        _world.Pass(1);
        Assert.Equal((7, 2), (Lag(from: 0).Changes, Lag(from: 1).Changes));
        _world.Pass(100);
        Assert.Equal((false, 7, TimeSpan.FromSeconds(100)), Lag(from: 0));

        _world.World.Net.HealAll();
        _world.Pass(5);
        Assert.Equal((true, 0, TimeSpan.Zero), Lag(from: 0));
        Assert.Equal((true, 0, TimeSpan.Zero), Lag(from: 1));
    }

    [Fact]
    public void The_next_primary_takes_over_the_count_and_the_age()
    {
        // The write that creates a key makes two changes.
        Write(region: 0, count: 1);
        _world.Pass(5);
        _world.World.CutRegion(0);
        Write(region: 0, count: 3);
        _world.Pass(1);
        Lag(from: 0);

        _world.Kill(_world[0, 0]);
        _world.Pass(20);

        Assert.Equal((false, 3, TimeSpan.FromSeconds(20)), Lag(from: 0, firstPlace: 1));
    }

    [Fact]
    public void A_region_is_not_behind_if_one_of_its_primaries_has_the_changes()
    {
        _world.Kill(_world[1, 0], _world[1, 1]);

        Write(region: 0, count: 3);
        _world.Pass(5);

        Assert.Equal((true, 0, TimeSpan.Zero), Lag(from: 0));
    }

    [Fact]
    public void A_ring_with_one_region_has_no_pairs() =>
        Assert.Empty(new RegionScenario(hasSecondRegion: false)[0, 0].Shard.Parts.Divergence.Measure().Regions);

    private void Write(int region, int count)
    {
        for (var i = 0; i < count; i++) _world.Add(_world[region, i % 4], $"e{_written++}");
    }

    private (bool IsReachable, long Changes, TimeSpan Age) Lag(int from, int firstPlace = 0)
    {
        var nodes = Enumerable.Range(0, 4).Skip(firstPlace).Select(place => _world[from, place]);
        var lag = Assert.Single(RegionLag.Sum(nodes.SelectMany(node => node.Shard.Parts.Divergence.Measure().Regions)));
        return (lag.IsReachable, lag.Changes, lag.Age);
    }
}
