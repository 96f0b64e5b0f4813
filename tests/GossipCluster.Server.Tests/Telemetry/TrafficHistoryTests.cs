using GossipCluster.Node.Telemetry;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Telemetry;

public sealed class TrafficHistoryTests
{
    [Fact]
    public void A_sample_has_the_requests_of_its_interval_and_is_kept_for_an_hour()
    {
        var clock = new FakeTimeProvider();
        using var history = new TrafficHistory(clock);
        for (var ms = 0; ms < 100; ms++) history.Count(isWrite: ms < 30, ms / 1000.0, hasFailed: ms < 5);
        for (var i = 0; i < 360; i++)
        {
            clock.Advance(TimeSpan.FromSeconds(10));
            history.Sample();
        }

        var first = history.Last(3600)[0];
        Assert.Equal((7, 3, 0.5), (first.ReadsPerSecond, first.WritesPerSecond, first.ErrorsPerSecond));
        Assert.InRange(first.P50Ms!.Value / 49, 0.95, 1.05);
        Assert.InRange(first.P99Ms!.Value / 98, 0.95, 1.05);

        clock.Advance(TimeSpan.FromSeconds(10));
        history.Sample();
        Assert.All(history.Last(7200), sample => Assert.Null(sample.P50Ms));
    }

    [Fact]
    public void A_node_has_clients_until_a_whole_interval_has_no_request()
    {
        var clock = new FakeTimeProvider();
        using var history = new TrafficHistory(clock);
        history.Count(isWrite: false, seconds: 0.001, hasFailed: false);
        Assert.True(history.HasClients);

        clock.Advance(TimeSpan.FromSeconds(10));
        history.Sample();
        Assert.True(history.HasClients);

        clock.Advance(TimeSpan.FromSeconds(10));
        history.Sample();
        Assert.False(history.HasClients);
    }

    [Fact]
    public void One_failure_right_after_a_pause_does_not_look_like_ten()
    {
        var clock = new FakeTimeProvider();
        using var history = new TrafficHistory(clock);
        clock.Advance(TimeSpan.FromSeconds(19));
        history.Sample();
        history.Count(isWrite: true, seconds: 9, hasFailed: true);

        foreach (var seconds in (int[])[1, 10])
        {
            clock.Advance(TimeSpan.FromSeconds(seconds));
            history.Sample();
        }

        Assert.Equal([0, 0.09], history.Last(3600).Select(sample => sample.ErrorsPerSecond));
    }
}
