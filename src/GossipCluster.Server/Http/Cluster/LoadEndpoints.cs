using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Metadata;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Cluster;

/// <summary>Lets tools say that they are about to write a copy of data (see <c>ClusterOrigin</c>).</summary>
internal static class LoadEndpoints
{
    public static void MapLoads(this IEndpointRouteBuilder cluster) =>
        cluster.MapPost("/loads", NoteAsync).RequireAuthorization(AccessRules.AnyToken);

    /// <summary>Announce a restore or an import</summary>
    /// <remarks>
    /// From now on, the cluster does not merge with another one of its name that exists already, because that one may have the same data.
    /// The token must be allowed to write to some bucket.
    /// </remarks>
    internal static async Task<IResult> NoteAsync(HttpContext http, ICluster cluster, TimeProvider clock, AuditLog log)
    {
        if (http.User is not Caller { MayWriteSome: true }) return AccessRequirement.Refuse(new Permission(Access.Write).ToString());
        if (cluster.State.IsProvisional)
        {
            return Refusal.Unavailable(
                "This node has never reached its other seeds, and could not merge with them after a restore or import. "
                + "Start them, or start this node without other seeds if it is the only one.");
        }

        var reply = await cluster.ChangeAsync(new MetadataProtocol.NoteLoad(clock.GetUtcNow()), http.RequestAborted);
        var refusal = MemberEndpoints.RefusalOf(reply);
        log.Add(http, "the beginning of a restore or import", refusal?.Sentence ?? "done");
        return refusal ?? Results.NoContent();
    }
}
