using Akka.Actor;
using Akka.TestKit.Xunit;
using GossipCluster.Actors.Configuration;

namespace GossipCluster.Actors.Tests.Configuration;

public sealed class DueTimeSchedulerTests : TestKit
{
    public DueTimeSchedulerTests()
        : base("akka { loglevel = OFF, scheduler.implementation = \"GossipCluster.Actors.Configuration.DueTimeScheduler, GossipCluster.Actors\" }")
    {
    }

    [Fact]
    public async Task A_timer_sends_when_it_is_due_and_never_early()
    {
        var started = TimeProvider.System.GetTimestamp();
        Sys.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(60), TestActor, "late", ActorRefs.NoSender);
        Sys.Scheduler.ScheduleTellOnce(TimeSpan.Zero, TestActor, "at once", ActorRefs.NoSender);

        await ExpectMsgAsync("at once");
        await ExpectMsgAsync("late");
        Assert.True(TimeProvider.System.GetElapsedTime(started) >= TimeSpan.FromMilliseconds(60));
    }

    [Fact(DisplayName = "A timer can be set for a hundred years, although a thread can wait for 24 days at most")]
    public async Task A_timer_can_be_set_for_a_hundred_years()
    {
        Sys.Scheduler.ScheduleTellOnce(TimeSpan.FromDays(36_500), TestActor, "never", ActorRefs.NoSender);

        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(50));
    }

    [Fact]
    public async Task A_repeating_timer_runs_until_it_is_cancelled()
    {
        var cancel = Sys.Scheduler.ScheduleTellRepeatedlyCancelable(TimeSpan.Zero, TimeSpan.FromMilliseconds(10), TestActor, "beat", ActorRefs.NoSender);

        for (var beat = 0; beat < 5; beat++) await ExpectMsgAsync("beat");
        cancel.Cancel();

        await ExpectNoMsgAfterAsync("beat");
    }

    [Theory]
    [InlineData(1_010, 1_000, 1_011, 2_250)]
    [InlineData(2_250, 1_000, 2_260, 3_250)]
    [InlineData(1_010, 100, 1_011, 1_110)]
    [InlineData(1_010, 100, 5_003, 5_103)]
    [InlineData(1_000, 250, 5_003, 5_500)]
    public void Slow_repeating_timers_share_their_wake_ups_and_none_makes_up_for_missed_runs(int last, int interval, int now, int next)
    {
        var due = DueTimeScheduler.NextRun(Milliseconds(last), Milliseconds(interval), Milliseconds(now));

        Assert.Equal(Milliseconds(next), due);

        static TimeSpan Milliseconds(int count) => TimeSpan.FromMilliseconds(count);
    }

    [Fact]
    public async Task A_cancelled_timer_sends_nothing()
    {
        var cancel = Sys.Scheduler.ScheduleTellOnceCancelable(TimeSpan.FromMilliseconds(30), TestActor, "never", ActorRefs.NoSender);
        cancel.Cancel();

        await ExpectNoMsgAsync(TimeSpan.FromMilliseconds(100));
    }

    [Fact]
    public async Task An_action_that_throws_does_not_stop_its_timer()
    {
        var runs = 0;
        Sys.Scheduler.Advanced.ScheduleRepeatedly(TimeSpan.Zero, TimeSpan.FromMilliseconds(5), () =>
        {
            runs++;
            throw new InvalidOperationException("Thrown by the test.");
        });

        await AwaitConditionAsync(() => Task.FromResult(Volatile.Read(ref runs) > 3));
    }

    [Fact(DisplayName = "Ten thousand timers without a reference survive a garbage collection and run")]
    public async Task Timers_are_held()
    {
        var fired = 0;
        for (var index = 0; index < 10_000; index++) Sys.Scheduler.Advanced.ScheduleOnce(TimeSpan.FromMilliseconds(150), () => Interlocked.Increment(ref fired));
        GC.Collect();
        GC.WaitForPendingFinalizers();

        await AwaitConditionAsync(() => Task.FromResult(Volatile.Read(ref fired) == 10_000));
    }

    /// <summary>Skips messages that were already on their way, then expects none.</summary>
    private async Task ExpectNoMsgAfterAsync(string mayCome)
    {
        while (await ReceiveOneAsync(TimeSpan.FromMilliseconds(100)) is { } message) Assert.Equal(mayCome, message);
    }
}
