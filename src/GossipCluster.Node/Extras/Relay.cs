using System.Diagnostics;
using GossipCluster.Actors.Store;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Settings;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace GossipCluster.Node.Extras;

/// <summary>Forwards the requests of <see cref="RelayMiddleware"/> and <see cref="NamedNodeMiddleware"/> with YARP.</summary>
internal sealed class Relay(
    IStore store, ReadyMembers members, RelayClient client, IHttpForwarder forwarder, HttpOptions options, IHostApplicationLifetime process)
    : IRelay
{
    // Added to the time limit of the request, so that the member's own timeout error arrives first.
    private static readonly TimeSpan AnswerMargin = TimeSpan.FromSeconds(1);

    private static readonly ForwarderRequestConfig UntilCallerLeaves = new() { ActivityTimeout = Timeout.InfiniteTimeSpan };

    public async Task<bool> TryForwardAsync(HttpContext http)
    {
        if (await members.FindAsync() is not { } member) return false;
        await RelayAsync(http, member, store.Status.Name);
        return true;
    }

    public async Task<Refusal?> ForwardAsync(HttpContext http, Uri node, bool isReachable, bool isLimited)
    {
        var self = store.Status.Name;
        var address = node.GetLeftPart(UriPartial.Authority);
        var invoker = isReachable ? client.ToReachableNode : client.ToNamedNode;

        // A stream without an end must not delay the stop of this node.
        var error = await forwarder.SendAsync(
            http, address, invoker, UntilCallerLeaves, new Transformer(self, isLimited), process.ApplicationStopping);
        if (error == ForwarderError.None || http.RequestAborted.IsCancellationRequested) return null;
        if (http.Response.HasStarted)
        {
            http.Abort();
            return null;
        }

        http.Response.Clear();
        var failure = http.GetForwarderErrorFeature()?.Exception;
        var reason = failure?.GetBaseException().Message.TrimEnd('.');
        return IsNotConnected(failure)
            ? Refusal.Again("member-unreachable", $"{address} accepts no connection from {self}: {reason}.")
            : Refusal.Again("relay-failed", $"{self} sent the request to {address}, which did not answer: {reason}.");
    }

    private static bool IsNotConnected(Exception? failure) =>
        failure is OperationCanceledException { InnerException: TimeoutException }
        || (failure as HttpRequestException)?.HttpRequestError
            is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError;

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

        var wasNotSent = IsNotConnected(http.GetForwarderErrorFeature()?.Exception);
        http.Response.Clear();
        var refusal = wasNotSent
            ? Refusal.Unavailable(store.Status.RecoveryProgress)
            : Refusal.Again("relay-failed", $"This node is starting and sent the request to {member.Authority}, which did not answer. The request may have been applied.");
        await refusal.For(http.Request).ExecuteAsync(http);
    }

    /// <summary>How long the member may send nothing. Lists and change feeds pause for longer than other answers.</summary>
    private TimeSpan SilenceMax(HttpContext http)
    {
        var isStream = HttpMethods.IsGet(http.Request.Method) && (http.Features.Get<RequestPath>() is not { Key.Length: > 0 } || http.Request.Path.Value!.EndsWith("/watch", StringComparison.Ordinal));
        if (isStream || RequestParameters.Parse(http.Request, options, out var parameters) is not null) return options.TimeoutMax + AnswerMargin;
        return parameters.Timeout + AnswerMargin;
    }

    private sealed class Transformer(string self, bool isLimited = false) : HttpTransformer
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
            proxyRequest.Headers.Add(RelayMiddleware.Header, self);
            if (isLimited) proxyRequest.Headers.Add(NamedNodeMiddleware.LimitedHeader, "true");
        }
    }
}
