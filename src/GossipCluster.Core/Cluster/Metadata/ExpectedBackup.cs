using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>The first backup of a cluster, which a schedule has announced but not made yet (see <see cref="LastBackup"/>).</summary>
/// <remarks>In the Helm chart, a hook announces it, because the backup's pod may never start.</remarks>
/// <param name="AnnouncedAt">In milliseconds since 1970 UTC, by the clock of the node that was told.</param>
/// <param name="OverdueHours">How long after that the backup is overdue; 0 if the announcement is withdrawn.</param>
public readonly record struct ExpectedBackup(long AnnouncedAt, long OverdueHours)
{
    // Later versions may add fields.
    private static readonly Form<ExpectedBackup> Form = Forms.Fields(
        Forms.Long, Forms.Long, (at, hours) => new ExpectedBackup(at, hours), backup => (backup.AnnouncedAt, backup.OverdueHours));

    /// <summary>Reads it from the metadata; null if none is announced, or if there is a <see cref="LastBackup"/>.</summary>
    public static ExpectedBackup? In(MetadataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        if (LastBackup.In(table) is not null || table.Find(MetadataName.ExpectedBackup) is not { } entry) return null;

        var reader = new WireReader(entry.Value.Span);
        var backup = Form.Read(ref reader);
        return reader.Failed || backup.OverdueHours == 0 ? null : backup;
    }

    /// <summary>The entry that announces a schedule. Repeating an announcement does not postpone the alert.</summary>
    public static (string Name, byte[] Value) Announce(MetadataTable table, DateTimeOffset now, int overdueHours)
    {
        if (LastBackup.In(table) is { } last) return (MetadataName.Backup, (last with { OverdueHours = overdueHours }).ToValue());

        var announcedAt = In(table)?.AnnouncedAt ?? now.ToUnixTimeMilliseconds();
        var writer = new WireWriter(16);
        Form.Write(writer, new ExpectedBackup(announcedAt, overdueHours));
        return (MetadataName.ExpectedBackup, writer.ToArray());
    }

    /// <summary>The time since the announcement.</summary>
    public long AgeSecondsAt(DateTimeOffset now) => Math.Max(0, now.ToUnixTimeMilliseconds() - AnnouncedAt) / 1000;

    /// <summary>True if the backup should have been made by now.</summary>
    public bool IsOverdueAt(DateTimeOffset now) => AgeSecondsAt(now) / TimeSpan.SecondsPerHour >= OverdueHours;
}
