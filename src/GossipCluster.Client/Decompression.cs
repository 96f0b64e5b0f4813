using System.IO.Compression;

namespace GossipCluster.Client;

/// <summary>Reads answers that a proxy has compressed.</summary>
/// <remarks>The client does not ask for compression, because that would cost time on every node. A proxy may use it nevertheless.</remarks>
internal sealed class Decompression(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        var compressed = response.Content;
        if (!compressed.Headers.NonValidated.TryGetValues("Content-Encoding", out var encoding)) return response;
        Func<Stream, Stream>? decode = encoding.ToString().ToLowerInvariant() switch
        {
            "gzip" => stream => new GZipStream(stream, CompressionMode.Decompress),
            "deflate" => stream => new ZLibStream(stream, CompressionMode.Decompress),
            "br" => stream => new BrotliStream(stream, CompressionMode.Decompress),
            _ => null,
        };
        if (decode is null) return response;

        response.Content = new StreamContent(decode(await compressed.ReadAsStreamAsync(cancellationToken)));
        response.Content.Headers.ContentType = compressed.Headers.ContentType;
        return response;
    }
}
