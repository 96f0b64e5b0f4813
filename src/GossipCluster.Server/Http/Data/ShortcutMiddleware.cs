using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Data;

/// <summary>Passes reads and small writes of one key straight to their endpoint, ahead of routing (decision 0041).</summary>
/// <remarks>
/// It takes only requests that the rest of the pipeline would pass on unchanged. It refuses nothing: every other request goes through the
/// pipeline. Kestrel still parses them, which takes only a small part of a request's time.
/// </remarks>
internal sealed class ShortcutMiddleware(
    RequestDelegate next, DatatypeEndpoints data, IStore store, AccessTokens tokens, ClientLimits limits, FaultHandler faults)
{
    // It only gives metrics and traces the name of the route.
    private static readonly RouteEndpoint Endpoint = new(_ => Task.CompletedTask, Microsoft.AspNetCore.Routing.Patterns.RoutePatternFactory.Parse(DatatypeEndpoints.Route), 0, new(new RouteName()), DatatypeEndpoints.Route);

    public Task InvokeAsync(HttpContext http)
    {
        var request = http.Request;
        var isRead = request.Method == HttpMethods.Get;
        var isPlain = (isRead || (request.Method == HttpMethods.Post && request.ContentLength <= DatatypeEndpoints.SmallBytesMax)) && request.Headers.ContentEncoding.Count == 0;
        if (!isPlain || request.Path.Value != RequestPath.Datum || !store.Status.IsReady) return PassOn(http);

        var path = RequestPath.Of(http);
        if (TokenAuthentication.CallerOf(request, tokens) is not { } caller || !caller.May(isRead ? Access.Read : Access.Write, path.Type, path.Bucket)) return PassOn(http);
        http.User = caller;
        return limits.TryEnter(http, RequestKind.Short) is { } place ? ServeAsync(http, isRead, place) : PassOn(http);
    }

    /// <summary>Other requests may be slow, so they leave the threads of sockets and event loops.</summary>
    private Task PassOn(HttpContext http) => Thread.CurrentThread.IsThreadPoolThread ? next(http) : PassOnLaterAsync(http);

    private async Task PassOnLaterAsync(HttpContext http)
    {
        await Task.Yield();
        await next(http);
    }

    private async Task ServeAsync(HttpContext http, bool isRead, ClientLimits.Place place)
    {
        using var _ = place;
        http.SetEndpoint(Endpoint);
        try
        {
            await (await (isRead ? data.ReadAsync(http) : data.WriteAsync(http))).ExecuteAsync(http);
        }
        catch (Exception fault) when (!http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            http.Response.Clear();
            await faults.TryHandleAsync(http, fault, CancellationToken.None);
        }
    }

    private sealed class RouteName : Microsoft.AspNetCore.Http.Metadata.IRouteDiagnosticsMetadata
    {
        public string Route => DatatypeEndpoints.Route;
    }
}
