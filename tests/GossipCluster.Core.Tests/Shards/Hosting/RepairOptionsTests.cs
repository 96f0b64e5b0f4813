using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Tests.Shards.Hosting;

public sealed class RepairOptionsTests
{
    [Theory]
    [InlineData("00:00", "00:00", "12:00", true)]
    [InlineData("22:00", "06:00", "23:30", true)]
    [InlineData("22:00", "06:00", "05:59", true)]
    [InlineData("22:00", "06:00", "06:00", false)]
    [InlineData("01:00", "05:00", "03:00", true)]
    [InlineData("01:00", "05:00", "05:00", false)]
    [InlineData("01:00", "05:00", "00:59", false)]
    public void Replicas_that_seem_equal_are_compared_within_a_window_of_the_day(string from, string until, string time, bool isIn)
    {
        var options = new RepairOptions { SyncQuietFrom = Time(from), SyncQuietUntil = Time(until) };

        Assert.Equal(isIn, options.IsInWindow(new DateTimeOffset(2026, 2, 3, 0, 0, 0, TimeSpan.Zero) + Time(time)));

        static TimeSpan Time(string text) => TimeSpan.Parse(text, System.Globalization.CultureInfo.InvariantCulture);
    }
}
