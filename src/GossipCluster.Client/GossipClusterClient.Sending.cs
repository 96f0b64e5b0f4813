using System.Net;
using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Text;

namespace GossipCluster.Client;

// The attempts of one request: which node gets the next one, and when the request may be repeated.
public sealed partial class GossipClusterClient
{
    // A server that refuses a long body closes the connection. The client gets that refusal only if it has not begun to send.
    private const int AnnouncedLengthMin = 8 << 20;

    private static readonly MediaTypeHeaderValue Json = new("application/json");

    // A key may be "..", which Uri would otherwise resolve as the parent path.
    private static readonly UriCreationOptions PathAsItIs = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private static readonly TimeSpan RetryStep = TimeSpan.FromMilliseconds(25);

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string pathAndQuery, string? body, string? context, bool repeatable, CancellationToken cancel,
        HttpCompletionOption completion = HttpCompletionOption.ResponseContentRead, bool makesId = false, Guid? id = null,
        WriteOptions? conditions = null, bool onlyReads = false, TimeSpan wait = default)
    {
        onlyReads |= method == HttpMethod.Get;
        RequireHeader(context, "context");
        RequireHeader(conditions?.IfMatch, "ETag");
        using var call = new ClientCall(method, pathAndQuery, waits: wait > TimeSpan.Zero);
        var isOwnId = makesId;
        if (makesId) id ??= _clock.NewId();

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var timeLimit = _requestTimeout == Timeout.InfiniteTimeSpan ? _requestTimeout : _requestTimeout + wait;
        deadline.CancelAfter(timeLimit);
        var tried = new List<NodeRotation.Node>();
        var failures = new FailedAttempts();
        var mayBeDone = false;
        NodeRotation.Node? again = null;
        var hasLostCoordinator = false;
        var attempts = _nodes.Count == 1 && pathAndQuery != ReadyPath ? Options.SingleAddressAttempts : _nodes.Count;
        while (true)
        {
            // On the next node, a wait starts from its beginning.
            if (wait > TimeSpan.Zero) deadline.CancelAfter(timeLimit);

            var repeats = _nodes.Count == 1 ? tried.Count : 0;
            var node = again ?? _nodes.Next(repeats > 0 ? [] : tried, _hints?.For(pathAndQuery, onlyReads) ?? 0);
            again = null;
            tried.Add(node);
            var isLast = tried.Count == attempts;
            var mayWait = !failures.HasAnswer && (isLast || node.SeemsSlow);
            var http = _connections.For(mayWait, isRepeat: repeats > 0);
            using var content = method == HttpMethod.Get ? null : new RequestBody(body ?? string.Empty);
            using var request = new HttpRequestMessage(method, new Uri(node.Address + pathAndQuery, PathAsItIs)) { Content = content };
            if (_hints is not null) request.Headers.TryAddWithoutValidation(RouteHints.Header, "?1");
            if (context is not null) request.Headers.Add(ContextHeader, context);
            if (id is not null) request.Headers.Add(IdempotencyHeader, id.ToString());
            if (conditions is not null) AddConditions(request.Headers, conditions);
            if (body?.Length >= AnnouncedLengthMin) request.Headers.ExpectContinue = true;
            request.Options.Set(MayBeDone, mayBeDone);
            request.Options.Set(OnlyReads, onlyReads);
            try
            {
                if (repeats > 1) await Task.Delay(RetryStep * (repeats - 1), deadline.Token);
                var response = await SendAsync(http, node, request, completion, deadline.Token, wait);
                if (!mayWait) node.Timeouts = 0;
                NoteRoute(node, pathAndQuery, response);
                var isNewTime = _clock.Note(response.Headers.Date);
                if (isOwnId && id is not null && !mayBeDone && await IsTooOldAsync(response, deadline.Token))
                {
                    // Nothing was done yet. If this machine's clock was wrong, the answer has the right time. If the clocks of the
                    // nodes differ, no id suits them all: then the write is sent without one, and not repeated.
                    response.Dispose();
                    (id, makesId) = (makesId && isNewTime ? _clock.NewId() : null, false);
                    repeatable = id is not null;
                    tried.Remove(node);
                    continue;
                }

                if (repeatable && !hasLostCoordinator && await HasLostCoordinatorAsync(response, deadline.Token))
                {
                    // This node is healthy. Unlike the others, it surely knows which node to leave out now.
                    using (response) failures.Add(NotDone(response, await Problem.OfAsync(response, deadline.Token)));
                    hasLostCoordinator = true;
                    mayBeDone = true;
                    tried.RemoveAt(tried.Count - 1);
                    again = node;
                    continue;
                }

                var isUncertain = repeatable && IsFromGateway(response);
                if (!isUncertain && !await DidNothingAsync(response, pathAndQuery, deadline.Token)) return call.Answered(response);

                using (response) failures.Add(NotDone(response, await Problem.OfAsync(response, deadline.Token)));
                if (isLast) throw call.Failed(failures.MostUseful());
                mayBeDone |= isUncertain;
                _nodes.Failed(node);
            }
            catch (Exception failed) when (failed is HttpRequestException or OperationCanceledException or InvalidDataException
                && !cancel.IsCancellationRequested)
            {
                _nodes.Failed(node);

                // If a node has had all the time in vain, it is not just slow.
                if (failed is OperationCanceledException) node.Timeouts = mayWait && tried.Count == 1 ? 0 : node.Timeouts + 1;
                var sent = content?.IsSent ?? !IsNotConnected(failed);
                var isHopeless = _nodes.Count == 1 && failed.InnerException is AuthenticationException;
                failures.Add(NotAnswered(failed, sent, node.Address, onlyReads));
                if (isLast || isHopeless || deadline.IsCancellationRequested || (sent && !repeatable))
                    throw call.Failed(failures.MostUseful());
                mayBeDone |= sent;
            }
        }
    }

    private void NoteRoute(NodeRotation.Node node, string pathAndQuery, HttpResponseMessage response)
    {
        if (_hints?.Note(pathAndQuery, response) is > 0 and var tag) node.Tag = tag;
        if (response.StatusCode is >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests) _nodes.StopPreferring(node);
    }

    private static void AddConditions(HttpRequestHeaders headers, WriteOptions options)
    {
        if (options.IfMatch is { } tag and not AbsentTag)
            headers.TryAddWithoutValidation("If-Match", tag == "*" ? tag : $"\"{tag.Trim('"')}\"");
        if (options.IfAbsent || options.IfMatch == AbsentTag) headers.IfNoneMatch.Add(EntityTagHeaderValue.Any);
    }

    /// <summary>Whether a proxy answers that it has lost its node. The errors of a node are problem details, or have Retry-After.</summary>
    private static bool IsFromGateway(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout
        && response.Content.Headers.ContentType?.MediaType != Problem.MediaType && response.Headers.RetryAfter is null;

    private static async Task<bool> DidNothingAsync(HttpResponseMessage response, string path, CancellationToken cancel) =>
        response.StatusCode == HttpStatusCode.ServiceUnavailable
        && (path == ReadyPath || (await Problem.OfAsync(response, cancel)).Title == Problem.Unavailable);

    private static async Task<bool> HasLostCoordinatorAsync(HttpResponseMessage response, CancellationToken cancel) =>
        response.StatusCode == HttpStatusCode.ServiceUnavailable && (await Problem.OfAsync(response, cancel)).IsCoordinatorLost;

    private static bool IsNotConnected(Exception failed) => (failed as HttpRequestException)?.HttpRequestError
        is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError;

    private static async Task<bool> IsTooOldAsync(HttpResponseMessage response, CancellationToken cancel) =>
        response.StatusCode == HttpStatusCode.BadRequest && (await Problem.OfAsync(response, cancel)).Title == Problem.IdExpired;

    /// <summary>Sends one request to one node. The request is cancelled early if the node turns out to hang.</summary>
    private async Task<HttpResponseMessage> SendAsync(
        HttpClient http, NodeRotation.Node node, HttpRequestMessage request, HttpCompletionOption completion, CancellationToken cancel,
        TimeSpan wait = default)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, node.Hanging.Token);
        var answer = completion == HttpCompletionOption.ResponseContentRead
            ? PooledBody.SendAsync(http, request, either.Token)
            : http.SendAsync(request, completion, either.Token);
        while (true)
        {
            try
            {
                return await answer.WaitAsync(wait + NodeRotation.SlowAfter, CancellationToken.None);
            }
            catch (TimeoutException)
            {
                wait = TimeSpan.Zero;
                _nodes.Slow(node);
            }
        }
    }

    private async Task<HttpStatusCode> StatusAsync(string address, CancellationToken cancel)
    {
        using var response = await _connections.Pooled.GetAsync(new Uri(address), HttpCompletionOption.ResponseHeadersRead, cancel);
        return response.StatusCode;
    }

    internal static bool FitsHeader(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    private static void RequireHeader(string? text, string name)
    {
        if (text is not null && !FitsHeader(text))
            throw new GossipClusterException(Failure.Refused,
                $"The {name} is not one that a node has returned: it contains other characters.");
    }

    private GossipClusterException NotAnswered(Exception failed, bool sent, string node, bool isRead)
    {
        // The outer messages of .NET only refer to the inner one.
        var reason = failed is OperationCanceledException
            ? "no answer within the time limit"
            : failed.GetBaseException().Message.TrimEnd('.');
        var isTls = failed is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError };
        var isPlain = node.StartsWith("http:", StringComparison.Ordinal);
        var sentence = (isTls, sent) switch
        {
            _ when Options.IsInProcess => $"The node in this process {(sent ? "did not answer" : "has not got the request")}: {reason}",
            (true, _) when failed.GetBaseException() is AuthenticationException
                && reason.Contains("certificate", StringComparison.Ordinal) =>
                $"{node} has a certificate that this machine does not trust: {reason}",
            (true, _) =>
                $"{node} accepts no TLS connection: {reason}. If the node serves plain HTTP, start the address with http:// instead",
            (_, true) when isPlain && failed is HttpRequestException =>
                $"{node} did not answer: {reason}. If the node serves HTTPS, start the address with https:// instead",
            (_, true) => $"{node} did not answer: {reason}",
            _ => $"{node} accepts no connection: {reason}",
        };
        return new GossipClusterException(sent ? Failure.NoAnswer : Failure.NotSent, sentence, failed) { IsRead = isRead };
    }

    /// <summary>A request body that records whether any of it was sent. Without a connection it is never read.</summary>
    private sealed class RequestBody : ByteArrayContent
    {
        public RequestBody(string body)
            : base(Encoding.UTF8.GetBytes(body))
        {
            if (body.Length > 0) Headers.ContentType = Json;
        }

        public bool IsSent { get; private set; }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            IsSent = true;
            return base.SerializeToStreamAsync(stream, context);
        }
    }
}
