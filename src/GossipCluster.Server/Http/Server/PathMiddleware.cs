using GossipCluster.Node.Http.Messages;
using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Http.Server;

/// <summary>Runs before routing and replaces the names in the path by placeholders. Routing, OpenAPI and metrics then see only fixed words.</summary>
internal sealed class PathMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (RequestPath.Split(target, out var names, out var routed) is { } refusal) return refusal.ExecuteAsync(http);
        if (names is not null) http.Features.Set(names);
        if (routed is { } path) http.Request.Path = path;
        return next(http);
    }
}
