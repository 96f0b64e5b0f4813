using GossipCluster.Core.Cluster.Metadata;

namespace GossipCluster.Cli.Backup;

/// <summary>The options of regular backups.</summary>
/// <param name="Retention">Null to delete nothing.</param>
/// <param name="FullAfter">The age of the last full backup at which the next one is due; null for never.</param>
/// <param name="OverdueHours">What the cluster is told; null to leave it as it is.</param>
internal sealed record BackupPolicy(Retention? Retention = null, TimeSpan? FullAfter = null, int? OverdueHours = null)
{
    public static readonly CommandArgument KeepDays = new(
        "--keep-days", "Keep the backups of so many days, and those that they need. Delete the others.", ArgumentKind.Number);

    public static readonly CommandArgument KeepFull = new(
        "--keep-full", "Keep so many full backups and all later backups, whatever their age. [default with --keep-days: 1]",
        ArgumentKind.Number);

    public static readonly CommandArgument FullDays = new(
        "--full-days", "Copy everything if the last full backup is so many days old. [default with --keep-days or --keep-full: 7]",
        ArgumentKind.Number);

    public static readonly CommandArgument Overdue = new(
        "--overdue-hours", "The cluster raises an alert if no backup follows within so many hours. 0 turns that off.", ArgumentKind.Number);

    private const int CountMax = 36_500;
    private const int FullDaysDefault = 7;

    /// <summary>True if the options are those of a schedule, which nobody watches.</summary>
    public bool IsUnattended => Retention is not null || OverdueHours > 0;

    /// <exception cref="CommandException">A number is out of its range.</exception>
    public static BackupPolicy Of(CommandRun run)
    {
        var days = NumberOf(run, KeepDays, 1, CountMax);
        var fulls = NumberOf(run, KeepFull, 1, CountMax);
        var retention = days is null && fulls is null ? null : new Retention(days ?? 0, fulls ?? 1);

        // Without new full backups, each backup would need all earlier ones, and none could ever be deleted.
        var fullDays = NumberOf(run, FullDays, 0, CountMax) ?? (retention is null ? null : FullDaysDefault);
        return new BackupPolicy(retention, fullDays * TimeSpan.FromDays(1), NumberOf(run, Overdue, 0, LastBackup.OverdueHoursMax));
    }

    private static int? NumberOf(CommandRun run, CommandArgument argument, int min, int max)
    {
        var number = run.NumberOf(argument);
        if (number < min || number > max) throw new CommandException($"{argument.Name} must be {min} to {max}.", ExitCode.Usage);
        return (int?)number;
    }
}
