using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>A client of the HTTP API of a cluster. It is thread-safe: create one and reuse it.</summary>
/// <remarks>
/// Any node serves any key, so the client spreads its requests over the nodes. It skips a node that fails until that node is ready again. If a node did nothing, because it
/// accepted no connection or is still starting, the client sends the same request to the next node at once. After any other failure it repeats reads, and also writes: each
/// has an idempotency key, with which the cluster applies it once. A node that hangs delays the requests that wait for it by about two seconds.
/// A single address may have several nodes behind it, so it is tried again by the same rules, over a new connection.
/// </remarks>
/// <example><code>
/// using var client = new GossipClusterClient("http://127.0.0.1:8091", "http://127.0.0.1:8092");
/// await client.Counters.IncrementAsync("pages", "home");
/// var cart = await client.Sets.ReadAsync("carts", "alice");
/// await client.Sets.RemoveAsync("carts", "alice", "milk", new WriteOptions { Context = cart.Context });
/// </code></example>
public sealed partial class GossipClusterClient : IGossipCluster, IDisposable
{
    /// <summary>The name of the client's activity source and of its meter.</summary>
    public const string TelemetryName = "GossipCluster.Client";

    // A server that refuses a long body closes the connection. The client gets that refusal only if it has not begun to send.
    private const int AnnouncedLengthMin = 8 << 20;

    private const string ContextHeader = "GossipCluster-Context";
    private const string ReadyPath = "/health/ready";
    private const string CopiesHeader = "GossipCluster-Copies";
    private const string IdempotencyStateHeader = "GossipCluster-Idempotency";
    private const string TimeToLiveHeader = "GossipCluster-TTL";
    private const string IdempotencyHeader = "Idempotency-Key";
    private static readonly MediaTypeHeaderValue Json = new("application/json");

    // The tag of a missing key. With null, a write that passes it on would have no condition.
    private const string AbsentTag = "absent";

    // Whether an earlier attempt of the request may have been applied.
    private static readonly HttpRequestOptionsKey<bool> MayBeDone = new("GossipCluster.MayBeDone");

    // Whether the request changes nothing. A batch of reads is a POST.
    private static readonly HttpRequestOptionsKey<bool> OnlyReads = new("GossipCluster.OnlyReads");

    // A key may be "..", which Uri would otherwise resolve as the parent path.
    private static readonly UriCreationOptions PathAsItIs = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private static readonly TimeSpan RetryStep = TimeSpan.FromMilliseconds(25);

    private readonly Connections _connections;
    private readonly NodeRotation _nodes;
    private readonly RouteHints? _hints;
    private readonly ServerClock _clock;
    private readonly TimeSpan _requestTimeout;

    /// <summary>Creates a client with default settings.</summary>
    public GossipClusterClient(params IReadOnlyList<string> nodes)
        : this(new GossipClusterClientOptions { Nodes = [.. nodes.Select(node => AddressOf(node))] })
    {
    }

    /// <summary>Creates a client.</summary>
    /// <exception cref="ArgumentException">The list of nodes is empty, or a setting is not valid. The message says which.</exception>
    public GossipClusterClient(GossipClusterClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.ErrorOf() is { } error) throw new ArgumentException(error, nameof(options));
        Options = options;
        _clock = new ServerClock(options.Clock);
        _requestTimeout = options.RequestTimeout;
        _connections = new Connections(options);
        _hints = options.Nodes.Count > 1 ? new RouteHints() : null;
        _nodes = new NodeRotation([.. options.Nodes.Select(node => node.GetLeftPart(UriPartial.Path).TrimEnd('/'))], StatusAsync, TimeProvider.System);
    }

    /// <summary>The base addresses of the nodes.</summary>
    public IReadOnlyList<Uri> Nodes => Options.Nodes;

    /// <summary>The settings with which the client was created.</summary>
    public GossipClusterClientOptions Options { get; }

    /// <inheritdoc/>
    public TimeProvider Clock => Options.Clock;

    /// <inheritdoc/>
    public Task<bool> DeleteAsync(DataKey key, string? context = null, CancellationToken cancel = default) =>
        DeleteWithAsync(key, new WriteOptions { Context = context }, cancel);

    /// <inheritdoc/>
    public async Task<bool> DeleteWithAsync(DataKey key, WriteOptions options, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        using var response = await SendAsync(
            HttpMethod.Delete, key.KeyPath + options.Query(), null, options.Context, repeatable: true, cancel,
            makesId: options.IdempotencyKey is null, id: options.IdempotencyKey, conditions: options);
        if (await IsMissingAsync(response, cancel)) return false;
        await ThrowUnlessDoneAsync(response, cancel);
        return true;
    }

    /// <inheritdoc/>
    public async Task<bool> TouchAsync(DataKey key, TimeSpan timeToLive, CancellationToken cancel = default)
    {
        using var response = await SendAsync(HttpMethod.Post, $"{key.DatatypePath}?ttl={QueryText.SecondsOf(timeToLive)}", null, null, repeatable: true, cancel, makesId: true);
        if (await IsMissingAsync(response, cancel)) return false;
        await ThrowUnlessDoneAsync(response, cancel);
        return true;
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<BatchResult>> BatchAsync(IReadOnlyCollection<BatchItem> items, CancellationToken cancel = default)
    {
        BatchItem[] all = [.. items];
        var (results, mayBeDone) = await BatchAsync(all, hasIds: true, cancel);
        int[] refused = mayBeDone ? [] : [.. Enumerable.Range(0, results.Length).Where(place => results[place].IsTooOld)];
        if (refused.Length == 0) return results;

        // The clocks of this machine or of the nodes are wrong. As nothing of these was done yet, they are sent once without an idempotency key.
        var (again, _) = await BatchAsync([.. refused.Select(place => all[place])], hasIds: false, cancel);
        foreach (var (place, result) in refused.Zip(again)) results[place] = result;
        return results;
    }

    /// <summary>Returns the results, and whether an earlier attempt got no answer.</summary>
    private async Task<(BatchResult[] Results, bool MayBeDone)> BatchAsync(BatchItem[] items, bool hasIds, CancellationToken cancel)
    {
        var batch = new JsonObject { ["operations"] = new JsonArray([.. items.Select(item => EntryOf(item, hasIds))]) };
        var path = Array.Exists(items, item => item.Decides) ? "/batch?r=decide" : "/batch";
        using var response = await SendAsync(
            HttpMethod.Post, path, batch.ToJsonString(), null, repeatable: hasIds, cancel,
            onlyReads: Array.TrueForAll(items, item => item.IsRead));
        await ThrowUnlessDoneAsync(response, cancel);
        using var document = await ParseAsync(response, cancel);
        return ([.. document.RootElement.GetProperty("results").EnumerateArray().Select(result => new BatchResult(result.GetProperty("status").GetInt32(), result.Clone()))],
            response.RequestMessage!.Options.TryGetValue(MayBeDone, out var mayBeDone) && mayBeDone);
    }

    /// <summary>Lists the members of the ring as one of the nodes sees them.</summary>
    /// <exception cref="GossipClusterException">No node answered.</exception>
    public async Task<IReadOnlyList<ClusterMember>> MembersAsync(CancellationToken cancel = default)
    {
        var cluster = await JsonAsync(HttpMethod.Get, "/cluster/members", cancel: cancel);
        return [.. cluster.GetProperty("members").EnumerateArray().Select(member => new ClusterMember(
            member.GetProperty("name").GetString()!, member.GetProperty("reachable").GetBoolean(), TextOrNull(member, "http"), TextOrNull(member, "remote")))];
    }

    /// <inheritdoc/>
    public async Task<Readiness> ReadinessAsync(CancellationToken cancel = default)
    {
        try
        {
            using var response = await SendAsync(HttpMethod.Get, ReadyPath, null, null, repeatable: true, cancel);
            return new Readiness(response.IsSuccessStatusCode, (await Problem.OfAsync(response, cancel)).Sentence);
        }
        catch (GossipClusterException notAnswered)
        {
            return new Readiness(false, notAnswered.Sentence);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _nodes.Dispose();
        _connections.Dispose();
        _addingIndexes.Dispose();
    }

    /// <inheritdoc/>
    public async Task<Datum<JsonElement>> ReadJsonAsync(DataKey key, ReadOptions? options = null, CancellationToken cancel = default)
    {
        options ??= ReadOptions.None;
        using var response = await SendAsync(HttpMethod.Get, key.DatatypePath + options.Query(), null, options.AtLeast, repeatable: true, cancel);
        options.OnAnswer?.Invoke(response.Headers);

        if (await IsMissingAsync(response, cancel))
            return new Datum<JsonElement>(false, default, Header(response, ContextHeader)) { ETag = AbsentTag };
        await ThrowUnlessDoneAsync(response, cancel);

        using var document = await ParseAsync(response, cancel);
        return new Datum<JsonElement>(true, document.RootElement.GetProperty("value").Clone(), ContextOf(response, document))
        {
            TimeToLive = int.TryParse(Header(response, TimeToLiveHeader), CultureInfo.InvariantCulture, out var seconds) ? TimeSpan.FromSeconds(seconds) : null,
            ETag = ETagOf(response),
        };
    }

    /// <inheritdoc/>
    public async Task<Written<JsonElement>> WriteJsonAsync(DataKey key, Operation operation, WriteOptions? options = null, CancellationToken cancel = default)
    {
        options ??= WriteOptions.None;
        var isOrdered = operation is ListOperation && options.IdempotencyKey is null;
        using var response = await SendAsync(
            HttpMethod.Post,
            key.DatatypePath + options.Query(),
            operation.ToString(),
            options.Context,
            repeatable: true,
            cancel,
            makesId: options.IdempotencyKey is null,
            id: isOrdered ? await _clock.NewOrderedIdAsync(cancel) : options.IdempotencyKey,
            conditions: options);
        await ThrowUnlessDoneAsync(response, cancel);
        if (isOrdered && response.RequestMessage?.Headers.TryGetValues(IdempotencyHeader, out var sent) == true)
            _clock.NoteOrdered(Guid.Parse(sent.First()));

        var name = key.Key ?? Uri.UnescapeDataString(response.Headers.Location!.OriginalString.Split('/')[^1]);
        _ = int.TryParse(Header(response, CopiesHeader), CultureInfo.InvariantCulture, out var copies);
        var written = new Written<JsonElement>(name, default, Header(response, ContextHeader), copies)
        {
            ETag = string.Empty,
            IdempotencyKeyDropped = Header(response, IdempotencyStateHeader) == "dropped",
        };
        if (!options.ReturnBody) return written;

        using var document = await ParseAsync(response, cancel);
        return written with
        {
            Value = document.RootElement.GetProperty("value").Clone(),
            Context = ContextOf(response, document),
            ETag = ETagOf(response),
        };
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string pathAndQuery, string? body, string? context, bool repeatable, CancellationToken cancel, HttpCompletionOption completion = HttpCompletionOption.ResponseContentRead,
        bool makesId = false, Guid? id = null, WriteOptions? conditions = null, bool onlyReads = false, TimeSpan wait = default)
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
        var attempts = _nodes.Count == 1 && pathAndQuery != ReadyPath ? Options.SingleAddressAttempts : _nodes.Count;
        while (true)
        {
            // On the next node, a wait starts from its beginning.
            if (wait > TimeSpan.Zero) deadline.CancelAfter(timeLimit);

            var repeats = _nodes.Count == 1 ? tried.Count : 0;
            var node = _nodes.Next(repeats > 0 ? [] : tried, _hints?.For(pathAndQuery, onlyReads) ?? 0);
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
                    // Nothing was done yet. If this machine's clock was wrong, the answer has the right time. If the clocks of the nodes differ, no id suits them all: then
                    // the write is sent without one, and not repeated.
                    response.Dispose();
                    (id, makesId) = (makesId && isNewTime ? _clock.NewId() : null, false);
                    repeatable = id is not null;
                    tried.Remove(node);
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

    /// <summary>An older node sends none. The tag is then empty and matches nothing, because null would remove the condition.</summary>
    private static string ETagOf(HttpResponseMessage response) => response.Headers.ETag?.Tag.Trim('"') ?? string.Empty;

    /// <summary>Whether a proxy answers that it has lost its node. The errors of a node are problem details, or have Retry-After.</summary>
    private static bool IsFromGateway(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout
        && response.Content.Headers.ContentType?.MediaType != Problem.MediaType && response.Headers.RetryAfter is null;

    /// <summary>404 also means an unknown bucket type, or that a proxy does not know the address.</summary>
    private static async Task<bool> IsMissingAsync(HttpResponseMessage response, CancellationToken cancel) =>
        response.StatusCode == HttpStatusCode.NotFound && (await Problem.OfAsync(response, cancel)).IsMissingKey;

    private static async Task<bool> DidNothingAsync(HttpResponseMessage response, string path, CancellationToken cancel) =>
        response.StatusCode == HttpStatusCode.ServiceUnavailable
        && (path == ReadyPath || (await Problem.OfAsync(response, cancel)).Title == Problem.Unavailable);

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

    /// <summary>Text that is no URL becomes a relative address, which the options refuse with their message.</summary>
    private static Uri AddressOf(string node) =>
        Uri.TryCreate(node, UriKind.Absolute, out var address) ? address : new Uri(".", UriKind.Relative);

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
            (true, _) when failed.InnerException is AuthenticationException { InnerException: null }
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

    private static async Task ThrowUnlessDoneAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        if (!response.IsSuccessStatusCode) throw NotDone(response, await Problem.OfAsync(response, cancel));

        // The sign-in page of a proxy has status 200, although no node has got the request.
        if (Problem.IsWebPage(response)) throw NotJson(response, wrong: null);
    }

    private static GossipClusterException NotDone(HttpResponseMessage response, Problem problem) => new(
        (int)response.StatusCode < 500 ? Failure.Refused : Failure.Unavailable, response.StatusCode, problem,
            response.Headers.RetryAfter?.Delta)
    {
        IsRead = IsRead(response.RequestMessage),
        HadUncertainAttempt = response.RequestMessage?.Options.TryGetValue(MayBeDone, out var mayBeDone) == true && mayBeDone,
        IdempotencyKey = response.RequestMessage?.Headers.TryGetValues(IdempotencyHeader, out var ids) == true
            && Guid.TryParse(ids.First(), out var id) ? id : null,
    };

    private static async Task<JsonDocument> ParseAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        try
        {
            return await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync(cancel), default, cancel);
        }
        catch (JsonException wrong)
        {
            throw NotJson(response, wrong);
        }
    }

    private static GossipClusterException NotJson(HttpResponseMessage response, JsonException? wrong)
    {
        var node = response.RequestMessage?.RequestUri?.Authority;
        return new(Failure.NoAnswer, $"{node} answered with something other than JSON. Is it a GossipCluster node?", wrong)
        {
            IsRead = IsRead(response.RequestMessage),
        };
    }

    private static bool IsRead(HttpRequestMessage? request) =>
        request is not null && (request.Method == HttpMethod.Get || (request.Options.TryGetValue(OnlyReads, out var reads) && reads));

    // Every type has the header; only some types have the JSON member.
    private static string? ContextOf(HttpResponseMessage response, JsonDocument document) =>
        TextOrNull(document.RootElement, "context") ?? Header(response, ContextHeader);

    private static string? Header(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? values.FirstOrDefault() : null;

    private static string? TextOrNull(JsonElement json, string name) =>
        json.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;

    private JsonObject EntryOf(BatchItem item, bool hasId)
    {
        var entry = new JsonObject { ["type"] = item.Key.BucketType, ["bucket"] = item.Key.Bucket, ["key"] = item.Key.Key };
        if (item.Operation is { } operation) entry["op"] = operation.Json.DeepClone();
        else entry[item.IsRead ? "read" : "delete"] = true;
        if (item.DeletesIfMatch is { } tag) entry["if_match"] = tag;
        if (!item.IsRead && hasId) entry["idempotency_key"] = _clock.NewId();
        if (item.Context is not null) entry["context"] = item.Context;
        return entry;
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
