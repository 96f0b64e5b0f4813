using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;

namespace GossipCluster.Simulation.Tests;

public sealed class SimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void Seeds_keep_every_invariant()
    {
        var first = int.Parse(Environment.GetEnvironmentVariable("GOSSIPCLUSTER_FIRST_SEED") ?? "0", System.Globalization.CultureInfo.InvariantCulture);
        var count = int.Parse(Environment.GetEnvironmentVariable("GOSSIPCLUSTER_SEEDS") ?? (Environment.GetEnvironmentVariable("GOSSIPCLUSTER_LONG") == "1" ? "2000" : "500"), System.Globalization.CultureInfo.InvariantCulture);

        var failures = new System.Collections.Concurrent.ConcurrentBag<string>();
        Parallel.For(first, first + count, LowPriority.OneThreadPerCore, (seed, state) =>
        {
            try
            {
                Simulation.Run(SimPlan.Of(seed));
            }
            catch (InvariantException broken)
            {
                failures.Add(broken.Message);
                state.Stop();
            }
        });

        Assert.True(failures.IsEmpty, string.Join("\n\n", failures.OrderBy(text => text.Length).Take(1)));
    }

    /// <summary>Seeds that have found a fault.</summary>
    [Theory]
    [InlineData(97_160_143)] // A read used the clock of a digest whose names it did not know, and returned a removed element.
    [InlineData(97_400_574)] // A watcher got a removed element, because a note about the remove named it by a newer name.
    [InlineData(98_019_669)] // A removed element came back from a node that had left the ring, because only members were asked before the note about the remove was deleted.
    [InlineData(98_236_753)] // The checks did not know that a note hides what the same write did on another node.
    [InlineData(98_551_435)] // The checks did not know that the only disk with a compaction of ids was put back to an older copy, so nobody could translate a client's context.
    [InlineData(50_083)] // The checks expected data on a node that had left the ring and handed it to others.
    [InlineData(98_948_141)] // The checks excused a read only while no new primary had received the write from those that had left the ring, not while one of two had.
    [InlineData(99_161_955)] // The checks compared hash trees while the deletion of a note was on its way.
    [InlineData(99_359_118)] // A removed element came back, because its add ran for longer than the time for retries, and the id that its node had given it counted as settled.
    [InlineData(100_084_049)] // The checks did not know that an item belongs to a renewed key even if its own end is before its start.
    [InlineData(100_094_273)] // A watcher kept an expired key, because the expiry was reported before the shorter time to live was durable.
    [InlineData(101_034_994)] // The checks expected one node to have both dots of an earlier write. Each was superseded, and known to another node.
    [InlineData(101_207_502)] // A read returned a large key that had expired while the read waited for other replicas.
    [InlineData(101_598_784)] // A removed element came back, because a node outside the ring forwarded its add for longer than the time for retries.
    [InlineData(1_112)] // A replica that works in slices fell further and further behind, because it handled every repetition of a sync.
    [InlineData(101_634_772)] // Hints grew beyond their limit, because copies that had waited for long work were not checked again.
    [InlineData(101_635_922)] // A full transfer never ended, because the slices of each chunk took longer than the simulated sync-patience allowed.
    [InlineData(101_898_130)] // The simulated watcher took the end of an old catch-up for its position after a reset.
    [InlineData(101_912_832)] // A large key that was being encoded for a change feed counted as a request.
    [InlineData(101_916_554)] // A watcher never got a key, because the fallback that sent its catch-up dropped its data between two parts.
    [InlineData(101_887_430)] // The checks did not know that a remove which only renews its key relies on an earlier remove. That one was lost with both of its disks.
    public void Seeds_that_once_failed(int seed) => Simulation.Run(SimPlan.Of(seed));

    [Fact]
    public void A_restarted_node_needs_no_full_transfer()
    {
        var world = new Simulation(new SimPlan(1) { Nodes = 3, FirstMembers = 3, IsAutomatic = true, Loss = 0, Duplication = 0, DelayMax = 3, EventsMax = int.MaxValue });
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
