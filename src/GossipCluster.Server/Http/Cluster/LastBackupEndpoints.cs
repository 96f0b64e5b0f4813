using System.Text.Json.Serialization;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Metadata;
using GossipCluster.Commands.Doctor;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Lets the cluster know its last verified backup (see <c>LastBackup</c>).</summary>
internal static class LastBackupEndpoints
{
    // The token that makes a backup can report it, and so needs no right to change data.
    public static void MapLastBackup(this IEndpointRouteBuilder cluster)
    {
        cluster.MapPost("/backup/verified", NoteAsync).Needs(Access.Read, Access.Read);
        cluster.MapPost("/backup/expected", ExpectAsync).Needs(Access.Read, Access.Read);
    }

    /// <summary>The member <c>last_backup</c> of other answers; null if the cluster never had a backup.</summary>
    public static BackupAnswer? Describe(ClusterState state, DateTimeOffset now) =>
        state.LastBackup is { } last ? new BackupAnswer(last.AgeSecondsAt(now), last.OverdueHours, last.IsOverdueAt(now)) : null;

    /// <summary>The member <c>expected_backup</c> of other answers; null unless the cluster waits for its first backup.</summary>
    public static BackupAnswer? DescribeExpected(ClusterState state, DateTimeOffset now) =>
        state.ExpectedBackup is { } first ? new BackupAnswer(first.AgeSecondsAt(now), first.OverdueHours, first.IsOverdueAt(now)) : null;

    /// <summary>Report a verified backup</summary>
    /// <remarks>
    /// The cluster stores the time, and shows it as `last_backup` in `/cluster/self`. After `overdue_hours` without another report,
    /// the backup is overdue. 0 means never. Without that member, the hours of the last report stay.
    /// </remarks>
    internal static async Task<IResult> NoteAsync(
        VerifiedRequest body, HttpContext http, ICluster cluster, TimeProvider clock, AuditLog log)
    {
        if (body.OverdueHours is < 0 or > LastBackup.OverdueHoursMax)
            return Refusal.BadParameter($"'overdue_hours' must be 0 to {LastBackup.OverdueHoursMax}.");

        var reply = await cluster.ChangeAsync(new MetadataProtocol.NoteBackup(clock.GetUtcNow(), body.OverdueHours), http.RequestAborted);
        var refusal = MemberEndpoints.RefusalOf(reply);
        log.Add(http, "the record of a verified backup", refusal?.Sentence ?? "done");
        return refusal ?? Results.NoContent();
    }

    /// <summary>Announce a schedule of backups</summary>
    /// <remarks>
    /// A backup is overdue `overdue_hours` after the last verified one. 0 means never. If the cluster never had a backup, the hours count
    /// from the first announcement, which `/cluster/self` shows as `expected_backup`.
    /// </remarks>
    internal static async Task<IResult> ExpectAsync(
        VerifiedRequest body, HttpContext http, ICluster cluster, TimeProvider clock, AuditLog log)
    {
        if (body.OverdueHours is not (>= 0 and <= LastBackup.OverdueHoursMax and int hours))
            return Refusal.BadParameter($"'overdue_hours' must be 0 to {LastBackup.OverdueHoursMax}.");

        var reply = await cluster.ChangeAsync(new MetadataProtocol.ExpectBackups(clock.GetUtcNow(), hours), http.RequestAborted);
        var refusal = MemberEndpoints.RefusalOf(reply);
        log.Add(http, "the record of a schedule of backups", refusal?.Sentence ?? "done");
        return refusal ?? Results.NoContent();
    }

    /// <param name="OverdueHours">After how many hours the next backup is overdue.</param>
    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    internal sealed record VerifiedRequest([property: JsonPropertyName("overdue_hours")] int? OverdueHours = null);
}
