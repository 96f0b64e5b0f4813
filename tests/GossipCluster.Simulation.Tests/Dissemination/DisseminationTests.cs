using GossipCluster.Core.Cluster.Dissemination;

namespace GossipCluster.Simulation.Tests.Dissemination;

[Slow]
public sealed class DisseminationTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(DisseminationRoute.Direct)]
    [InlineData(DisseminationRoute.PubSub)]
    [InlineData(DisseminationRoute.Cooperative)]
    public void Every_route_reaches_every_node_with_and_without_loss(DisseminationRoute route)
    {
        foreach (var loss in (double[])[0, 0.01, 0.1])
        {
            var run = DisseminationRun.Stable(new DisseminationPlan(route, 100, loss) { ThroughBytes = true }, warming: 5, measured: 5);
            Show(run);

            Assert.All(run.Warming.Concat(run.Measured), spread => Assert.True(run.World.ReachedAll(spread)));
            Assert.All(run.Warming.Concat(run.Measured), spread => Assert.Equal(0, spread.Repeated));
        }
    }

    [Fact]
    public void A_tree_of_a_thousand_nodes_sends_hardly_any_redundant_payloads()
    {
        var run = DisseminationRun.Stable(new DisseminationPlan(DisseminationRoute.Cooperative, 1_000), measured: 5);
        Show(run);

        Assert.Equal(1, run.World.OverlayCount());
        Assert.All(run.Measured, spread => Assert.True(run.World.ReachedAll(spread)));
        Assert.InRange(run.Measured.Average(spread => spread.Redundancy), 0, 0.1);
        Assert.All(run.Measured, spread => Assert.True(spread.Time < TimeSpan.FromSeconds(1), $"{spread.Time}"));
        Assert.All(run.World.Live, place => Assert.InRange(run.World.NeighborsOf(place).Count(), 1, HyParView.ActiveMax));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(1_000)]
    public void If_a_tenth_of_the_nodes_fails_at_once_the_others_are_reached_within_two_seconds(int nodes)
    {
        var run = DisseminationRun.Deaths(new DisseminationPlan(DisseminationRoute.Cooperative, nodes));
        Show(run);

        Assert.Equal(1, run.World.OverlayCount());
        Assert.All(run.Measured, spread => Assert.True(run.World.ReachedAll(spread)));
        Assert.All(run.Measured, spread => Assert.True(spread.Time < TimeSpan.FromSeconds(2), $"{spread.Time}"));
        Assert.InRange(run.Measured[^1].Redundancy, 0, 0.1);
        Assert.All(run.World.Live, place => Assert.All(run.World.NeighborsOf(place), peer => Assert.Contains(peer, run.World.Live)));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(1_000)]
    public void Two_halves_reconnect_after_a_network_split(int nodes)
    {
        var run = DisseminationRun.CutAndHealed(new DisseminationPlan(DisseminationRoute.Cooperative, nodes));
        Show(run);

        Assert.Equal(1, run.World.OverlayCount());
        Assert.All(run.Measured, spread => Assert.True(run.World.ReachedAll(spread)));
        Assert.All(run.Measured.Skip(2), spread => Assert.True(spread.Time < TimeSpan.FromSeconds(2), $"{spread.Time}"));
        Assert.InRange(run.Measured[^1].Redundancy, 0, 0.1);
    }

    [Fact]
    public void A_thousand_nodes_are_reached_although_a_tenth_of_all_messages_is_lost()
    {
        var run = DisseminationRun.Stable(new DisseminationPlan(DisseminationRoute.Cooperative, 1_000, Loss: 0.1), warming: 5, measured: 3);
        Show(run);

        Assert.Equal(1, run.World.OverlayCount());
        Assert.All(run.Measured, spread => Assert.True(run.World.ReachedAll(spread)));
    }

    [Fact]
    public void The_tree_survives_twenty_publishers_at_once()
    {
        var run = DisseminationRun.Crowd(new DisseminationPlan(DisseminationRoute.Cooperative, 300));
        Show(run);

        Assert.All(run.Measured, spread => Assert.True(run.World.ReachedAll(spread)));
        Assert.InRange(run.Measured.Average(spread => spread.Redundancy), 0, 0.1);
    }

    /// <summary>Tests the test: messages are lost, and only digests recover them.</summary>
    [Fact]
    public void Without_digests_lost_messages_do_not_reach_all_nodes()
    {
        var run = DisseminationRun.Stable(new DisseminationPlan(DisseminationRoute.Direct, 100, Loss: 0.1) { ExchangeInterval = TimeSpan.FromDays(1) }, warming: 0, measured: 2);

        Assert.DoesNotContain(run.Measured, run.World.ReachedAll);
    }

    /// <summary>A few separated nodes are found like half of the network, because each of them knows members of the other side.</summary>
    [Fact]
    public void A_small_group_reconnects_after_a_network_split()
    {
        var world = new DisseminationWorld(new DisseminationPlan(DisseminationRoute.Cooperative, 200));
        world.Start();
        world.RunFor(TimeSpan.FromSeconds(5));
        world.Cut((one, other) => one < 8 != other < 8);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.InRange(world.OverlayCount(), 2, 9);

        // A digest brings the message to the other side, and the node that receives it asks for a link.
        world.Heal();
        world.PublishAnywhere();
        world.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(1, world.OverlayCount());
        Assert.True(world.ReachedAll(world.Measure(within: TimeSpan.FromSeconds(2), after: TimeSpan.Zero)));
    }

    [Fact]
    public void The_same_seed_gives_the_same_run()
    {
        var plan = new DisseminationPlan(DisseminationRoute.Cooperative, 60, Loss: 0.05, Seed: 7);

        Assert.Equal(Fingerprint(), Fingerprint());

        (long, Traffic) Fingerprint()
        {
            var run = DisseminationRun.Deaths(plan);
            return (run.World.EventCount, run.World.Traffic);
        }
    }

    [Fact]
    public void A_node_that_restarts_is_a_neighbour_only_with_its_new_incarnation()
    {
        var world = new DisseminationWorld(new DisseminationPlan(DisseminationRoute.Cooperative, 20));
        world.Start();
        world.RunFor(TimeSpan.FromSeconds(5));
        var before = world.Publish(3);
        world.RunFor(TimeSpan.FromSeconds(1));

        world.Restart(3);
        world.RunFor(TimeSpan.FromSeconds(5));
        var after = world.Publish(3);
        world.RunFor(TimeSpan.FromSeconds(3));

        Assert.True(world.ReachedAll(before));
        Assert.True(world.ReachedAll(after));
        Assert.Equal(2ul, after.Id.Origin.Epoch);
        Assert.NotEmpty(world.NeighborsOf(3));
        Assert.All(world.Live, place => Assert.DoesNotContain(before.Id.Origin, world.Views(place).Active.Concat(world.Views(place).Passive)));
    }

    private void Show(DisseminationRun run) => output.WriteLine(DisseminationReport.Row(run));
}
