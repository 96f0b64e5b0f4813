using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Queries;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using Microsoft.AspNetCore.Routing.Patterns;

namespace GossipCluster.Node.Http;

/// <summary>Passes reads of one key, and small writes, atomic batches and queries, straight to their endpoint.</summary>
/// <remarks>
/// It takes only requests that the rest of the pipeline would pass on unchanged. It refuses nothing: every other request goes through the
/// pipeline. Kestrel still parses them, which takes only a small part of a request's time.
/// </remarks>
internal sealed class ShortcutMiddleware(
    RequestDelegate next, DatatypeEndpoints data, DocumentEndpoints documents, AtomicEndpoints atomic, QueryEndpoints queries, IStore store,
    AccessTokens tokens, ClientLimits limits, FaultHandler faults)
{
    private static readonly RouteEndpoint DatumEndpoint = EndpointOf(DatatypeEndpoints.Route);
    private static readonly RouteEndpoint DocumentEndpoint = EndpointOf(DocumentEndpoints.Route);
    private static readonly RouteEndpoint QueryEndpoint = EndpointOf(QueryEndpoints.Route);

    private readonly Shortcut[] _shortcuts =
    [
        new(HttpMethods.Get, RequestPath.Datum, DatumEndpoint, data.ReadAsync),
        new(HttpMethods.Post, RequestPath.Datum, DatumEndpoint, data.WriteAsync),
        new(HttpMethods.Get, RequestPath.Document, DocumentEndpoint, documents.GetAsync),
        new(HttpMethods.Put, RequestPath.Document, DocumentEndpoint, documents.PutAsync),
        new(HttpMethods.Patch, RequestPath.Document, DocumentEndpoint, documents.PatchAsync),
        new(HttpMethods.Post, RequestPath.AtomicBatch, EndpointOf(AtomicEndpoints.BatchRoute), atomic.RunAsync) { MayOnlyRead = true },
        new(HttpMethods.Get, RequestPath.Query, QueryEndpoint, queries.QueryAsync),
        new(HttpMethods.Post, RequestPath.Query, QueryEndpoint, queries.QueryAsync) { MayOnlyRead = true },
    ];

    public Task InvokeAsync(HttpContext http)
    {
        var request = http.Request;
        var isRead = request.Method == HttpMethods.Get;
        var isPlain = (isRead || request.ContentLength <= DatatypeEndpoints.SmallBytesMax) && request.Headers.ContentEncoding.Count == 0;
        if (!isPlain || ShortcutOf(request) is not { } shortcut || !store.Status.IsReady) return PassOn(http);
        if (request.QueryString.Value?.Length > DatatypeEndpoints.SmallBytesMax) return PassOn(http);
        if (shortcut.MayOnlyRead && Conditions.AreIn(request)) return PassOn(http);

        var path = RequestPath.Of(http);
        var access = isRead || shortcut.MayOnlyRead ? Access.Read : Access.Write;
        var caller = TokenAuthentication.CallerOf(request, tokens);
        if (caller is null || !caller.May(access, path.Type, path.Bucket)) return PassOn(http);

        http.User = caller;
        return limits.TryEnter(http, RequestKind.Short) is { } place ? ServeAsync(http, shortcut, place) : PassOn(http);
    }

    /// <summary>It only gives metrics and traces the name of the route.</summary>
    private static RouteEndpoint EndpointOf(string route) =>
        new(_ => Task.CompletedTask, RoutePatternFactory.Parse(route), 0, new(new RouteName(route)), route);

    private Shortcut? ShortcutOf(HttpRequest request)
    {
        foreach (var shortcut in _shortcuts)
        {
            if (request.Method == shortcut.Method && request.Path.Value == shortcut.Path) return shortcut;
        }

        return null;
    }

    /// <summary>Other requests may be slow, so they leave the threads of sockets and event loops.</summary>
    private Task PassOn(HttpContext http) => Thread.CurrentThread.IsThreadPoolThread ? next(http) : PassOnLaterAsync(http);

    private async Task PassOnLaterAsync(HttpContext http)
    {
        await Task.Yield();
        await next(http);
    }

    private async Task ServeAsync(HttpContext http, Shortcut shortcut, ClientLimits.Place place)
    {
        using var _ = place;
        http.SetEndpoint(shortcut.Endpoint);
        try
        {
            await (await shortcut.Handler(http)).ExecuteAsync(http);
        }
        catch (Exception fault) when (!http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            http.Response.Clear();
            await faults.TryHandleAsync(http, fault, CancellationToken.None);
        }
    }

    private sealed record Shortcut(string Method, string Path, RouteEndpoint Endpoint, Func<HttpContext, Task<IResult>> Handler)
    {
        /// <summary>True for a POST that reads, or whose endpoint checks whether it writes. It takes no conditions in headers.</summary>
        public bool MayOnlyRead { get; init; }
    }

    private sealed record RouteName(string Route) : Microsoft.AspNetCore.Http.Metadata.IRouteDiagnosticsMetadata;
}
