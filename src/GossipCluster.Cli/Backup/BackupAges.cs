namespace GossipCluster.Cli.Backup;

/// <summary>Estimates how old backups are, although a clock may be wrong now or may have been wrong earlier.</summary>
/// <remarks>
/// An age is the sum of the pauses between all later backups, up to now. A clock that jumps ahead looks like one unusually long pause,
/// so such a pause counts only as much as the next longest. After a real outage, old backups thus stay longer, which does no harm.
/// <para>Two jumps of about the same length look like a schedule, so both count.</para>
/// </remarks>
internal static class BackupAges
{
    private static readonly TimeSpan UsualDifferenceMax = TimeSpan.FromDays(1);

    /// <param name="dates">The times in the names of the backups, in the order in which they were made.</param>
    /// <param name="now">What the clock says.</param>
    public static TimeSpan[] Of(IReadOnlyList<DateTimeOffset> dates, DateTimeOffset now)
    {
        var ages = new TimeSpan[dates.Count];
        var longest = TimeSpan.Zero;
        var second = TimeSpan.Zero;
        var next = now;
        for (var index = dates.Count - 1; index >= 0; index--)
        {
            // Whatever its name says, a backup was not made after the next one.
            var date = dates[index] < next ? dates[index] : next;
            var pause = next - date;
            next = date;
            if (pause > longest) (longest, second) = (pause, longest);
            else if (pause > second) second = pause;

            var jump = longest - second > UsualDifferenceMax ? longest - second : TimeSpan.Zero;
            var age = now - date - jump;

            // The wrong name may be that of a later backup.
            var byName = now - dates[index];
            ages[index] = byName >= TimeSpan.Zero && byName < age ? byName : age;
        }

        return ages;
    }
}
