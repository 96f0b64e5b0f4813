using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Tests.Shards.Hosting;

public sealed class RequestTimerTests
{
    private readonly InputClock _clock = new();

    [Fact]
    public void Each_wait_gets_its_time_and_idle_time_before_the_request_counts_for_nothing()
    {
        Pass(9000);
        var timer = new RequestTimer(_clock);

        Pass(3);
        timer.Enter(TimeUse.Disk);
        Pass(20, 20, 20, 5);
        timer.Enter(TimeUse.Peers);
        Pass(4);
        timer.Enter(TimeUse.Run);

        Assert.Equal("Disk 65, Peers 7", Show(timer));
    }

    [Fact]
    public void A_request_that_has_waited_for_another_gets_its_causes_and_its_call()
    {
        var other = new RequestTimer(_clock) { Call = 7 };
        other.Enter(TimeUse.Disk);
        Pass(10);
        var timer = new RequestTimer(_clock);
        Pass(10);

        timer.Follow(other);
        timer.Enter(TimeUse.Run);

        Assert.Equal(("Disk 10", 7UL), (Show(timer), timer.Call));
    }

    [Theory]
    [InlineData(TimeUse.Disk, "Queue 700, Disk 20")]
    [InlineData(TimeUse.Run, "Run 720")]
    public void A_shard_that_is_held_up_is_a_queue_unless_it_works_for_the_request(TimeUse seen, string times)
    {
        var timer = new RequestTimer(_clock);
        timer.Enter(TimeUse.Disk);

        Pass(20, 700);
        timer.Sample(seen);

        Assert.Equal(times, Show(timer));
        Assert.False(timer.IsSliced);
    }

    private static string Show(RequestTimer timer) =>
        string.Join(", ", Enum.GetValues<TimeUse>().Where(use => timer[use] != 0).Select(use => $"{use} {(int)Math.Round(timer[use])}"));

    private void Pass(params int[] gapsMs)
    {
        foreach (var gap in gapsMs) _clock.AdvanceTo(_clock.Now + TimeSpan.FromMilliseconds(gap));
    }
}
