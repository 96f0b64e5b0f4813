using System.Buffers;
using System.Net;
using System.Net.Http.Headers;
using GossipCluster.Client;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Sync;

/// <summary>Sends requests through the application's <see cref="HttpClient"/>.</summary>
internal sealed class SyncEndpoint(HttpClient http, OfflineOptions options)
{
    /// <summary>Has <see cref="SyncReply.User"/>. It is also the key of that text in the data of an exception.</summary>
    public const string UserHeader = "GossipCluster-User";

    private const int ReplyBytesMax = 8 << 20;

    // The progress of an upload cannot be seen, so it gets the time that a link of 16 kbit/s needs.
    private const int UploadBytesPerSecondMin = 2_000;

    // A server answers a poll at most this much after its wait.
    private static readonly TimeSpan PollDelayMax = TimeSpan.FromSeconds(2);

    private readonly Uri _address = options.AddressFor(http);
    private readonly VersionChoice _versions = new(http, options.AddressFor(http), options.Clock);

    /// <exception cref="GossipClusterException">There is no reply. The cause can be a <see cref="TimeoutException"/>.</exception>
    public async Task<(SyncReply? Reply, OlderServer? Older)> SendAsync(
        string bucket, SyncRequest request, UploadPace pace, CancellationToken cancel)
    {
        var body = RequestJson.Write(request);
        var wait = TimeSpan.FromSeconds(request.WaitSeconds);
        var extraTime = ExtraTimeFor(request, body.Length);
        using var message = MessageOf(bucket, body, _versions.For(isLong: extraTime > TimeSpan.Zero));
        var started = options.Clock.GetTimestamp();
        try
        {
            var answer = await AnswerToAsync(message, request, options.RequestTimeout + wait + extraTime, cancel);
            _versions.NoteReply(message.Version);
            if (request.Changes.Count > 0) pace.Passed(body.Length, options.Clock.GetElapsedTime(started));
            return answer;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            // The upload that has ended an overdue poll must not wait on the same connection again.
            if (options.Clock.GetElapsedTime(started) > wait + PollDelayMax) _versions.NoteSilence(message.Version);
            throw;
        }
        catch (Exception failed) when (MayRejectVersion(failed) && _versions.IsUnprovenFallback(message.Version))
        {
            _versions.NoteRejection();
            return await SendAsync(bucket, request, pace, cancel);
        }
        catch (Exception failed)
        {
            pace.Failed();
            if (MayBeSilence(failed)) _versions.NoteSilence(message.Version);
            throw;
        }
    }

    /// <summary>A handler of the application reports its timeout with an exception of its own.</summary>
    private static bool MayBeSilence(Exception failed) => failed is (not GossipClusterException) or { InnerException: TimeoutException };

    private static bool MayRejectVersion(Exception failed) =>
        failed is GossipClusterException { Title: null, Status: HttpStatusCode.BadRequest or HttpStatusCode.HttpVersionNotSupported }
        || failed.InnerException is HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse }
        || failed.InnerException is HttpRequestException { InnerException: IOException };

    /// <summary>A client that follows the status 301, 302 or 303 sends a GET without the body. Its answer would hide the cause.</summary>
    private static void RequireNoRedirect(HttpResponseMessage response)
    {
        var target = response.RequestMessage is { } last && last.Method == HttpMethod.Get ? last.RequestUri : null;
        if ((int)response.StatusCode is >= 300 and < 400) target = response.Headers.Location;
        if (target is null) return;

        // The query of a sign-in page can have secrets.
        var place = target.GetComponents(UriComponents.SerializationInfoString, UriFormat.UriEscaped).Split('?')[0];
        var sentence = $"The sync was redirected to {place}. If the endpoint has moved, use its new address. "
            + "If that is a sign-in page, sign in.";
        throw new GossipClusterException(Failure.Refused, sentence) { Title = "redirected" };
    }

    private static async Task<GossipClusterException> FailureOfAsync(HttpResponseMessage response, CancellationToken cancel)
    {
        await response.Content.LoadIntoBufferAsync(ReplyBytesMax, cancel);
        var failure = (int)response.StatusCode >= 500 ? Failure.Unavailable : Failure.Refused;
        var problem = await Problem.OfAsync(response, cancel);
        var retryAfter = response.Headers.RetryAfter?.Delta;
        return new GossipClusterException(failure, response.StatusCode, problem, retryAfter) { Data = { [UserHeader] = UserIn(response) } };
    }

    private static string? UserIn(HttpResponseMessage response) =>
        response.Headers.TryGetValues(UserHeader, out var values) ? values.First() : null;

    /// <summary>Several changes get none, because they are sized for the link, and can be sent in smaller parts.</summary>
    private TimeSpan ExtraTimeFor(SyncRequest request, int bytes)
    {
        var time = TimeSpan.FromSeconds(bytes / UploadBytesPerSecondMin);
        return request.Changes.Count <= 1 && time > options.RequestTimeout / 2 ? time : TimeSpan.Zero;
    }

    private HttpRequestMessage MessageOf(string bucket, byte[] body, Version version)
    {
        var separator = _address.Query.Length == 0 ? '?' : '&';
        var address = $"{_address.GetLeftPart(UriPartial.Query)}{separator}bucket={Uri.EscapeDataString(bucket)}";
        return new HttpRequestMessage(HttpMethod.Post, address)
        {
            Content = new ByteArrayContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } },
            Version = version,
            VersionPolicy = http.DefaultVersionPolicy,
        };
    }

    private async Task<(SyncReply? Reply, OlderServer? Older)> AnswerToAsync(
        HttpRequestMessage message, SyncRequest request, TimeSpan timeout, CancellationToken cancel)
    {
        using var silence = new CancellationTokenSource(timeout, options.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, silence.Token);
        try
        {
            using var response = await http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, either.Token);
            RequireNoRedirect(response);
            if (!response.IsSuccessStatusCode)
            {
                var failure = await FailureOfAsync(response, either.Token);
                return (Reply: null, OlderServer.Of(request, failure) ?? throw failure);
            }

            var reply = ReplyJson.Read(await ReadAsync(response.Content, silence, either.Token)) with { User = UserIn(response) };
            return request.IsAnsweredBy(reply) ? (reply, null) : throw new InvalidDataException("The reply belongs to another request.");
        }
        catch (Exception failed) when (failed is OperationCanceledException or HttpRequestException or IOException or InvalidDataException)
        {
            cancel.ThrowIfCancellationRequested();
            var cause = failed is OperationCanceledException ? new TimeoutException("The request has timed out.", failed) : failed;
            throw new GossipClusterException(Failure.NoAnswer, $"No reply from {_address.Authority}: {cause.Message}", cause);
        }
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
