using GossipCluster.Actors.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Devices;
using GossipCluster.Json.Devices;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;

namespace GossipCluster.Node.Http.Devices;

/// <summary>Serves the requests of devices, which an application has checked and passes on.</summary>
internal sealed class SyncEndpoints(
    StoreGateway gateway, ICluster cluster, ClientLimits limits, AddressConnections connections, IHostApplicationLifetime process)
{
    private const string Example = """{"version":1,"device":"till-1","ranges":[{"prefix":"","sum":"0000000000000000"}]}""";

    private static readonly Refusal TooManyWaiting = ClientLimits.TooMany with
    {
        Sentence = "Too many devices wait on this node. They may use half of connections-per-address-max, and half of all connections.",
    };

    private static readonly Refusal Restoring =
        Refusal.Unavailable("A backup is being restored into this cluster. Devices can sync when that has ended.");

    private static readonly Refusal NoVersion3 = new(400, SyncError.UnsupportedVersion, "Version 3 needs version 0.7 on all nodes.");

    // Each waiting request holds a connection, and all may come from one application.
    private readonly long _waitingMax = Math.Min(connections.CountMax, gateway.Options.ConnectionsPerAddressMax) / 2;
    private int _waiting;

    /// <summary>How many requests wait for changes, and may.</summary>
    public (int Count, long Max) Waiting => (Volatile.Read(ref _waiting), _waitingMax);

    public void Map(IEndpointRouteBuilder data) => data.MapPost($"{SharedBucket.Route}/sync", (Delegate)SyncAsync)
        .WithQuery("user", "devices_max")
        .WithMetadata(RequestKind.Device)
        .WithExamples(("first sync", Example));

    /// <summary>Sync the offline copy of a device</summary>
    /// <remarks>
    /// Applies the device's changes once, and returns what its copy lacks. The bucket type must be atomic and hold documents. Only an
    /// application calls this, after it has checked the user's rights. The manual describes the bodies under "The offline protocol".
    /// </remarks>
    internal async Task<IResult> SyncAsync(HttpContext http)
    {
        var refusal = await AnswerAsync(http);
        DeviceMetrics.CountSync(refusal);
        return refusal ?? Results.Empty;
    }

    private async Task<Refusal?> AnswerAsync(HttpContext http)
    {
        if (SharedBucket.Resolve(gateway, http, out var bucket) is { } badBucket) return badBucket;
        if (!http.Request.HasJsonContentType()) return Refusal.NotJson;

        var history = cluster.History;
        if (history.IsRestoring) return Restoring;

        WriteCommand command;
        using (var place = limits.TryEnter(http, RequestKind.Device))
        {
            if (place is null) return ClientLimits.TooMany;

            using var body = await gateway.Bodies.ReadAsync(http, SyncParser.BodyBytesMax);
            if (!new SyncParser(gateway, bucket, body).TryParse(http.Request.Query, out var sync, out var bad)) return bad;
            if (!sync.OnlyReads && gateway.Bodies.RefuseGrowth(sync) is { } noMemory) return noMemory;

            sync = sync with { History = new History(history.Family, history.Era) };
            command = bucket.CommandOf(http, sync, gateway.Options.TimeoutDefault + sync.WaitTime);
            if (sync.WaitTime == TimeSpan.Zero) return await RunAsync(http, command, CancellationToken.None);
        }

        return await WaitAsync(http, command);
    }

    /// <summary>A request counts until the store answers, also if its client has gone. Until then, the store has it too.</summary>
    private async Task<Refusal?> WaitAsync(HttpContext http, WriteCommand command)
    {
        var waiting = Interlocked.Increment(ref _waiting);
        DeviceMetrics.AddWaiting(1);
        try
        {
            return waiting > _waitingMax ? TooManyWaiting : await RunAsync(http, command, process.ApplicationStopping);
        }
        catch (OperationCanceledException) when (process.ApplicationStopping.IsCancellationRequested)
        {
            return Refusal.Unavailable("This node is stopping. Ask another one.");
        }
        finally
        {
            DeviceMetrics.AddWaiting(-1);
            Interlocked.Decrement(ref _waiting);
        }
    }

    private async Task<Refusal?> RunAsync(HttpContext http, WriteCommand command, CancellationToken cancel)
    {
        var sync = (SyncDevice)command.Operation;
        var reply = await gateway.Store.WriteAsync(command).AsTask().WaitAsync(cancel);
        if (reply is not WriteReply.Written { Result: DeviceReply result })
        {
            var refusal = Refusal.Of(reply, command);
            return refusal?.Title == "older-nodes" && sync.Version > 2 ? NoVersion3 : refusal;
        }

        return await SendAsync(http, result, sync.Version);
    }

    private async Task<Refusal?> SendAsync(HttpContext http, DeviceReply reply, int version)
    {
        var bytes = reply.Size;
        var isLarge = bytes > ReplyMemory.SmallBytes;

        // A large reply must not be written on a thread that serves other connections.
        if (isLarge && !Thread.CurrentThread.IsThreadPoolThread) await Task.Yield();

        DeviceMetrics.CountChanges(reply.AppliedCount, reply.RefusedCount);
        if (SyncAnswer.RefusalOf(reply.Status) is { } refusal) return refusal;

        using var reserved = isLarge ? await ReplyMemory.OfProcess.ReserveAsync(http, bytes, gateway.Options.TimeoutDefault) : null;
        if (isLarge && reserved is null) return ReplyMemory.Busy;

        await new SyncAnswer(version).Of(reply).ExecuteAsync(http);
        return null;
    }
}
