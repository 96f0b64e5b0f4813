using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Cluster.Metadata;

/// <summary>Which cluster this one continues, and whether a backup is being restored into it (docs/design.md#offline-devices).</summary>
/// <param name="Family">The same in a cluster and in all that have taken its place by a restore. It is the id of the first one.</param>
/// <param name="Era">0 in that first cluster. Random in the others, because a counter would repeat if a backup is restored twice.</param>
public sealed record ClusterHistory(ulong Family, ulong Era)
{
    /// <summary>The longest name of a backup.</summary>
    public const int BackupBytesMax = 64;

    // Later versions may add fields.
    private static readonly Form<ClusterHistory> Form = Forms.Fields(
        Forms.Fixed64, Forms.Fixed64, Forms.Optional(Forms.Text(BackupBytesMax)), Forms.OptionalValue(Forms.Fixed64),
        (family, era, backup, next) => new ClusterHistory(family, era) { Backup = backup, NextFamily = next },
        history => (history.Family, history.Era, history.Backup, history.NextFamily));

    /// <summary>The name of the backup whose restore has begun and not ended; null if there is none.</summary>
    public string? Backup { get; private init; }

    /// <summary>The family after that restore; null if the cluster takes the place of no other.</summary>
    /// <remarks>The family promises that the cluster has all records of the backup, so only a complete restore passes it on.</remarks>
    public ulong? NextFamily { get; private init; }

    /// <summary>The least fencing number that a lease may get; 0 if no backup was restored.</summary>
    /// <remarks>It is the time of the restore in microseconds. No lease has changed its holder that often since the one before.</remarks>
    public long FenceMin { get; private init; }

    /// <summary>True from the beginning of a restore to its end, also while it is interrupted.</summary>
    public bool IsRestoring => Backup is not null;

    /// <summary>Reads it from the metadata.</summary>
    public static ClusterHistory In(MetadataTable table)
    {
        ArgumentNullException.ThrowIfNull(table);
        if (table.Find(MetadataName.History) is { } entry)
        {
            var reader = new WireReader(entry.Value.Span);
            var stored = Form.Read(ref reader);
            if (!reader.Failed) return stored with { FenceMin = reader.AtEnd ? 0 : reader.ReadLong() };
        }

        return new ClusterHistory(table.Lineage.Own?.Id ?? 0, Era: 0);
    }

    /// <summary>Begins a restore. If one has begun already, nothing changes, so that it continues in its era.</summary>
    /// <param name="backup">The name of the backup.</param>
    /// <param name="family">The family of the backup; null if the backup cannot pass it on.</param>
    /// <param name="era">A random number other than 0.</param>
    /// <param name="now">The time of day.</param>
    public ClusterHistory Begin(string backup, ulong? family, ulong era, DateTimeOffset now = default)
    {
        if (IsRestoring) return this;

        var microseconds = (now - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        var begun = this with { Backup = backup, FenceMin = Math.Max(FenceMin, microseconds) };
        return family is null || family == Family ? begun : begun with { Era = era, NextFamily = family };
    }

    /// <summary>Ends the restore, if there is one.</summary>
    /// <param name="isComplete">False if the operator gives it up.</param>
    public ClusterHistory End(bool isComplete) => new(isComplete ? NextFamily ?? Family : Family, Era) { FenceMin = FenceMin };

    /// <summary>Returns the value of its entry.</summary>
    public byte[] ToValue()
    {
        var writer = new WireWriter(64);
        Form.Write(writer, this);
        if (FenceMin > 0) writer.WriteVarint((ulong)FenceMin);
        return writer.ToArray();
    }
}
