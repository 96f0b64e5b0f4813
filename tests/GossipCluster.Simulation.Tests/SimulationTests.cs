using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

public sealed class SimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void Seeds_keep_every_invariant() =>
        Seeds.Run(Seeds.AreLong ? 2000 : 500, Promise.OfDataTypes, (seed, trace) => new Simulation(SimPlan.Of(seed), trace));

    /// <summary>For development: every seed has a set that expires by covers. Otherwise only one in eight has.</summary>
    [Fact(Explicit = true)]
    public void Seeds_with_covers_keep_every_invariant() => Seeds.Run(200, Promise.OfDataTypes, (seed, trace) => new Simulation(
        SimPlan.Of(seed) with { Expires = true, UsesCovers = true, RetryWindow = TimeSpan.FromMilliseconds(seed % 3 == 0 ? 100 : 1000) },
        trace));

    [Slow]
    [Fact]
    public void Busy_counters_stay_exact_while_they_are_reset_and_folded() => Seeds.Run(
        Seeds.AreLong ? 400 : 100, Promise.OfCounters, (seed, trace) => new Simulation(SimPlan.Of(seed).WithBusyCounters(), trace));

    /// <summary>Two of three nodes are replaced by one. The two do not know that yet, and answer a read alone.</summary>
    [Fact]
    public void A_ring_shrinks_without_the_majority_of_its_nodes() =>
        Assert.Null(Simulation.BrokenBy(SimPlan.Of(7310145).WithBusyCounters()));

    /// <summary>The disk has five increments that the others have folded with later ones. The node deletes before it syncs.</summary>
    [Fact]
    public void A_delete_on_an_older_disk_leaves_a_fold_whole() =>
        Assert.Null(Simulation.BrokenBy(SimPlan.Of(16131866).WithBusyCounters()));

    /// <summary>A primary loses its disk, gets an older one before it starts, and answers a read alone.</summary>
    [Fact]
    public void An_older_disk_follows_an_empty_one() => Assert.Null(Simulation.BrokenBy(SimPlan.Of(9171358)));

    [Fact]
    public void Busy_counters_show_a_reset_that_ignores_folds() => Seeds.AssertAny(
        known: 121, seed => Simulation.BrokenBy(SimPlan.Of(seed, Mutant.ResetIgnoresFolds).WithBusyCounters()) is InvariantException);

    [Fact]
    public void A_restarted_node_needs_no_full_transfer()
    {
        // Without delays, messages keep their order, as on a real link.
        var plan = new SimPlan(1) { Nodes = 3, FirstMembers = 3, IsAutomatic = true, Loss = 0, Duplication = 0, DelayMax = 0 };
        var world = new Simulation(plan);
        foreach (var node in world.Nodes) node.Start();
        world.Advance(TimeSpan.FromSeconds(1));
        for (var i = 0; i < 100; i++)
        {
            world.Write(world.Nodes[i % 3], world.KeyOf(DataType.Set), DataType.Set, Operation.AddToSet($"x{i}"));
            world.Advance(TimeSpan.FromMilliseconds(10));
        }

        world.Advance(TimeSpan.FromSeconds(3));
        world.Nodes[0].Crash("is killed");
        world.Nodes[0].Start();
        world.Advance(TimeSpan.FromSeconds(5));

        Assert.DoesNotContain(world.Tally, count => count.Key == SimNode.TransferNeeded);
    }

    /// <summary>For development: prints which events occurred in 400 seeds, and how often.</summary>
    [Fact(Explicit = true)]
    public void Count_what_happens()
    {
        var all = Enumerable.Range(0, 400).AsParallel().SelectMany(seed =>
        {
            var world = new Simulation(SimPlan.Of(seed));
            world.Run();
            return world.Tally;
        });
        foreach (var what in all.GroupBy(entry => entry.Key, StringComparer.Ordinal).OrderBy(what => what.Key, StringComparer.Ordinal))
        {
            output.WriteLine($"{what.Sum(entry => entry.Value),8} {what.Key}");
        }
    }
}
