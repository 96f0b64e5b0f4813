using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using GossipCluster.Client;
using GossipCluster.Json.Devices;
using GossipCluster.Json.Devices.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Extensions.Devices;

/// <summary>Checks the request of a device, passes it to the cluster under the user's name, and returns the reply.</summary>
internal sealed partial class OfflineEndpoint
{
    private const int UserBytesMax = 256;
    private const int BucketBytesMax = 1024;
    private const int StepBytes = 64 << 10;

    // The buffer of a request grows by doubling. A complete request is also parsed for the rules, written as text, and sent on.
    private const int CopiesWhileArriving = 2;
    private const int CopiesWhenComplete = 6;

    private static readonly TimeSpan ReplyTimeMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(10);

    private readonly string _bucketType;
    private readonly Func<OfflineRequest, ValueTask<OfflineAccess>> _authorize;
    private readonly OfflineEndpointOptions _options;
    private readonly IGossipCluster _store;
    private readonly DocumentType _documents;
    private readonly FailureReports? _reports;
    private readonly TimeProvider _clock;
    private readonly UserLimits _limits;
    private readonly ILogger _log;
    private readonly CancellationToken _stopping;
    private long _warnedAt;

    public OfflineEndpoint(
        IServiceProvider services, string bucketType, Func<OfflineRequest, ValueTask<OfflineAccess>> authorize,
        OfflineEndpointOptions options)
    {
        _bucketType = bucketType;
        _authorize = authorize;
        _options = options;
        _store = options.Store ?? services.GetService<IGossipCluster>()
            ?? throw new InvalidOperationException("MapGossipOffline needs a cluster. Call AddGossipClusterClient or AddGossipCluster.");
        _clock = options.Store?.Clock ?? ApplicationClock.Of(services);
        _limits = new UserLimits(options, _clock);
        _log = services.GetRequiredService<ILogger<OfflineEndpoint>>();
        _stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;

        var documents = new DocumentType(_store, bucketType);
        _documents = options.Documents?.Invoke(documents) ?? documents;
        _reports = options.OnFailedChange is { } handler ? new FailureReports(handler, _documents, _clock, _log) : null;
    }

    public async Task ServeAsync(HttpContext http)
    {
        try
        {
            if (await AdmitAsync(http) is { } problem) await problem.SendAsync(http.Response);
        }
        catch (Exception cut) when ((cut is OperationCanceledException or IOException) && http.RequestAborted.IsCancellationRequested)
        {
            // Devices lose their connections all the time.
        }
    }

    private static bool IsName(string name, int bytesMax) => Encoding.UTF8.GetByteCount(name) <= bytesMax && !name.Any(char.IsControl);

    /// <summary>A proxy in front of the nodes could resolve a segment of dots, and so lead to another bucket.</summary>
    private static bool IsBucket(string name) => IsName(name, BucketBytesMax) && !name.Split('/', '\\').Any(part => part is "." or "..");

    /// <summary>Only these errors are about the device. The messages of others can name nodes, tokens and settings.</summary>
    private static bool IsForDevice(GossipClusterException failed) => failed
        is { Status: HttpStatusCode.BadRequest, Title: "bad-sync" or SyncError.UnsupportedVersion }
        or { Status: HttpStatusCode.Conflict, Title: "mark-lost" or "bucket-restored" or "too-many-devices" };

    [LoggerMessage(Level = LogLevel.Warning, Message = "Devices cannot sync {BucketType}/{Bucket}, and get 503. Cause: {Cause}")]
    private static partial void SayUnavailable(ILogger log, string bucketType, string bucket, string cause);

    private async Task<DeviceProblem?> AdmitAsync(HttpContext http)
    {
        if (_options.UserName(http) is not { Length: > 0 } user) return DeviceProblem.NotSignedIn;
        if (!IsName(user, UserBytesMax)) return DeviceProblem.BadUser;

        // With this, a device can tell another user from a cluster that has lost its mark.
        http.Response.Headers["GossipCluster-User"] = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(user)), 0, 8);
        if (_limits.Enter(user, out var place) is { } tooMany) return tooMany;
        try
        {
            place.Disconnect = http.Abort;
            return await SyncAsync(http, user, place);
        }
        finally
        {
            _limits.Leave(place);
        }
    }

    private async Task<DeviceProblem?> SyncAsync(HttpContext http, string user, UserLimits.Place place)
    {
        if (http.Request.Query["bucket"] is not [{ Length: > 0 } bucket] || !IsBucket(bucket)) return DeviceProblem.BadBucket;

        // A form on another site cannot send this type, so it cannot use the user's cookie.
        if (!http.Request.HasJsonContentType() || http.Request.Headers.ContentEncoding.Count > 0) return DeviceProblem.NotJson;
        if (http.Request.ContentLength > SyncRequest.BytesMax) return DeviceProblem.TooLarge;

        var sender = new OfflineRequest { Http = http, UserName = user, Bucket = bucket };
        var access = await _authorize(sender);
        if (access is not { CanRead: true }) return DeviceProblem.NotAllowed;

        var body = new ArrayBufferWriter<byte>();
        if (await ReadRequestAsync(http, bucket, place, body) is { } unread) return unread;
        if (Reserve(bucket, place, CopiesWhenComplete * body.WrittenCount) is { } noRoom) return noRoom;
        if (!SyncRequest.TryParse(body.WrittenMemory, out var request, out var bad)) return new DeviceProblem(400, bad.Error, bad.Message);
        if (!request.Access.IsAbsent) return DeviceProblem.OwnAccess;
        if (request.Extended && access.NeedsBasicSteps) return DeviceProblem.OnlyBasicSteps;

        // A device that cannot wait here waits by itself, instead of asking every second.
        if (request.Wait > 0 && _limits.BeginWait(place) is { } tooMany) return tooMany with { RetrySeconds = request.Wait };

        return await ForwardAsync(sender, access, request, place);
    }

    private async Task<DeviceProblem?> ForwardAsync(
        OfflineRequest sender, OfflineAccess access, SyncRequest request, UserLimits.Place place)
    {
        if (Translate(access.Selections, sender) is not { } selections) return DeviceProblem.Unavailable;

        var http = sender.Http;
        var allowed = await access.ApplyToAsync(request with { Access = selections.Json, Failed = null }, http.RequestAborted);
        var sync = new DeviceSync
        {
            BucketType = _bucketType,
            Bucket = sender.Bucket,
            User = sender.UserName,
            Json = allowed.ToJson(),
            Wait = TimeSpan.FromSeconds(request.Wait),
            DevicesMax = _options.DevicesMax,
        };
        List<byte[]> reply = [];
        if (await AskClusterAsync(sync, selections, place, reply) is { } failed) return failed;
        if (_reports is not null) await _reports.DeliverAsync(sender, request, reply);

        http.Response.ContentType = "application/json";
        http.Response.ContentLength = reply.Sum(part => part.Length);
        foreach (var part in reply) await http.Response.Body.WriteAsync(part, http.RequestAborted);
        return null;
    }

    /// <summary>Null if that fails. An empty selection would delete the copy, and an error page could show the condition.</summary>
    private TranslatedSelections? Translate(Selections selections, OfflineRequest sender)
    {
        try
        {
            return new TranslatedSelections(selections, _documents);
        }
        catch (Exception invalid) when (invalid is not OutOfMemoryException)
        {
            Warn(sender.Bucket, $"The selection for the user '{sender.UserName}' is invalid. {invalid.Message}");
            return null;
        }
    }

    /// <summary>Takes memory only for the bytes that arrive, whatever length is announced.</summary>
    private async Task<DeviceProblem?> ReadRequestAsync(
        HttpContext http, string bucket, UserLimits.Place place, ArrayBufferWriter<byte> body)
    {
        try
        {
            return await ReadAllAsync(http.Request.BodyReader, Add, http.RequestAborted);
        }
        catch (BadHttpRequestException bad)
        {
            return new DeviceProblem(bad.StatusCode, "bad-request", "The body is incomplete, too slow, or too large for this server.");
        }

        DeviceProblem? Add(ReadOnlySequence<byte> arrived)
        {
            if (body.WrittenCount + arrived.Length > SyncRequest.BytesMax) return DeviceProblem.TooLarge;

            _limits.Charge(place, arrived.Length);
            if (Reserve(bucket, place, CopiesWhileArriving * arrived.Length) is { } noRoom) return noRoom;

            foreach (var segment in arrived) body.Write(segment.Span);
            return null;
        }
    }

    /// <summary>Reads the whole reply, so that a slow device holds nothing on a node.</summary>
    private async Task<DeviceProblem?> AskClusterAsync(
        DeviceSync sync, TranslatedSelections selections, UserLimits.Place place, List<byte[]> reply)
    {
        try
        {
            // A node cannot cancel a request. So the request counts against its user even after the device has hung up.
            using var response = await _store.SyncDeviceAsync(sync, sync.Wait > TimeSpan.Zero ? _stopping : CancellationToken.None);
            return await ReadReplyAsync(response.Content, sync.Bucket, place, reply);
        }
        catch (GossipClusterException failed) when (selections.Explain(failed, _bucketType) is { } cause)
        {
            Warn(sync.Bucket, cause);
            return DeviceProblem.Unavailable;
        }
        catch (GossipClusterException failed) when (IsForDevice(failed))
        {
            return new DeviceProblem((int)failed.Status!, failed.Title!, failed.Sentence);
        }
        catch (Exception failed) when (failed is GossipClusterException or IOException or HttpRequestException or InvalidDataException
            or OperationCanceledException)
        {
            if (!_stopping.IsCancellationRequested) Warn(sync.Bucket, (failed as GossipClusterException)?.Sentence ?? failed.Message);

            var cannotWait = sync.Wait > TimeSpan.Zero && failed is GossipClusterException { Status: HttpStatusCode.TooManyRequests };
            return cannotWait ? DeviceProblem.Unavailable with { RetrySeconds = (int)sync.Wait.TotalSeconds } : DeviceProblem.Unavailable;
        }
    }

    /// <summary>A reply without room is still read to its end and charged, because the node has done all the work.</summary>
    private async Task<DeviceProblem?> ReadReplyAsync(HttpContent content, string bucket, UserLimits.Place place, List<byte[]> reply)
    {
        using var deadline = new CancellationTokenSource(ReplyTimeMax);
        var stream = await content.ReadAsStreamAsync(deadline.Token);
        var reader = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: StepBytes));
        DeviceProblem? noRoom = null;
        await ReadAllAsync(reader, Add, deadline.Token);
        await reader.CompleteAsync();
        return noRoom;

        DeviceProblem? Add(ReadOnlySequence<byte> arrived)
        {
            _limits.Charge(place, arrived.Length);
            noRoom ??= Reserve(bucket, place, arrived.Length);
            if (noRoom is null) reply.Add(arrived.ToArray());
            return null;
        }
    }

    private DeviceProblem? Reserve(string bucket, UserLimits.Place place, long bytes)
    {
        var problem = _limits.Reserve(place, bytes);
        if (problem == DeviceProblem.Unavailable) Warn(bucket, $"Large requests and replies use all of {nameof(_options.MemoryBytesMax)}.");
        return problem;
    }

    private static async Task<DeviceProblem?> ReadAllAsync(
        PipeReader reader, Func<ReadOnlySequence<byte>, DeviceProblem?> add, CancellationToken cancel)
    {
        while (true)
        {
            var read = await reader.ReadAsync(cancel);
            var problem = read.Buffer.IsEmpty ? null : add(read.Buffer);
            reader.AdvanceTo(read.Buffer.End);
            if (problem is not null || read.IsCompleted) return problem;
        }
    }

    /// <summary>While the cluster is away, all devices fail again and again.</summary>
    private void Warn(string bucket, string cause)
    {
        var last = Volatile.Read(ref _warnedAt);
        if (last != 0 && _clock.GetElapsedTime(last) < WarningInterval) return;

        var isFirst = Interlocked.CompareExchange(ref _warnedAt, _clock.GetTimestamp(), last) == last;
        if (isFirst) SayUnavailable(_log, _bucketType, bucket, cause);
    }
}
