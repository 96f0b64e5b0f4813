using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Tests.Rules;

public sealed class SyncPaceTests
{
    private readonly SyncPace _pace = new(TimeSpan.FromSeconds(25), retryDelayMax: TimeSpan.FromSeconds(3));

    [Fact]
    public void Pauses_double_up_to_the_limit_and_start_over_after_a_success()
    {
        Assert.Equal([0.5, 1, 2, 3, 3], Enumerable.Range(0, 5).Select(_ => _pace.Failed(null, jitter: 1).TotalSeconds).ToArray());
        _pace.Succeeded();
        Assert.Equal(0.25, _pace.Failed(null, jitter: 0).TotalSeconds);
    }

    [Fact]
    public void Polls_stay_below_a_timeout_and_grow_again_when_it_is_gone()
    {
        var cuts = 0;
        for (var poll = 0; poll < 100; poll++)
        {
            if (_pace.WaitSeconds >= 10) cuts++;
            if (_pace.WaitSeconds >= 10) _pace.PollWasCut();
            else _pace.PollEnded();
        }

        Assert.Equal((3, 9), (cuts, _pace.WaitSeconds));
        for (var poll = 0; poll < 30; poll++) _pace.PollEnded();
        Assert.Equal(25, _pace.WaitSeconds);
    }

    [Theory]
    [InlineData(60, 60.5)]
    [InlineData(int.MaxValue, 600.5)]
    public void The_server_can_ask_for_a_pause_of_up_to_ten_minutes(int asked, double seconds) =>
        Assert.Equal(seconds, _pace.Failed(TimeSpan.FromSeconds(asked), jitter: 1).TotalSeconds);
}
