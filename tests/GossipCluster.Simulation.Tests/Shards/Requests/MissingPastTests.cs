using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>Writes whose coordinator cannot send all earlier changes of their key: rule 8 (causal order).</summary>
public sealed class MissingPastTests
{
    private const int KeyCount = 20;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_primary_that_was_refilled_while_another_was_dead_writes_with_fallbacks(bool restarts)
    {
        var world = new Scenario(nodes: 5);
        var (source, refilled) = (world[0], world[1]);
        for (var i = 0; i < KeyCount; i++) Increment(world, source, i);
        world.Pass(5);
        world.Crash(world[2]);
        world.LoseDisk(refilled);
        world.Start(refilled);
        world.Pass(10);

        world.Crash(source);
        if (restarts) Restart(world, refilled);
        world.Pass(3);

        Assert.False(Increment(world, refilled, 0).IsShort);
    }

    [Theory]
    [InlineData(100, 100_000)] // The log keeps only the keys.
    [InlineData(100_000, 4)] // It keeps neither.
    public void A_primary_whose_log_has_overflowed_writes_with_a_fallback_that_has_none_of_the_past(int logBytes, int logEntries)
    {
        var options = new ShardOptions { Replica = new ReplicaOptions { LogDeltaBytesMax = logBytes, LogEntriesMax = logEntries } };
        var world = new Scenario(nodes: 5, options: options);
        world.Crash(world[2]);
        world.Pass(3);
        for (var i = 0; i < KeyCount; i++) Increment(world, world[0], i);

        world.Crash(world[1]);
        world.Crash(world[3]);
        world.Pass(3);

        Assert.False(Increment(world, world[0], 0).IsShort);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)] // Reads would miss a write that only a fallback has acknowledged.
    public void A_write_that_needs_a_lagging_primary_brings_it_up_to_date(int nodes)
    {
        var world = new Scenario(nodes, options: new ShardOptions
        {
            Replica = new ReplicaOptions { LogEntriesMax = 4 },
            Repair = new RepairOptions { SyncInterval = TimeSpan.FromHours(1) },
        });
        world.Unheard(IncrementAll, by: world[2]);
        world.Crash(world[1]);
        world.Pass(3);

        Assert.False(Increment(world, world[0], 0).IsShort);
        Assert.Equal("2", world.Value(world[2], Scenario.KeyOf(0)));

        void IncrementAll()
        {
            for (var i = 0; i < KeyCount; i++) Increment(world, world[0], i);
        }
    }

    private static WriteReply.Written Increment(Scenario world, SimNode client, int key) =>
        Assert.IsType<WriteReply.Written>(world.WriteBy(client, Scenario.KeyOf(key), new Operation.Increment(1)));

    private static void Restart(Scenario world, SimNode node)
    {
        world.Crash(node);
        world.Start(node);
    }
}
