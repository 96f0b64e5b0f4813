using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using static GossipCluster.Cli.Backup.BackupPolicy;

namespace GossipCluster.Cli.Backup;

/// <summary>The commands that write or delete backups.</summary>
internal static class CreateCommands
{
    private static readonly CommandArgument Full = new(
        "--full", "Copy everything, so that older backups can be deleted. [default: only what has changed since the last backup]",
        ArgumentKind.Flag);

    private static readonly CommandArgument Cron = new("--cron", $"The times as for cron, in UTC. [default: {BackupSchedule.Nightly}]");
    private static readonly CommandArgument DryRun = new("--dry-run", "Only show which backups would be deleted.", ArgumentKind.Flag);

    public static CommandDefinition Create => FolderArguments.Command(
        "create", "Makes a backup while the cluster serves its clients, and verifies it.",
        CreateAsync, Full, KeepDays, KeepFull, FullDays, Overdue);

    public static CommandDefinition Schedule => FolderArguments.Command(
        "schedule", "Makes a backup now and then at regular times, until it is stopped. It repeats a backup that fails.",
        ScheduleAsync, Cron, KeepDays, KeepFull, FullDays, Overdue);

    public static CommandDefinition Prune => FolderArguments.Command(
        "prune", "Deletes old backups, but none that a remaining backup needs.", PruneAsync, KeepDays, KeepFull, DryRun);

    private static Task<int> CreateAsync(CommandRun run, BackupFolder folder, CancellationToken cancel)
    {
        var job = new BackupJob(run.Node, folder, BackupPolicy.Of(run), run.Output.Progress);
        return Interruption.RunAsync(run.Output, () => job.State, stop => RunJobAsync(run, job, stop), cancel);
    }

    private static async Task<int> RunJobAsync(CommandRun run, BackupJob job, CancellationToken cancel)
    {
        var (backup, isTorn) = await job.RunAsync(run.Has(Full), cancel);
        var since = backup.Parent is { } parent ? $" that may have changed since {parent}" : string.Empty;
        var encrypted = backup.Key is { } key ? $", encrypted with the key {key.Id}" : string.Empty;
        if (run.IsJson) run.JsonLine(BackupPalette.Describe(backup));
        else run.Output.Line($"{backup.Id}: {KeyProgress.KeysOf(backup.KeyCount)}{since}{encrypted}");
        return isTorn ? ExitCode.WithFailures : ExitCode.Done;
    }

    private static Task<int> ScheduleAsync(CommandRun run, BackupFolder folder, CancellationToken cancel)
    {
        var schedule = BackupSchedule.Parse(run.TextOf(Cron) ?? BackupSchedule.Nightly, DateTime.UtcNow);
        var policy = BackupPolicy.Of(run);
        policy = policy with { OverdueHours = policy.OverdueHours ?? schedule.OverdueHoursFrom(DateTime.UtcNow) };
        return Interruption.RunAsync(run.Output, () => "The schedule has ended.", async stop =>
        {
            await schedule.RunAsync(() => AttemptAsync(stop), Announce, TimeProvider.System, stop);
            return ExitCode.Done;
        }, cancel);

        void Announce(DateTime next) => run.Output.Progress($"The next backup is at {next:u}.");

        async Task<bool> AttemptAsync(CancellationToken stop)
        {
            var job = new BackupJob(run.Node, folder, policy, run.Output.Progress);
            try
            {
                return await RunJobAsync(run, job, stop) == ExitCode.Done;
            }
            catch (Exception failed) when (!stop.IsCancellationRequested)
            {
                var cause = failed is GossipClusterException refused ? refused.Sentence : failed.Message;
                run.Output.Progress($"Failed: {cause} {job.State}".TrimEnd());
                return false;
            }
        }
    }

    private static Task<int> PruneAsync(CommandRun run, BackupFolder folder, CancellationToken cancel)
    {
        var retention = BackupPolicy.Of(run).Retention
            ?? throw new CommandException($"Say what to keep, with {KeepDays.Name}, {KeepFull.Name} or both.", ExitCode.Usage);
        var prune = new PruneRun(folder, retention, run.Output.Progress);
        string? state = null;
        return Interruption.RunAsync(run.Output, () => state, async stop =>
        {
            (await folder.ReadAsync(stop)).RequireReadable();
            var expired = run.Has(DryRun) ? await prune.PlanAsync(DateTimeOffset.UtcNow, stop) : await DeleteAsync(stop);

            if (run.IsJson) run.JsonLine(new { deleted = expired.Select(backup => backup.Id), dry_run = run.Has(DryRun) });
            else if (expired.Count == 0) run.Output.Line("All backups are kept.");
            else foreach (var backup in expired) run.Output.Line($"{(run.Has(DryRun) ? "Would delete" : "Deleted")} {backup.Id}.");
            return ExitCode.Done;
        }, cancel);

        async Task<IReadOnlyList<CatalogEntry>> DeleteAsync(CancellationToken stop)
        {
            await using var alone = await folder.Storage.LockAsync(stop);
            state = "Some old backups may be left. To delete them, run the same command again.";
            return await prune.RunAsync(DateTimeOffset.UtcNow, stop);
        }
    }
}
