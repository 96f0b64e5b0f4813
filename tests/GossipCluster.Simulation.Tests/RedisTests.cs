using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <summary>Redis commands in a cluster.</summary>
public sealed class RedisTests
{
    [Fact]
    public void Commands_take_effect_once_and_reads_show_them() =>
        Seeds.Run(countDefault: 150, Promise.OfRedis, (seed, trace) => new RedisRun(seed, trace: trace));
}
