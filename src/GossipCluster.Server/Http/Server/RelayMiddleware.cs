using GossipCluster.Actors.Store;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Server;

/// <summary>
/// Forwards data requests to another member while this node cannot serve them, because it is reading its data from disk or its disk is
/// damaged. Clients notice a restart only as a longer response time. Without a relay, these requests are refused.
/// </summary>
/// <remarks>
/// Reading the disk takes seconds, and coordinating requests before that would need a "not yet" state in ring, links and shards. The node
/// finds the members in the file <c>members</c> of its data directory, and a header keeps them from forwarding a request again. The cost is
/// that members must reach each other's HTTP ports.
/// </remarks>
internal sealed class RelayMiddleware(RequestDelegate next, IStore store, IRelay? relay = null)
{
    /// <summary>The header that names the node that forwarded a request. A node never forwards such a request again, so requests cannot loop.</summary>
    public const string Header = "GossipCluster-Relayed-By";

    public async Task InvokeAsync(HttpContext http)
    {
        var status = store.Status;
        if (status.IsReady || !IsForData(http))
        {
            await next(http);
            return;
        }

        if (relay is not null && !http.Request.Headers.ContainsKey(Header) && await relay.TryForwardAsync(http)) return;

        // Until the ring is known, the bucket types are not known either, so the node cannot answer "unknown bucket type".
        if (status.RingKnown || status.HasLeft) await next(http);
        else await Refusal.Unavailable(status.RecoveryProgress).ExecuteAsync(http);
    }

    private static bool IsForData(HttpContext http) =>
        http.Features.Get<RequestPath>() is not null || http.Request.Path.Value is "/batch" or "/search";
}
