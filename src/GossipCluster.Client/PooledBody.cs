using System.Buffers;

namespace GossipCluster.Client;

/// <summary>The whole body of an answer, in pooled memory. <see cref="HttpClient"/> would take a new array for each.</summary>
internal sealed class PooledBody : ByteArrayContent
{
    private const int BytesMin = 2 << 10;
    private const int BytesMax = 1 << 20;

    private byte[]? _rented;

    private PooledBody(byte[] rented, int length)
        : base(rented, 0, length) => _rented = rented;

    /// <summary>Like <see cref="HttpCompletionOption.ResponseContentRead"/>. The body is valid until the answer is disposed.</summary>
    public static async Task<HttpResponseMessage> SendAsync(HttpClient http, HttpRequestMessage request, CancellationToken cancel)
    {
        var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        try
        {
            var length = response.Content.Headers.ContentLength;
            if (length is >= BytesMin and <= BytesMax) response.Content = await CopyAsync(response.Content, (int)length, cancel);
            else await response.Content.LoadIntoBufferAsync(cancel);
            return response;
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (Interlocked.Exchange(ref _rented, null) is { } rented) ArrayPool<byte>.Shared.Return(rented);
        base.Dispose(disposing);
    }

    /// <summary>After a failure, the array is not returned, because a read of the socket may still write into it.</summary>
    private static async Task<PooledBody> CopyAsync(HttpContent received, int length, CancellationToken cancel)
    {
        var rented = ArrayPool<byte>.Shared.Rent(length);
        using var copy = new MemoryStream(rented);
        await received.CopyToAsync(copy, cancel);

        var body = new PooledBody(rented, (int)copy.Position);
        body.Headers.ContentType = received.Headers.ContentType;
        received.Dispose();
        return body;
    }
}
