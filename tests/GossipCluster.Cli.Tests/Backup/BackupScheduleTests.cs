using GossipCluster.Cli.Backup;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class BackupScheduleTests
{
    private static readonly DateTime Noon = new(2030, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    [Theory]
    [InlineData("0 3 * * *", 26)]
    [InlineData("@hourly\r\n", 3)]
    [InlineData("0 3 * * 1-5", 74)]
    public void A_backup_is_overdue_soon_after_the_longest_pause(string cron, int hours) =>
        Assert.Equal(hours, BackupSchedule.Parse(cron, Noon).OverdueHoursFrom(Noon));

    [Theory]
    [InlineData("")]
    [InlineData("03:00")]
    [InlineData("0 3 30 2 *")]
    public void A_schedule_without_times_is_refused(string cron) =>
        Assert.Equal(ExitCode.Usage, Assert.Throws<CommandException>(() => BackupSchedule.Parse(cron, Noon)).ExitCode);

    [Theory]
    [InlineData("0 3 * * *", 60)]
    [InlineData("*/5 * * * *", 5)]
    public void A_retry_waits_no_longer_than_an_hour_or_the_next_regular_time(string cron, int minutes) =>
        Assert.Equal(Noon.AddMinutes(minutes), BackupSchedule.Parse(cron, Noon).NextAfter(Noon, failures: 5000));

    [Fact]
    public async Task A_failed_backup_is_repeated_until_one_succeeds()
    {
        var clock = new SetClock();
        var results = new Queue<bool>([false, false, true, false]);
        var minutes = new List<double>();
        var schedule = BackupSchedule.Parse(BackupSchedule.Nightly, Noon);

        var running = schedule.RunAsync(AttemptAsync, next => clock.Now = next, clock, TestContext.Current.CancellationToken);

        await Assert.ThrowsAsync<OperationCanceledException>(() => running);
        Assert.Equal([0, 1, 3, 900, 901], minutes);

        Task<bool> AttemptAsync()
        {
            minutes.Add((clock.Now - Noon).TotalMinutes);
            return results.TryDequeue(out var result) ? Task.FromResult(result) : throw new OperationCanceledException();
        }
    }

    [Fact]
    public async Task A_clock_that_is_set_back_does_not_put_the_next_backup_off()
    {
        var clock = new SetClock { Now = Noon.AddYears(1) };
        var schedule = BackupSchedule.Parse(BackupSchedule.Nightly, Noon);
        var planned = new List<DateTime>();
        using var stop = new CancellationTokenSource();
        await stop.CancelAsync();

        await Assert.ThrowsAsync<TaskCanceledException>(() => schedule.RunAsync(() => Task.FromResult(true), SetBack, clock, stop.Token));

        Assert.Equal(Noon.AddHours(15), planned[^1]);

        void SetBack(DateTime next)
        {
            planned.Add(next);
            clock.Now = Noon;
        }
    }

    private sealed class SetClock : TimeProvider
    {
        public DateTime Now { get; set; } = Noon;

        public override DateTimeOffset GetUtcNow() => new(Now);
    }
}
