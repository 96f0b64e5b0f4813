using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>The last backup of the cluster that was read back and verified.</summary>
/// <remarks>
/// The schedule runs outside the cluster, because one inside would need a leader. But a job that no longer runs cannot report that, so the
/// cluster watches it. The job says when its next backup is overdue. So nodes need no setting, and a single backup by hand starts no alert.
/// <para>
/// The cluster does not learn that a backup was deleted later. There is one entry, so a working schedule hides a second one that fails. A
/// token that may read all data can report a backup, and thus silence the alert.
/// </para>
/// </remarks>
/// <param name="VerifiedAt">In milliseconds since 1970 UTC, by the clock of the node that was told.</param>
/// <param name="OverdueHours">The age from which the next backup is overdue; 0 if none is expected.</param>
public readonly record struct LastBackup(long VerifiedAt, long OverdueHours)
{
    /// <summary>The greatest <see cref="OverdueHours"/>: ten years.</summary>
    public const int OverdueHoursMax = 87_600;

    // Later versions may add fields.
    private static readonly Form<LastBackup> Form = Forms.Fields(
        Forms.Long, Forms.Long, (at, hours) => new LastBackup(at, hours), backup => (backup.VerifiedAt, backup.OverdueHours));

    /// <summary>Reads it from the metadata; null if the cluster never had a backup.</summary>
    public static LastBackup? In(MetadataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        if (table.Find(MetadataName.Backup) is not { } entry) return null;

        var reader = new WireReader(entry.Value.Span);
        var backup = Form.Read(ref reader);
        return reader.Failed ? null : backup;
    }

    /// <summary>A new backup. Without hours it keeps the earlier ones, so that a backup by hand does not turn the alert off.</summary>
    public static LastBackup After(MetadataTable table, DateTimeOffset now, int? overdueHours) =>
        new(now.ToUnixTimeMilliseconds(), overdueHours ?? In(table)?.OverdueHours ?? ExpectedBackup.In(table)?.OverdueHours ?? 0);

    /// <summary>The time since the backup was verified.</summary>
    public long AgeSecondsAt(DateTimeOffset now) => Math.Max(0, now.ToUnixTimeMilliseconds() - VerifiedAt) / 1000;

    /// <summary>True if another backup should have followed by now.</summary>
    /// <remarks>A time more than an hour ahead comes from a wrong clock. It must not silence the alert until that time comes.</remarks>
    public bool IsOverdueAt(DateTimeOffset now)
    {
        var isMisdated = VerifiedAt - now.ToUnixTimeMilliseconds() > TimeSpan.MillisecondsPerHour;
        return OverdueHours > 0 && (isMisdated || AgeSecondsAt(now) / TimeSpan.SecondsPerHour >= OverdueHours);
    }

    /// <summary>Returns the value of its entry.</summary>
    public byte[] ToValue()
    {
        var writer = new WireWriter(16);
        Form.Write(writer, this);
        return writer.ToArray();
    }
}
