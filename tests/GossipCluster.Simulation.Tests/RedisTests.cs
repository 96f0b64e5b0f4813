namespace GossipCluster.Simulation.Tests;

/// <summary>Redis commands in a cluster (docs/decisions/0043).</summary>
public sealed class RedisTests
{
    [Fact]
    public void Commands_take_effect_once_and_reads_show_them() => Seeds.Run(countDefault: 150, (seed, trace) =>
    {
        var run = new RedisRun(seed, trace: trace);
        return (Xunit.Record.Exception(run.Run), run.TraceText);
    });

    [Fact]
    public void Without_the_barrier_a_read_misses_an_acknowledged_write() =>
        Assert.Contains(Enumerable.Range(0, 400), seed => Xunit.Record.Exception(new RedisRun(3 * seed, Mutant.NoBarrier).Run)?.Message.Contains("without an acknowledged write", StringComparison.Ordinal) == true);
}
