using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Sync;

/// <summary>Sends requests through the application's <see cref="HttpClient"/>.</summary>
internal sealed class SyncEndpoint(HttpClient http, OfflineOptions options)
{
    private const int ReplyBytesMax = 8 << 20;

    // The progress of an upload cannot be seen, so it gets the time that a link of 16 kbit/s needs.
    private const int UploadBytesPerSecondMin = 2_000;

    private readonly Uri _address = options.AddressFor(http);

    /// <exception cref="GossipClusterException">There is no reply. The cause can be a <see cref="TimeoutException"/>.</exception>
    public async Task<SyncReply> SendAsync(string bucket, SyncRequest request, CancellationToken cancel)
    {
        var separator = _address.Query.Length == 0 ? '?' : '&';
        var address = $"{_address.GetLeftPart(UriPartial.Query)}{separator}bucket={Uri.EscapeDataString(bucket)}";
        var body = RequestJson.Write(request);
        using var message = new HttpRequestMessage(HttpMethod.Post, address) { Content = new ByteArrayContent(body) };
        message.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");

        // Each upload aborts a long poll. With HTTP/1.1 that closes the connection, and the next one costs a TLS handshake.
        var prefersHttp2 = _address.Scheme == Uri.UriSchemeHttps && http.DefaultVersionPolicy == HttpVersionPolicy.RequestVersionOrLower;
        message.Version = prefersHttp2 ? HttpVersion.Version20 : http.DefaultRequestVersion;
        message.VersionPolicy = http.DefaultVersionPolicy;

        var extraTime = TimeSpan.FromSeconds(request.WaitSeconds + (body.Length / UploadBytesPerSecondMin));
        using var silence = new CancellationTokenSource(options.RequestTimeout + extraTime, options.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, silence.Token);
        try
        {
            using var response = await http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, either.Token);
            if (!response.IsSuccessStatusCode) throw await FailureOfAsync(response, either.Token);

            var reply = ReplyJson.Read(await ReadAsync(response.Content, silence, either.Token));
            return reply.Answers(request) ? reply : throw new InvalidDataException("The reply belongs to another request.");
        }
        catch (Exception failed) when (failed is OperationCanceledException or HttpRequestException or IOException or InvalidDataException)
        {
            cancel.ThrowIfCancellationRequested();
            var cause = failed is OperationCanceledException ? new TimeoutException("The request has timed out.", failed) : failed;
            throw new GossipClusterException(Failure.NoAnswer, $"No reply from {_address.Authority}: {cause.Message}", cause);
        }
    }

    private static async Task<GossipClusterException> FailureOfAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        await response.Content.LoadIntoBufferAsync(ReplyBytesMax, cancel);
        var failure = (int)response.StatusCode >= 500 ? Failure.Unavailable : Failure.Refused;
        var problem = await Problem.OfAsync(response, cancel);
        return new GossipClusterException(failure, response.StatusCode, problem, response.Headers.RetryAfter?.Delta);
    }

    /// <summary>A download may take any time on a slow link, as long as bytes keep arriving.</summary>
    private async Task<ReadOnlyMemory<byte>> ReadAsync(HttpContent content, CancellationTokenSource silence, CancellationToken cancel)
    {
        await using var stream = await content.ReadAsStreamAsync(cancel);
        var body = new ArrayBufferWriter<byte>();
        while (body.WrittenCount <= ReplyBytesMax)
        {
            silence.CancelAfter(options.RequestTimeout);
            var count = await stream.ReadAsync(body.GetMemory(sizeHint: 1_024), cancel);
            if (count == 0) return body.WrittenMemory;
            body.Advance(count);
        }

        throw new InvalidDataException($"The answer has more than {ReplyBytesMax} bytes.");
    }
}
