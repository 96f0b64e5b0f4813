using System.Collections.Frozen;
using System.Reflection;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.WebUtilities;

namespace GossipCluster.Node.Http;

/// <summary>Names the query parameters that an endpoint does not use in a header of its answer.</summary>
/// <remarks>They are not refused, because the clients of Riak send some. A request without a query costs one comparison.</remarks>
internal sealed class IgnoredParameters
{
    private const int NamesMax = 10;
    private const int NameLengthMax = 64;

    private readonly RequestDelegate _next;
    private readonly Func<object, Task> _addHeader;
    private readonly Lazy<FrozenDictionary<(string? Route, string Method), FrozenSet<string>>> _used;

    public IgnoredParameters(RequestDelegate next, EndpointDataSource endpoints)
    {
        (_next, _addHeader) = (next, http => AddHeader((HttpContext)http));

        // By route, because requests that bypass routing have an endpoint without metadata.
        _used = new(() => (
            from endpoint in endpoints.Endpoints.OfType<RouteEndpoint>()
            where endpoint.Metadata.GetMetadata<MethodInfo>() is not null
            from method in endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? []
            group endpoint by (endpoint.RoutePattern.RawText, method))
            .ToFrozenDictionary(route => route.Key, route => route.SelectMany(NamesOf).ToFrozenSet(StringComparer.OrdinalIgnoreCase)));
    }

    public Task InvokeAsync(HttpContext http)
    {
        if (http.Request.QueryString.HasValue) http.Response.OnStarting(_addHeader, http);
        return _next(http);
    }

    private Task AddHeader(HttpContext http)
    {
        var route = (http.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText;
        if (!_used.Value.TryGetValue((route, http.Request.Method), out var names)) return Task.CompletedTask;

        var used = names.GetAlternateLookup<ReadOnlySpan<char>>();
        List<string>? ignored = null;
        foreach (var parameter in new QueryStringEnumerable(http.Request.QueryString.Value))
        {
            var name = parameter.DecodeName().Span;
            if (name.IsEmpty || used.Contains(name)) continue;
            var escaped = Uri.EscapeDataString(name[..Math.Min(name.Length, NameLengthMax)]);
            if (!(ignored ??= []).Contains(escaped, StringComparer.Ordinal)) ignored.Add(escaped);
            if (ignored.Count == NamesMax) break;
        }

        if (ignored is not null) http.Response.Headers[Answer.IgnoredHeader] = string.Join(", ", ignored);
        return Task.CompletedTask;
    }

    /// <summary>The parameters that the handler reads itself, and those that ASP.NET Core binds for it.</summary>
    private static IEnumerable<string> NamesOf(RouteEndpoint endpoint) =>
    [
        .. endpoint.Metadata.OfType<OpenApi.QueryParameters>().SelectMany(query => query.Names),
        .. from parameter in endpoint.Metadata.OfType<IParameterBindingMetadata>()
           where parameter.HasTryParse && endpoint.RoutePattern.GetParameter(parameter.Name) is null
           select parameter.ParameterInfo.GetCustomAttributes().OfType<IFromQueryMetadata>().FirstOrDefault()?.Name ?? parameter.Name,
    ];
}
