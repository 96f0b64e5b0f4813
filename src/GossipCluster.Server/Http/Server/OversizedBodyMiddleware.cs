using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Http.Server;

/// <summary>Ends a connection in order after a body that is larger than the limit of the web server.</summary>
/// <remarks>
/// The server would close it without notice, and the client would lose its next request. So the answer announces the close. If no part of
/// the body was read, the server also discards it for at most 5 s, so that a client that is still sending gets the answer.
/// </remarks>
internal sealed class OversizedBodyMiddleware(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext http)
    {
        var mayBeOversized = ExceedsLimit(http) || http.Request.Headers.TransferEncoding.Count > 0;
        if (mayBeOversized && HttpProtocol.IsHttp11(http.Request.Protocol)) http.Response.OnStarting(CloseIfOversizedAsync, http);
        return next(http);
    }

    private static bool ExceedsLimit(HttpContext http) =>
        http.Request.ContentLength > http.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize;

    /// <summary>An endpoint may have raised the limit for its request.</summary>
    private static Task CloseIfOversizedAsync(object state)
    {
        var http = (HttpContext)state;
        if (!ExceedsLimit(http) && http.Response.StatusCode != StatusCodes.Status413PayloadTooLarge) return Task.CompletedTask;

        http.Response.Headers.Connection = "close";
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit) limit.MaxRequestBodySize = null;
        return Task.CompletedTask;
    }
}
