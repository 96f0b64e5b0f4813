using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Serialization;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Begins and ends the restore of a whole cluster. Devices wait in between (docs/design.md#offline-devices).</summary>
internal static class RestoreEndpoints
{
    private static readonly Refusal BadBackup =
        Refusal.BadParameter($"'backup' must be the name of a backup: 1 to {ClusterHistory.BackupBytesMax} letters and digits.");

    public static void MapRestore(this IEndpointRouteBuilder cluster)
    {
        cluster.MapPut("/restore", BeginAsync);
        cluster.MapPost("/restore/complete", CompleteAsync);
        cluster.MapDelete("/restore", AbandonAsync);
    }

    /// <summary>Begin or continue a restore</summary>
    /// <remarks>
    /// `gossip backup restore` sends this. Devices get 503 until the restore ends. If the answer has `"takes_devices":true`, the cluster
    /// replaces that of the backup, and must get all its records about devices.
    /// </remarks>
    internal static async Task<IResult> BeginAsync(BeginRequest body, HttpContext http, ICluster cluster, AuditLog log, TimeProvider clock)
    {
        if (body.Backup is not { Length: > 0 and <= ClusterHistory.BackupBytesMax } backup) return BadBackup;
        if (!backup.All(char.IsAsciiLetterOrDigit)) return BadBackup;

        var hasFamily = ulong.TryParse(body.Family, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var family);
        if (body.Family is not null && !hasFamily) return Refusal.BadParameter("'family' must be that in the files of the backup.");

        var begin = new MetadataProtocol.BeginRestore(backup, hasFamily ? family : null, NewEra(), clock.GetUtcNow());
        var refusal = MemberEndpoints.RefusalOf(await cluster.ChangeAsync(begin, http.RequestAborted));
        var history = cluster.History;
        if (history.Backup != backup)
            refusal ??= new Refusal(409, "other-restore", $"This cluster has an unfinished restore of another backup, {history.Backup}.");

        log.Add(http, $"the beginning of the restore of {backup}", refusal?.Sentence ?? "done");
        return refusal ?? (IResult)Answer.Json(new { TakesDevices = history.NextFamily is not null });
    }

    /// <summary>Complete a restore</summary>
    /// <remarks>
    /// Only for `gossip backup restore`. If records about devices are missing, these devices apply their changes a second time.
    /// </remarks>
    internal static Task<IResult> CompleteAsync(HttpContext http, ICluster cluster, AuditLog log) =>
        EndAsync(isComplete: true, http, cluster, log);

    /// <summary>Give an unfinished restore up</summary>
    /// <remarks>The restored keys stay, and devices are served again. Those whose marks are missing report a reset.</remarks>
    internal static Task<IResult> AbandonAsync(HttpContext http, ICluster cluster, AuditLog log) =>
        EndAsync(isComplete: false, http, cluster, log);

    private static async Task<IResult> EndAsync(bool isComplete, HttpContext http, ICluster cluster, AuditLog log)
    {
        var reply = await cluster.ChangeAsync(new MetadataProtocol.EndRestore(isComplete), http.RequestAborted);
        var refusal = MemberEndpoints.RefusalOf(reply);
        log.Add(http, isComplete ? "the end of a restore" : "to give a restore up", refusal?.Sentence ?? "done");
        return refusal ?? Results.NoContent();
    }

    private static ulong NewEra() => Math.Max(1, BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));

    /// <param name="Backup">The name of the backup.</param>
    /// <param name="Family">The family in its files; null unless it has all records about devices.</param>
    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    internal sealed record BeginRequest(string? Backup = null, string? Family = null);
}
