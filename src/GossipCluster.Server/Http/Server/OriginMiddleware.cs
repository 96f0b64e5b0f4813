using System.Net;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;

namespace GossipCluster.Node.Http.Server;

/// <summary>Refuses changes that web pages of other sites request through a visitor's browser (CSRF). An operator's browser can reach nodes that the author of such a page cannot.</summary>
/// <remarks>
/// Reads are allowed, because the browser does not show their answers to such a page. Browsers name the site in the header <c>Sec-Fetch-Site</c>, older ones in <c>Origin</c>;
/// other clients send neither. Pages of the sites in <see cref="HttpOptions.CorsOrigins"/> have the same rights as the node's own pages. A page can also give its own host name the
/// address 127.0.0.1 (DNS rebinding), and then looks like a page of the node. So a node that asks for no token answers on a loopback address only to names of this machine.
/// </remarks>
internal sealed class OriginMiddleware(RequestDelegate next, HttpOptions options, AccessTokens tokens)
{
    private static readonly Refusal ForeignHost = new(
        403, "foreign-host", "Write localhost or an IP address in place of this host name. To allow the name, add https://NAME to gossip-cluster.http-server.cors-origins.");

    private static readonly Refusal ForeignOrigin = new(
        403, "foreign-origin", "Web pages of other sites may not change anything on this node. To allow a site, add it to gossip-cluster.http-server.cors-origins.");

    public Task InvokeAsync(HttpContext http)
    {
        if (IsRebound(http)) return ForeignHost.ExecuteAsync(http);
        return IsForeign(http.Request) ? ForeignOrigin.ExecuteAsync(http) : next(http);
    }

    private bool IsRebound(HttpContext http)
    {
        if (tokens.AreRequired || http.Connection.LocalIpAddress is not { } local || !IPAddress.IsLoopback(local)) return false;
        if (http.Request.Headers.Host.ToString().StartsWith("127.0.0.1:", StringComparison.Ordinal)) return false;
        var host = http.Request.Host.Host;
        return host.Length > 0 && !IPAddress.TryParse(host, out _)
            && !host.Equals("localhost", StringComparison.OrdinalIgnoreCase) && !host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
            && !options.CorsOrigins.Any(origin => Uri.TryCreate(origin, UriKind.Absolute, out var site) && site.Host.Equals(host, StringComparison.OrdinalIgnoreCase));
    }

    private bool IsForeign(HttpRequest request)
    {
        if (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method) || HttpMethods.IsOptions(request.Method)) return false;
        var origin = request.Headers.Origin.ToString();
        if (options.CorsOrigins.Contains(origin, StringComparer.OrdinalIgnoreCase)) return false;
        if (request.Headers["Sec-Fetch-Site"].ToString() is { Length: > 0 } site) return site is not ("same-origin" or "none");
        return origin.Length > 0
            && !(Uri.TryCreate(origin, UriKind.Absolute, out var page) && string.Equals(page.Authority, request.Host.Value, StringComparison.OrdinalIgnoreCase));
    }
}
