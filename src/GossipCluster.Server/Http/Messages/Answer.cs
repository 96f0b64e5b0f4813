using System.Globalization;
using System.IO.Compression;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Primitives;

namespace GossipCluster.Node.Http.Messages;

/// <summary>An answer whose body is complete before it is sent, so that its length is known. It is compressed if the client accepts that.</summary>
internal sealed class Answer(int status, string contentType, ReadOnlyMemory<byte> body) : IResult
{
    public const string ContextHeader = "GossipCluster-Context";

    /// <summary>With the same key, a write takes effect once, however often it is sent.</summary>
    public const string IdempotencyHeader = "Idempotency-Key";
    public const string CopiesHeader = "GossipCluster-Copies";

    /// <summary>Has the value <c>dropped</c> if a counter or limit had no room for the idempotency key of a write.</summary>
    public const string IdempotencyStateHeader = "GossipCluster-Idempotency";

    /// <summary>In how many seconds the key expires.</summary>
    public const string TimeToLiveHeader = "GossipCluster-TTL";

    /// <summary>The time of the cluster, with which clients decide whether a lease has ended.</summary>
    public const string TimeHeader = "GossipCluster-Time";

    /// <summary>After a restore, the least fencing number that a client may give to a lease.</summary>
    public const string FenceHeader = "GossipCluster-Fence-Min";

    /// <summary>The header with <see cref="Refusal.Stock"/>.</summary>
    public const string StockHeader = "GossipCluster-Stock";

    /// <summary>The header that says on how many nodes a change of bucket types or properties is active.</summary>
    public const string NodesHeader = "GossipCluster-Nodes";

    /// <summary>The header that names the query parameters which had no effect.</summary>
    public const string IgnoredHeader = "GossipCluster-Ignored";

    private const int StepBytes = 64 << 10;

    // Smaller bodies fit into one packet, so compression gains nothing.
    private const int CompressionBytesMin = 1024;

    /// <summary>How objects are written as JSON, and how the answers of other nodes are read.</summary>
    public static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,

        // An application that contains a node may have turned the default resolver off.
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    private JsonBuffer? _buffer;

    /// <summary>The JSON of an object, with names in snake_case and without members that are null.</summary>
    public static Answer Json(object value, int status = StatusCodes.Status200OK) => new(status, Negotiation.Json, Serialize(value));

    /// <inheritdoc cref="Json(object, int)"/>
    public static byte[] Serialize(object value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    /// <summary>JSON that is already written. The answer disposes the buffer.</summary>
    public static Answer Json(JsonBuffer json, int status = StatusCodes.Status200OK) => new(status, Negotiation.Json, json.Written) { _buffer = json };

    /// <summary>A member that is null if it has no value. Other members without a value are missing.</summary>
    public static JsonElement OrNull(string? text) => JsonSerializer.SerializeToElement(text, Options);

    /// <summary>A time in JSON: UTC with milliseconds.</summary>
    public static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);

    /// <summary>Starts an answer that is sent in parts, as they become available.</summary>
    public static void Begin(HttpContext http, string contentType)
    {
        http.Response.ContentType = contentType;
        http.Response.Headers.CacheControl = "no-store";

        // Tells proxies not to buffer the answer.
        http.Response.Headers["X-Accel-Buffering"] = "no";
    }

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        using var buffer = _buffer;
        var (response, rest) = (httpContext.Response, body);
        response.StatusCode = status;
        response.ContentType = contentType;
        response.Headers.Vary = StringValues.Concat(response.Headers.Vary, "Accept-Encoding");
        if (rest.Length >= CompressionBytesMin && Negotiation.AcceptsGzip(httpContext.Request))
        {
            response.Headers.ContentEncoding = "gzip";
            rest = Compress(rest.Span);
        }

        response.ContentLength = rest.Length;
        if (HttpMethods.IsHead(httpContext.Request.Method)) return;

        // Written in steps, so that a large answer is not copied as a whole into the buffer of the connection.
        for (var isOpen = true; isOpen && !rest.IsEmpty; rest = rest[Math.Min(rest.Length, StepBytes)..])
            isOpen = await response.BodyWriter.WriteAsync(rest[..Math.Min(rest.Length, StepBytes)]) is { IsCompleted: false, IsCanceled: false };
    }

    private static byte[] Compress(ReadOnlySpan<byte> body)
    {
        using var compressed = new MemoryStream(body.Length / 4);
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest)) gzip.Write(body);
        return compressed.ToArray();
    }
}
