using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Client.Tests.DataTypes;

public sealed class LeaseTimeTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(true, 3600, 0, 1)]
    [InlineData(false, 3600, 0, 3)]
    [InlineData(false, -3600, 0, 3)]
    [InlineData(false, 1, 2, 2)]
    public void The_range_covers_the_round_trip_and_the_age_of_a_date(bool isExact, int ahead, int earliest, int latest)
    {
        var clock = new FakeTimeProvider(Noon.AddSeconds(ahead));
        var time = new LeaseTime(clock);
        using var answer = new HttpResponseMessage { Headers = { Date = Noon } };
        if (isExact) answer.Headers.Add("GossipCluster-Time", "2027-01-01T12:00:00.0000000+00:00");

        clock.Advance(TimeSpan.FromSeconds(1));
        time.Reading.OnAnswer!(answer.Headers);

        Assert.Equal((Noon.AddSeconds(earliest), Noon.AddSeconds(latest)), (time.Earliest, time.Latest));
    }
}
