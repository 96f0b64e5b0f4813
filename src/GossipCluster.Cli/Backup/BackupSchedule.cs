using Cronos;
using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Cli.Backup;

/// <summary>Decides when <c>gossip backup schedule</c> makes its next attempt. All times are UTC.</summary>
internal sealed class BackupSchedule
{
    public const string Nightly = "0 3 * * *";

    // The time for the backup itself, and for some retries.
    private const int GraceHours = 2;
    private const int RetryMinutesMax = 60;

    private readonly CronExpression _cron;

    private BackupSchedule(CronExpression cron) => _cron = cron;

    /// <exception cref="CommandException">The text is no cron expression, or its time never comes.</exception>
    public static BackupSchedule Parse(string text, DateTime now) =>
        !string.IsNullOrWhiteSpace(text) && CronExpression.TryParse(text.Trim(), out var cron) && cron.GetNextOccurrence(now) is not null
            ? new BackupSchedule(cron)
            : throw new CommandException(
                $"'{text}' is no schedule. Give minute, hour, day, month and weekday as for cron, such as '{Nightly}'.", ExitCode.Usage);

    /// <summary>The next regular time. After failures, it is an earlier one, with pauses that double.</summary>
    public DateTime NextAfter(DateTime now, int failures)
    {
        var regular = _cron.GetNextOccurrence(now)!.Value;
        if (failures == 0) return regular;

        var retry = now.AddMinutes(Math.Min(Math.Pow(2, failures - 1), RetryMinutesMax));
        return retry < regular ? retry : regular;
    }

    /// <summary>A little more than the longest pause of the next year, such as the weekend of a schedule for weekdays.</summary>
    public int OverdueHoursFrom(DateTime now)
    {
        var longest = TimeSpan.Zero;
        for (var at = now; at < now.AddYears(1);)
        {
            var next = NextAfter(at, failures: 0);
            if (next - at > longest) longest = next - at;
            at = next;
        }

        return Math.Min((int)Math.Ceiling(longest.TotalHours) + GraceHours, LastBackup.OverdueHoursMax);
    }

    /// <summary>Makes a backup at once, so that a wrong setting shows now and not at night. Then runs until it is cancelled.</summary>
    /// <param name="attempt">Makes a backup, and returns false if it has failed.</param>
    /// <param name="planned">Receives the time of each next attempt.</param>
    /// <param name="clock">The clock.</param>
    /// <param name="cancel">Ends the schedule.</param>
    public async Task RunAsync(Func<Task<bool>> attempt, Action<DateTime> planned, TimeProvider clock, CancellationToken cancel)
    {
        var failures = 0;
        while (true)
        {
            failures = await attempt() ? 0 : failures + 1;
            await WaitAsync(failures, planned, clock, cancel);
        }
    }

    /// <summary>Short waits follow a clock that is set, and a machine that was suspended.</summary>
    private async Task WaitAsync(int failures, Action<DateTime> planned, TimeProvider clock, CancellationToken cancel)
    {
        var next = NextAfter(clock.GetUtcNow().UtcDateTime, failures);
        planned(next);
        while (clock.GetUtcNow().UtcDateTime is var now && now < next)
        {
            // A time that was planned with a clock a year ahead would stop the backups for that year.
            if (NextAfter(now, failures) is var earlier && earlier < next)
            {
                next = earlier;
                planned(next);
                continue;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), clock, cancel);
        }
    }
}
