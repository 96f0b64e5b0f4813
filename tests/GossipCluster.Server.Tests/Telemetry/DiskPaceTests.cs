using GossipCluster.Node.Telemetry;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Telemetry;

public sealed class DiskPaceTests
{
    [Theory]
    [InlineData(null, new double[0])]
    [InlineData(null, new[] { 9, 9, 0.002 })]
    [InlineData(1500L, new[] { 0.002, 1.5, 1.5, 9 })]
    [InlineData(null, new[] { 1.5, 1.5, 1.5, 0.002, 0.002, 0.002 })]
    public void A_disk_is_slow_while_most_of_its_last_writes_are(long? expected, double[] seconds)
    {
        var pace = new DiskPace(new FakeTimeProvider());

        Array.ForEach(seconds, pace.Add);

        Assert.Equal(expected, pace.SlowWriteMs);
    }

    [Fact]
    public void The_mean_shows_a_disk_that_hangs_between_quick_writes_and_then_its_recovery()
    {
        var clock = new FakeTimeProvider();
        var pace = new DiskPace(clock);
        Assert.Null(pace.MeanWriteMs);

        Array.ForEach([0.496, 0.001, 0.001, 0.001, 0.001], pace.Add);
        Assert.Equal(100, pace.MeanWriteMs!.Value, precision: 0);

        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(pace.MeanWriteMs);
        pace.Add(0.002);
        Assert.Equal(2, pace.MeanWriteMs!.Value, precision: 0);
    }

    [Fact]
    public void Old_writes_say_nothing_about_the_disk()
    {
        var clock = new FakeTimeProvider();
        var pace = new DiskPace(clock);
        Array.ForEach([1.5, 1.5, 1.5], pace.Add);

        clock.Advance(TimeSpan.FromMinutes(1));

        Assert.Null(pace.SlowWriteMs);
    }
}
