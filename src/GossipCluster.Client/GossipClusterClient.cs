using System.Globalization;
using System.Net;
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

    private const string ContextHeader = "GossipCluster-Context";
    private const string ReadyPath = "/health/ready";
    private const string CopiesHeader = "GossipCluster-Copies";
    private const string IdempotencyStateHeader = "GossipCluster-Idempotency";
    private const string TimeToLiveHeader = "GossipCluster-TTL";
    private const string IdempotencyHeader = "Idempotency-Key";

    // The tag of a missing key. With null, a write that passes it on would have no condition.
    private const string AbsentTag = "absent";

    // Whether an earlier attempt of the request may have been applied.
    private static readonly HttpRequestOptionsKey<bool> MayBeDone = new("GossipCluster.MayBeDone");

    // Whether the request changes nothing. A batch of reads is a POST.
    private static readonly HttpRequestOptionsKey<bool> OnlyReads = new("GossipCluster.OnlyReads");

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

    /// <summary>An older node sends none. The tag is then empty and matches nothing, because null would remove the condition.</summary>
    private static string ETagOf(HttpResponseMessage response) => response.Headers.ETag?.Tag.Trim('"') ?? string.Empty;

    /// <summary>404 also means an unknown bucket type, or that a proxy does not know the address.</summary>
    private static async Task<bool> IsMissingAsync(HttpResponseMessage response, CancellationToken cancel) =>
        response.StatusCode == HttpStatusCode.NotFound && (await Problem.OfAsync(response, cancel)).IsMissingKey;

    /// <summary>Text that is no URL becomes a relative address, which the options refuse with their message.</summary>
    private static Uri AddressOf(string node) =>
        Uri.TryCreate(node, UriKind.Absolute, out var address) ? address : new Uri(".", UriKind.Relative);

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
}
