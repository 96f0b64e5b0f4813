namespace GossipCluster.Commands.Doctor;

/// <summary>What a node knows of the last verified backup, or of a first one that is expected.</summary>
/// <param name="AgeSeconds">The time since it was verified or announced.</param>
/// <param name="OverdueHours">The age from which the next one is overdue; 0 for never.</param>
/// <param name="Overdue">True if it has that age.</param>
internal sealed record BackupAnswer(long AgeSeconds, long OverdueHours, bool Overdue);

/// <summary>Finds a schedule of backups that does not work. A cluster without a schedule passes.</summary>
internal static class BackupCheck
{
    private const string Id = "backup-overdue";

    public static Check Instance { get; } = new(Id, "If backups are expected, the last verified one is recent enough.", Find);

    private static IEnumerable<Finding> Find(ClusterSnapshot snapshot)
    {
        // A node that is cut off may not know the newest backup.
        var newest = snapshot.Answering.Select(node => node.Self!.LastBackup).OfType<BackupAnswer>().MinBy(backup => backup.AgeSeconds);
        var expected = snapshot.Answering.Select(node => node.Self!.ExpectedBackup).OfType<BackupAnswer>().FirstOrDefault();
        if ((newest ?? expected) is not { Overdue: true } late) yield break;

        var age = Units.Duration(TimeSpan.FromSeconds(late.AgeSeconds));
        var state = newest is null ? $"the schedule has made none in {age}"
            : newest.AgeSeconds == 0 ? "a wrong clock has dated the last verified one in the future"
            : $"the last verified one is {age} old";
        yield return new Finding(
            Id, Gravity.Care, [],
            $"The backup is overdue: {state}, and the limit is {late.OverdueHours} h.",
            newest is null ? "The cluster knows of no backup to restore." : "A restore would lose all writes since then.",
            "Read the log of the job that makes the backups, correct the cause, and run the job again.",
            "If you have ended the schedule on purpose: gossip backup create DIR --overdue-hours 0")
        {
            Headline = new Statement(Id, "The backup is overdue."),
        };
    }
}
