using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client;

/// <summary>A client of the HTTP API of a cluster. It is thread-safe: create one and reuse it.</summary>
/// <remarks>
/// Any node serves any key, so the client spreads its requests over the nodes. It skips a node that fails until that node is ready again. If a node did nothing, because it
/// accepted no connection or is still starting, the client sends the same request to the next node at once. After any other failure it repeats reads, and also writes: each
/// has an idempotency key, with which the cluster applies it once. A node that hangs delays the requests that wait for it by about two seconds.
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

    private const string ContextHeader = "GossipCluster-Context";
    private const string ReadyPath = "/health/ready";
    private const string CopiesHeader = "GossipCluster-Copies";
    private const string TimeToLiveHeader = "GossipCluster-TTL";
    private const string IdempotencyHeader = "Idempotency-Key";
    private static readonly MediaTypeHeaderValue Json = new("application/json");

    // Whether an earlier attempt of the request may have been applied.
    private static readonly HttpRequestOptionsKey<bool> MayBeDone = new("GossipCluster.MayBeDone");

    // A key may be "..", which Uri would otherwise resolve as the parent path.
    private static readonly UriCreationOptions PathAsItIs = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly HttpClient _http;
    private readonly NodeRotation _nodes;
    private readonly ServerClock _clock = new(TimeProvider.System);
    private readonly TimeSpan _requestTimeout;

    /// <summary>Creates a client with default settings.</summary>
    public GossipClusterClient(params IReadOnlyList<string> nodes)
        : this(new GossipClusterClientOptions { Nodes = [.. nodes.Select(node => new Uri(node))] })
    {
    }

    /// <summary>Creates a client.</summary>
    /// <exception cref="ArgumentException">The list of nodes is empty, or an address is not absolute.</exception>
    public GossipClusterClient(GossipClusterClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.Nodes.Count == 0) throw new ArgumentException("Name at least one node.", nameof(options));
        Options = options;
        _requestTimeout = options.RequestTimeout;
        _http = new HttpClient(new ConnectionErrors(options.Handler?.Invoke() ?? new SocketsHttpHandler
        {
            ConnectTimeout = options.ConnectTimeout,
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30),
            UseCookies = false,
            AllowAutoRedirect = false,
            SslOptions = { RemoteCertificateValidationCallback = options.CertificateCheck },
            UseProxy = false,
        }))
        {
            Timeout = Timeout.InfiniteTimeSpan,
            DefaultRequestHeaders = { Accept = { new MediaTypeWithQualityHeaderValue("application/json"), new MediaTypeWithQualityHeaderValue(Problem.MediaType) } },
        };
        if (options.Token is { } token) _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        _nodes = new NodeRotation([.. options.Nodes.Select(node => node.GetLeftPart(UriPartial.Path).TrimEnd('/'))], StatusAsync, TimeProvider.System);
    }

    /// <summary>The base addresses of the nodes.</summary>
    public IReadOnlyList<Uri> Nodes => Options.Nodes;

    /// <summary>The settings with which the client was created.</summary>
    public GossipClusterClientOptions Options { get; }

    /// <inheritdoc/>
    public async Task<bool> DeleteAsync(DataKey key, string? context = null, CancellationToken cancel = default)
    {
        using var response = await SendAsync(HttpMethod.Delete, key.KeyPath, null, context, repeatable: true, cancel, makesId: true);
        if (response.StatusCode == HttpStatusCode.NotFound) return false;
        await ThrowUnlessDoneAsync(response, cancel);
        return true;
    }

    /// <inheritdoc/>
    public async Task<bool> TouchAsync(DataKey key, TimeSpan timeToLive, CancellationToken cancel = default)
    {
        using var response = await SendAsync(HttpMethod.Post, $"{key.DatatypePath}?ttl={QueryText.SecondsOf(timeToLive)}", null, null, repeatable: true, cancel, makesId: true);
        if (response.StatusCode == HttpStatusCode.NotFound && (await Problem.OfAsync(response, cancel)).Title == Problem.NotFound) return false;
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
        using var response = await SendAsync(HttpMethod.Post, "/batch", batch.ToJsonString(), null, repeatable: hasIds, cancel);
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
            return new Readiness(false, notAnswered.Message);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _nodes.Dispose();
        _http.Dispose();
    }

    /// <inheritdoc/>
    public async Task<Datum<JsonElement>> ReadJsonAsync(DataKey key, ReadOptions? options = null, CancellationToken cancel = default)
    {
        options ??= ReadOptions.None;
        using var response = await SendAsync(HttpMethod.Get, key.DatatypePath + options.Query(), null, options.AtLeast, repeatable: true, cancel);

        if (!response.IsSuccessStatusCode)
        {
            // 404 also means an unknown bucket type. A missing key has its own title, or a JSON body on servers that do not send problem details.
            var problem = await Problem.OfAsync(response, cancel);
            var isMissing = response.StatusCode == HttpStatusCode.NotFound && (problem.Title == Problem.NotFound || response.Content.Headers.ContentType?.MediaType == "application/json");
            return isMissing ? new Datum<JsonElement>(false, default, Header(response, ContextHeader)) : throw NotDone(response, problem);
        }

        using var document = await ParseAsync(response, cancel);
        return new Datum<JsonElement>(true, document.RootElement.GetProperty("value").Clone(), ContextOf(response, document))
        {
            TimeToLive = int.TryParse(Header(response, TimeToLiveHeader), CultureInfo.InvariantCulture, out var seconds) ? TimeSpan.FromSeconds(seconds) : null,
        };
    }

    /// <inheritdoc/>
    public async Task<Written<JsonElement>> WriteJsonAsync(DataKey key, Operation operation, WriteOptions? options = null, CancellationToken cancel = default)
    {
        options ??= WriteOptions.None;
        using var response = await SendAsync(
            HttpMethod.Post,
            key.DatatypePath + options.Query(),
            operation.ToString(),
            options.Context,
            repeatable: true,
            cancel,
            makesId: options.IdempotencyKey is null,
            id: options.IdempotencyKey);
        await ThrowUnlessDoneAsync(response, cancel);

        var name = key.Key ?? Uri.UnescapeDataString(response.Headers.Location!.OriginalString.Split('/')[^1]);
        _ = int.TryParse(Header(response, CopiesHeader), CultureInfo.InvariantCulture, out var copies);
        if (!options.ReturnBody) return new Written<JsonElement>(name, default, Header(response, ContextHeader), copies);

        using var document = await ParseAsync(response, cancel);
        return new Written<JsonElement>(name, document.RootElement.GetProperty("value").Clone(), ContextOf(response, document), copies);
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string pathAndQuery, string? body, string? context, bool repeatable, CancellationToken cancel, HttpCompletionOption completion = HttpCompletionOption.ResponseContentRead,
        bool makesId = false, Guid? id = null)
    {
        using var call = new ClientCall(method, pathAndQuery);
        var isOwnId = makesId;
        if (makesId) id ??= _clock.NewId();

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(_requestTimeout);
        var tried = new List<NodeRotation.Node>();
        var mayBeDone = false;
        while (true)
        {
            var node = _nodes.Next(tried);
            tried.Add(node);
            var isLast = tried.Count == _nodes.Count;
            using var content = method == HttpMethod.Get ? null : new RequestBody(body ?? string.Empty);
            using var request = new HttpRequestMessage(method, new Uri(node.Address + pathAndQuery, PathAsItIs)) { Content = content };
            if (context is not null) request.Headers.Add(ContextHeader, context);
            if (id is not null) request.Headers.Add(IdempotencyHeader, id.ToString());
            request.Options.Set(MayBeDone, mayBeDone);
            try
            {
                var response = await SendAsync(node, request, completion, deadline.Token);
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

                if (isLast || response.StatusCode != HttpStatusCode.ServiceUnavailable) return call.Answered(response);
                if (pathAndQuery != ReadyPath && (await Problem.OfAsync(response, deadline.Token)).Title != Problem.Unavailable) return call.Answered(response);
                response.Dispose();
                _nodes.Failed(node);
            }
            catch (Exception failed) when (failed is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                _nodes.Failed(node);
                var sent = content?.IsSent ?? failed is not HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError };
                mayBeDone |= sent;
                if (isLast || deadline.IsCancellationRequested || (sent && !repeatable)) throw NotAnswered(failed, sent, node.Address, isLast);
            }
        }
    }

    private static async Task<bool> IsTooOldAsync(HttpResponseMessage response, CancellationToken cancel) =>
        response.StatusCode == HttpStatusCode.BadRequest && (await Problem.OfAsync(response, cancel)).Title == Problem.IdExpired;

    /// <summary>Sends one request to one node. The request is cancelled early if the node turns out to hang.</summary>
    private async Task<HttpResponseMessage> SendAsync(NodeRotation.Node node, HttpRequestMessage request, HttpCompletionOption completion, CancellationToken cancel)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, node.Hanging.Token);
        var answer = _http.SendAsync(request, completion, either.Token);
        while (true)
        {
            try
            {
                return await answer.WaitAsync(NodeRotation.SlowAfter, CancellationToken.None);
            }
            catch (TimeoutException)
            {
                _nodes.Slow(node);
            }
        }
    }

    private async Task<HttpStatusCode> StatusAsync(string address, CancellationToken cancel)
    {
        using var response = await _http.GetAsync(new Uri(address), HttpCompletionOption.ResponseHeadersRead, cancel);
        return response.StatusCode;
    }

    private static GossipClusterException NotAnswered(Exception failed, bool sent, string node, bool isLast)
    {
        var reason = failed is OperationCanceledException ? "no answer within the time limit" : failed.Message;
        return sent
            ? new GossipClusterException(Failure.NoAnswer, $"{node} did not answer: {reason}", failed)
            : new GossipClusterException(Failure.NotSent, $"{node} accepts no connection{(isLast ? string.Empty : ", and the time limit is over")}: {reason}", failed);
    }

    private static async Task ThrowUnlessDoneAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        if (!response.IsSuccessStatusCode) throw NotDone(response, await Problem.OfAsync(response, cancel));
    }

    private static GossipClusterException NotDone(HttpResponseMessage response, Problem problem) => new(
        (int)response.StatusCode < 500 ? Failure.Refused : Failure.Unavailable, response.StatusCode, problem, response.Headers.RetryAfter?.Delta);

    private static async Task<JsonDocument> ParseAsync(HttpResponseMessage response, CancellationToken cancel) =>
        await JsonDocument.ParseAsync(await response.Content.ReadAsStreamAsync(cancel), default, cancel);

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
        else entry["read"] = true;
        if (item.Operation is not null && hasId) entry["idempotency_key"] = _clock.NewId();
        if (item.Context is not null) entry["context"] = item.Context;
        return entry;
    }

    /// <summary>.NET reports a connection that is reset while it opens with an exception of the socket. To callers it is a failed connection like any other.</summary>
    private sealed class ConnectionErrors(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return await base.SendAsync(request, cancellationToken);
            }
            catch (SocketException reset)
            {
                throw new HttpRequestException(HttpRequestError.ConnectionError, reset.Message, reset);
            }
        }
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
