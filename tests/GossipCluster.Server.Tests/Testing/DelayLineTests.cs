using GossipCluster.Commands.Nodes;
using GossipCluster.Node.Testing;
using Microsoft.Extensions.Time.Testing;

namespace GossipCluster.Node.Tests.Testing;

public sealed class DelayLineTests
{
    [Fact]
    public async Task Items_arrive_in_order_and_their_delays_overlap()
    {
        var (clock, delivered) = (new TimerSignal(), new List<int>());
        var line = new DelayLine<int>(TimeSpan.FromSeconds(1), clock, delivered.Add);
        foreach (var item in (int[])[1, 2, 3]) await line.AddAsync(item);
        await clock.Started.Task;
        Assert.Empty(delivered);

        clock.Advance(TimeSpan.FromSeconds(1));
        await line.CompleteAsync();

        Assert.Equal([1, 2, 3], delivered);
    }

    [Fact]
    public void Only_frames_between_regions_are_delayed_or_cut()
    {
        var file = new DevFile(string.Empty, [])
        {
            Regions = [new([1, 2], IsCutOff: true), new([3], IsCutOff: false), new([4], IsCutOff: false)],
            Latency = TimeSpan.FromMilliseconds(80),
        };

        Assert.Equal((0, 40), (file.DelayBetween(1, 2).TotalMilliseconds, file.DelayBetween(3, 4).TotalMilliseconds));
        Assert.Equal((false, true, true, false), (file.IsCut(1, 2), file.IsCut(2, 3), file.IsCut(4, 1), file.IsCut(3, 4)));
    }

    /// <summary>A timer that starts after the clock has advanced would never fire.</summary>
    private sealed class TimerSignal : FakeTimeProvider
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Started.TrySetResult();
            return timer;
        }
    }
}
