using System.Diagnostics;
using GossipCluster.Actors.Store;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Settings;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace GossipCluster.Node.Http.Server;

/// <summary>
/// Forwards data requests to another member while this node cannot serve them, because it is reading its data from disk or its disk is damaged. Clients notice a restart only
/// as a longer response time. See decision 0030.
/// </summary>
internal sealed class RelayMiddleware(RequestDelegate next, IStore store, ReadyMembers members, RelayClient client, IHttpForwarder forwarder, HttpOptions options)
{
    /// <summary>The header that names the node that forwarded a request. A node never forwards such a request again, so requests cannot loop.</summary>
    public const string Header = "GossipCluster-Relayed-By";

    // Added to the time limit of the request, so that the member's own timeout error arrives first.
    private static readonly TimeSpan AnswerMargin = TimeSpan.FromSeconds(1);

    public async Task InvokeAsync(HttpContext http)
    {
        var status = store.Status;
        if (status.IsReady || !IsForData(http))
        {
            await next(http);
            return;
        }

        if (!http.Request.Headers.ContainsKey(Header) && await members.FindAsync() is { } member)
        {
            await RelayAsync(http, member, status.Name);
            return;
        }

        // Until the ring is known, the bucket types are not known either, so the node cannot answer "unknown bucket type".
        if (status.RingKnown || status.HasLeft) await next(http);
        else await Refusal.Unavailable(status.RecoveryProgress).ExecuteAsync(http);
    }

    private static bool IsForData(HttpContext http) => http.Features.Get<RequestPath>() is not null || http.Request.Path.Equals("/batch", StringComparison.Ordinal);

    private async Task RelayAsync(HttpContext http, Uri member, string self)
    {
        var error = await forwarder.SendAsync(http, member.ToString(), client.Invoker, new ForwarderRequestConfig { ActivityTimeout = SilenceMax(http) }, new Transformer(self));
        if (error == ForwarderError.None || http.RequestAborted.IsCancellationRequested) return;
        members.Forget();
        if (http.Response.HasStarted)
        {
            http.Abort();
            return;
        }

        var wasNotSent = http.GetForwarderErrorFeature()?.Exception is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };
        http.Response.Clear();
        var refusal = wasNotSent
            ? Refusal.Unavailable(store.Status.RecoveryProgress)
            : Refusal.Again("relay-failed", $"This node is starting and sent the request to {member.Authority}, which did not answer. The request may have been applied.");
        await refusal.ExecuteAsync(http);
    }

    /// <summary>How long the member may send nothing. Lists and change feeds pause for longer than other answers.</summary>
    private TimeSpan SilenceMax(HttpContext http)
    {
        var isStream = HttpMethods.IsGet(http.Request.Method) && (http.Features.Get<RequestPath>() is not { Key.Length: > 0 } || http.Request.Path.Value!.EndsWith("/watch", StringComparison.Ordinal));
        if (isStream || RequestParameters.Parse(http.Request, options, out var parameters) is not null) return options.TimeoutMax + AnswerMargin;
        return parameters.Timeout + AnswerMargin;
    }

    private sealed class Transformer(string self) : HttpTransformer
    {
        // Keeps the path as the client sent it. Names may contain escaped slashes and dots, which a parsed path loses.
        private static readonly UriCreationOptions AsItIs = new() { DangerousDisablePathAndQueryCanonicalization = true };
        private static readonly string[] BrowserHeaders = ["Origin", "Referer", "Sec-Fetch-Site", "Sec-Fetch-Mode", "Sec-Fetch-Dest", "Sec-Fetch-User"];

        public override async ValueTask TransformRequestAsync(HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
        {
            await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
            var target = httpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            if (!Uri.TryCreate(destinationPrefix.TrimEnd('/') + target, AsItIs, out var url)) throw new UnreachableException(target);
            proxyRequest.RequestUri = url;
            proxyRequest.Headers.Host = null;

            // This node has already checked the origin. To the member, this node's own pages would look like another site.
            foreach (var header in BrowserHeaders) proxyRequest.Headers.Remove(header);
            proxyRequest.Headers.Add(Header, self);
        }
    }
}
