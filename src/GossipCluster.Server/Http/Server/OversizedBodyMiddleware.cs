using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Http.Server;

/// <summary>Ends a connection in order after a body that is larger than the limit of the web server.</summary>
/// <remarks>
/// The server would close it without notice. The client would then miss the answer while it sends, or lose its next request. Instead, the
/// answer announces the close, and the server discards the rest of the body for at most 5 s.
/// </remarks>
internal sealed class OversizedBodyMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext http)
    {
        if (!HttpProtocol.IsHttp11(http.Request.Protocol)) return next(http);
        if (http.Request.ContentLength > http.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize)
            http.Response.OnStarting(CloseAsync, http);
        else if (http.Request.Headers.TransferEncoding.Count > 0)
            http.Response.OnStarting(CloseIfRefusedAsync, http);
        return next(http);
    }

    private static Task CloseIfRefusedAsync(object state) =>
        ((HttpContext)state).Response.StatusCode == StatusCodes.Status413PayloadTooLarge ? CloseAsync(state) : Task.CompletedTask;

    private static Task CloseAsync(object state)
    {
        var http = (HttpContext)state;
        http.Response.Headers.Connection = "close";
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit) limit.MaxRequestBodySize = null;
        return Task.CompletedTask;
    }
}
