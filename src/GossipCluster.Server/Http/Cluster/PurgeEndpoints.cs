using System.Diagnostics;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Shards.Purging;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>This node's part of <c>gossip purge</c>.</summary>
internal static class PurgeEndpoints
{
    public static void MapPurge(this IEndpointRouteBuilder cluster) => cluster.MapPost("/purge", PurgeAsync);

    /// <summary>Remove deleted data from the files</summary>
    /// <remarks>
    /// Begins or continues one `step` of the purge with this `id`, a new UUID. Repeat the request until the answer has `done`. The steps
    /// are `keys`, `copies` and `files`. Each must be done on all nodes before the next begins, as `gossip purge` does it.
    /// </remarks>
    internal static async Task<IResult> PurgeAsync(string? id, string? step, HttpContext http, IPurges purges, AuditLog log)
    {
        if (!Guid.TryParse(id, out var purge)) return Refusal.BadParameter("'id' must be a UUID. 'gossip purge' sends these requests.");
        if (StepOf(step) is not { } known) return Refusal.BadParameter("'step' must be keys, copies or files.");
        try
        {
            if (await purges.AdvanceAsync(purge, known, http.RequestAborted) is not { } wait)
                return Refusal.Unavailable("The node is starting or stopping.");

            var isDone = wait == PurgeWait.Nothing;
            if (isDone) log.Add(http, $"the step '{step}' of a purge", "done");
            return Answer.Json(new { Done = isDone, WaitsFor = Describe(wait) });
        }
        catch (IOException failed)
        {
            return Refusal.Unavailable($"The files could not be rewritten: {failed.Message}");
        }
    }

    private static PurgeStep? StepOf(string? name) => name switch
    {
        "keys" => PurgeStep.Keys,
        "copies" => PurgeStep.Copies,
        "files" => PurgeStep.Files,
        _ => null,
    };

    private static string Describe(PurgeWait wait) => wait switch
    {
        PurgeWait.Nothing => "nothing",
        PurgeWait.Work => "its own cleanup",
        PurgeWait.Peers => "a sync with the other nodes",
        PurgeWait.Rewrites => "the rewriting of documents with edited arrays or objects",
        PurgeWait.RetryWindow => "the end of the time in which clients may repeat recent writes "
            + "(the longest retry_window of all bucket types, 5 minutes by default)",
        PurgeWait.KeptReplies =>
            "the expiry of replies that atomic buckets keep for retries (two retry windows, or up to an hour for Redis clients)",
        _ => throw new UnreachableException(wait.ToString()),
    };
}
