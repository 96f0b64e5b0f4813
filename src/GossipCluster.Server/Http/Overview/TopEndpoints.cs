using GossipCluster.Actors.Hosting;
using GossipCluster.Commands.Top;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Overview;

/// <summary>Collects slow requests, hot keys and sizes from every node.</summary>
/// <remarks>
/// Nodes ask each other over HTTP with the caller's token, and each filters its own answer. A node reports only its first entries, at least
/// 100. So the sum for a key or bucket lacks the nodes on which it ranks lower.
/// </remarks>
internal sealed class TopEndpoints(ICluster cluster, NodeTop own, MemberReader members)
{
    // What leads in the cluster need not lead on each node.
    private const int AskedMin = 100;

    private static readonly Refusal BadLimit = Refusal.BadParameter($"'limit' must be 1 to {TopReport.LimitMax}.");

    // Each node leaves out what the token may not see.
    public void Map(IEndpointRouteBuilder routes) =>
        routes.MapRead("/top", TopAsync).RequireAuthorization(AccessRules.AnyToken).DisableHttpMetrics();

    /// <summary>Show slow requests, hot keys, big keys and memory by bucket</summary>
    /// <remarks>
    /// Each list has up to `limit` entries for the whole cluster; with `local`, only for this node. `sizes=false` leaves out big keys,
    /// buckets, and `near_limits`, which lists what has reached 80 % of a limit. A token sees only the names in buckets that it may read.
    /// `silent` names the nodes whose figures are missing.
    /// </remarks>
    internal async Task<IResult> TopAsync(HttpContext http, int limit = TopReport.LimitDefault, bool local = false, bool sizes = true)
    {
        if (limit is < 1 or > TopReport.LimitMax) return BadLimit;

        var caller = (Caller)http.User;
        return Answer.Json(local
            ? TopMerge.Of([await own.ReadAsync(caller, sizes, http.RequestAborted)], limit)
            : await ReadAllAsync(caller, http.Request.Headers.Authorization, limit, sizes, http.RequestAborted));
    }

    /// <summary>Asks all nodes. <paramref name="authorization"/> is the header with the token of the caller.</summary>
    public async Task<TopReport> ReadAllAsync(Caller caller, string? authorization, int limit, bool withSizes, CancellationToken cancel)
    {
        var state = cluster.State;
        var path = FormattableString.Invariant($"/cluster/top?local=true&limit={Math.Max(limit, AskedMin)}&sizes={withSizes}");
        var others = state.Nodes.Where(node => node.Member.Name != state.Self && (node.Standing != RingStanding.Left || node.IsReachable));
        var reports = await Task.WhenAll(others.Select(AskAsync).Prepend(own.ReadAsync(caller, withSizes, cancel)));
        return TopMerge.Of(reports, limit);

        async Task<TopReport> AskAsync(NodeState node)
        {
            var name = node.Member.Name.Text;
            var report = await members.GetAsync<TopReport>(node, path, authorization, cancel);
            return report is { Nodes: [var answered] } && answered == name ? report : new TopReport { Silent = [name] };
        }
    }
}
