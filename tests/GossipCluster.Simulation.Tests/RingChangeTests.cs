using System.Collections.Concurrent;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Simulation.Tests;

public sealed class RingChangeTests
{
    [Slow]
    [Fact]
    public void Reads_include_all_acknowledged_writes_while_the_ring_changes_and_nodes_are_slow()
    {
        var missed = new ConcurrentBag<string>();
        Parallel.For(0, Seeds.AreLong ? 200 : LongTests.Cases(20), Seeds.OneThreadPerCore, seed =>
        {
            var run = new RingChangeRun(seed);
            run.Run();
            foreach (var (why, count) in run.Missed) missed.Add($"seed {seed}: {why}, {count} times");
        });

        Assert.Empty(missed);
    }
}
