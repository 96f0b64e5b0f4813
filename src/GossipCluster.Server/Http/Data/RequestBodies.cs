using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using GossipCluster.Node.Http.Data.Types;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Settings;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace GossipCluster.Node.Http.Data;

/// <summary>Reads request bodies into memory and limits their total size. The buffer grows with the bytes that arrive and does not trust the announced length.</summary>
internal sealed class RequestBodies(HttpOptions options, MemoryRoom memory)
{
    // Smaller bodies do not count towards the limit, because the number of connections limits them. Over HTTP/2, one connection can have many requests at once, so all bodies count.
    private const int CountedBytesMin = 64 << 10;

    // Allowed even if memory is short, so that a client can still remove much with one request.
    private const int BodiesBytesMin = 2 << 20;

    public static readonly Refusal MemoryShort = Refusal.Unavailable(
        "This node does not have enough memory for the write. Send smaller requests or fewer at once, give the node more memory, or delete data.");

    private static readonly Refusal BuffersFull = Refusal.Unavailable(
        "This node does not have enough memory for the write, because clients do not read their answers. It disconnects them. Try again.");

    private static readonly Refusal DiskShort = Refusal.Unavailable(
        "This node does not have enough disk space for the write. Delete data, give the node a larger disk, or add nodes.");

    private long _bytes;

    // Counts towards the memory, but not towards the limit of bodies.
    private long _extraBytes;

    /// <summary>The total size of the large bodies in memory.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Reads the body of a request. Dispose the result when you no longer need it.</summary>
    public async ValueTask<RequestBody> ReadAsync(HttpContext http, int bytesMax)
    {
        var (request, body) = (http.Request, new RequestBody(this, bytesMax, HttpProtocol.IsHttp2(http.Request.Protocol) ? 0 : CountedBytesMin));
        if (request.ContentLength > bytesMax) return body.Refuse(Refusal.BodyTooLarge(bytesMax));

        // The limit of the web server is that of ordinary requests.
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size && size.MaxRequestBodySize < bytesMax)
            size.MaxRequestBodySize = bytesMax;

        // The decompression middleware removes this header if it supports the encoding.
        if (request.Headers.ContentEncoding is { Count: > 0 } encoding && !string.Equals(encoding, "identity", StringComparison.OrdinalIgnoreCase))
            return body.Refuse(new Refusal(415, "content-encoding-not-supported", "The Content-Encoding is not supported. Use gzip, deflate or br, or send the body uncompressed."));

        try
        {
            while (true)
            {
                var read = body.Bytes.Length < CountedBytesMin ? await request.BodyReader.ReadAsync() : await ReadMoreAsync(http, body);

                // A large body must not be copied and parsed on a thread that serves other connections.
                if (!Thread.CurrentThread.IsThreadPoolThread && body.Bytes.Length + read.Buffer.Length > DatatypeEndpoints.SmallBytesMax) await Task.Yield();
                var refusal = body.Add(read.Buffer, read.IsCompleted, request.ContentLength);
                request.BodyReader.AdvanceTo(read.Buffer.End);
                if (refusal is not null) return body.Refuse(refusal);
                if (read.IsCompleted || read.IsCanceled) return body;
            }
        }
        catch (BadHttpRequestException large) when (large.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            return body.Refuse(Refusal.BodyTooLarge(bytesMax));
        }
        catch (Exception bad) when (bad is IOException or InvalidDataException or InvalidOperationException && !http.RequestAborted.IsCancellationRequested)
        {
            return body.Refuse(new Refusal(400, "bad-request", "The body could not be read: its chunks or its compression are invalid."));
        }
        catch
        {
            body.Dispose();
            throw;
        }
    }

    /// <summary>Counts more bytes, or fewer if the number is negative.</summary>
    public Refusal? Reserve(long more)
    {
        var all = Interlocked.Add(ref _bytes, more);
        if (more <= 0) return null;
        var refusal = all > options.BodiesBytesMax
            ? Refusal.Again("bodies-full", "This node is processing too many large requests. Try again later.")
            : all <= BodiesBytesMin || memory.Has(all + Interlocked.Read(ref _extraBytes)) ? null : Refuse();
        if (refusal is not null) Interlocked.Add(ref _bytes, -more);
        return refusal;
    }

    /// <summary>Like <see cref="Reserve"/>, but the bytes count only against the memory, and not against the limit of bodies.</summary>
    public Refusal? ReserveExtra(long more)
    {
        var extra = Interlocked.Add(ref _extraBytes, more);
        if (more <= 0 || memory.Has(Bytes + extra)) return null;
        Interlocked.Add(ref _extraBytes, -more);
        return Refuse();
    }

    /// <summary>Refuses an operation that adds data while memory is short. Reads and removes continue.</summary>
    public Refusal? RefuseGrowth(Operation operation) => operation.AddsData && !memory.TakesData ? Refuse() : null;

    /// <summary>The same, but the lease and the records of a subscription may use the reserve. Its handler may free the memory.</summary>
    public Refusal? RefuseGrowth(Operation operation, Key key) =>
        operation.AddsData && !memory.TakesData && !(IsOfSubscription(key) && memory.HasReserve) ? Refuse() : null;

    private static bool IsOfSubscription(Key key) =>
        key.Type == BucketType.OfSubscriptions || (key.Type == "registers" && key.Bucket == BucketType.OfSubscriptions);

    private Refusal Refuse()
    {
        MemoryMetrics.CountRefusal();
        return memory.Shortage switch
        {
            Shortage.ClientBuffers => BuffersFull,
            Shortage.Disk => DiskShort,
            _ => MemoryShort,
        };
    }

    /// <summary>A client that stops in the middle of a large body is disconnected when others need its memory.</summary>
    private async ValueTask<ReadResult> ReadMoreAsync(HttpContext http, RequestBody body)
    {
        // The context itself is reused by the next request.
        var connection = http.Features.Get<IConnectionLifetimeFeature>();
        using var holder = memory.Clients.Open(() => connection?.Abort());
        holder.Take(body.ReservedBytes);
        return await http.Request.BodyReader.ReadAsync();
    }
}

/// <summary>The body of a request, or an error.</summary>
internal sealed class RequestBody(RequestBodies bodies, int bytesMax, int countedBytesMin) : IDisposable
{
    // An element or field needs as much memory as this many bytes of a body, while it is parsed, staged and joined.
    private const int BytesPerItem = 48;

    // Beyond this size, a replacement takes twice the memory of other bodies: its proposal is copied too, and no buffer is reused.
    private const int LargeBytesMin = 8 << 20;

    // A smaller batch has few members, and must be able to remove some while memory is short.
    private const int DocumentsBytesMin = 64 << 10;

    private byte[] _bytes = [];
    private int _length;
    private long _reserved;
    private long _reservedExtra;

    public ReadOnlyMemory<byte> Bytes => _bytes.AsMemory(0, _length);

    public long ReservedBytes => _reserved;

    /// <summary>The error; null if the body was read.</summary>
    public Refusal? Refusal { get; private set; }

    public RequestBody Refuse(Refusal refusal)
    {
        Refusal = refusal;
        return this;
    }

    /// <summary>Adds bytes that have arrived. Returns an error if there is no room for them.</summary>
    public Refusal? Add(in ReadOnlySequence<byte> arrived, bool isLast, long? announced)
    {
        if (_length + arrived.Length > bytesMax) return Refusal.BodyTooLarge(bytesMax);
        var needed = _length + (int)arrived.Length;
        if (needed > _bytes.Length)
        {
            // The first read usually contains the whole body.
            var capacityMax = announced >= needed ? (int)announced.Value : bytesMax;
            var capacity = isLast ? needed : Math.Min(capacityMax, Math.Max(needed, 2 * _bytes.Length));
            if (capacity >= countedBytesMin)
            {
                if (bodies.Reserve(capacity - _reserved) is { } refusal) return refusal;
                _reserved = capacity;
            }

            _bytes = LargeBytes.CopyOf(_bytes, capacity);
        }

        arrived.CopyTo(_bytes.AsSpan(_length));
        _length = needed;
        return null;
    }

    /// <summary>Reserves the further memory that a replacement takes. Returns an error if there is too little.</summary>
    public Refusal? ReserveReplacement(int length, int items)
    {
        var bytes = ((long)items * BytesPerItem) + (length >= LargeBytesMin ? length : 0);
        var refusal = bodies.ReserveExtra(bytes);
        if (refusal is null) _reservedExtra += bytes;
        return refusal;
    }

    /// <summary>The same for an operation on a document in a large batch. A short member takes many times its size.</summary>
    public Refusal? ReserveDocument(ReadOnlySpan<byte> operation, JsonReaderOptions options) => _length < DocumentsBytesMin
        ? null
        : ReserveReplacement(operation.Length, DocumentJson.CountMembers(operation, options));

    public void Dispose()
    {
        bodies.Reserve(-_reserved);
        _reserved = 0;
        bodies.ReserveExtra(-_reservedExtra);
        _reservedExtra = 0;
    }
}
