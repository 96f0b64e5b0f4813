using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Feeds;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using Microsoft.AspNetCore.Connections.Features;

namespace GossipCluster.Node.Http.Data;

/// <summary>Sends the change feed of a bucket type, bucket or key as server-sent events. See docs/develop/change-feed.md.</summary>
internal sealed class WatchEndpoints(
    IFeeds feeds, ICluster cluster, WatchOptions options, StoreGateway gateway, FeedToken positions, MemoryRoom memory,
    IHostApplicationLifetime process)
{
    // The size of one step. The watch itself limits what waits for a slow client beyond that.
    private const int StepBytes = 64 << 10;

    public void Map(IEndpointRouteBuilder data)
    {
        data.MapRead("/types/{type}/buckets/{bucket}/watch", WatchBucketAsync).WithQuery("prefix", "snapshot").WithMetadata(RequestKind.Watch).AddEndpointFilter<StreamGuard>();
        data.MapRead("/types/{type}/buckets/{bucket}/keys/{key}/watch", WatchKeyAsync).WithQuery("snapshot").WithMetadata(RequestKind.Watch).AddEndpointFilter<StreamGuard>();
        data.MapRead("/types/{type}/watch", WatchTypeAsync)
            .WithQuery("prefix", "snapshot")
            .WithMetadata(RequestKind.Watch)
            .AddEndpointFilter<StreamGuard>();
    }

    /// <summary>Watch all buckets of a type</summary>
    /// <remarks>Like watching a bucket. The events of keys also have `bucket`.</remarks>
    internal Task<IResult> WatchTypeAsync(HttpContext http)
    {
        var unknown = gateway.Resolve(RequestPath.Of(http).Type, bucket: string.Empty, out var place);
        return WatchAsync(http, unknown, unknown is null ? FeedScope.OfType(place.Type.Name) : null);
    }

    /// <summary>Watch a bucket</summary>
    /// <remarks>
    /// Sends changes as they happen, as server-sent events. `change` and `deleted` report the current state of a key; one event may stand for several changes. `position` has an id
    /// from which a later watch on any node can continue (header `Last-Event-ID`). `missed` says how many keys a slow reader missed. `reset` says that all keys follow.
    /// </remarks>
    internal Task<IResult> WatchBucketAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);
        return WatchAsync(http, FeedScope.TryOfBucket(path.Type, path.Bucket, out var scope, out var error) ? null : Refusal.BadKey(error), scope);
    }

    /// <summary>Watch a key</summary>
    /// <remarks>Like watching a bucket, but for one key. The key does not have to exist.</remarks>
    internal Task<IResult> WatchKeyAsync(HttpContext http)
    {
        var path = RequestPath.Of(http);
        if (gateway.Resolve(path.Type, path.Bucket, out var place) is { } unknown) return WatchAsync(http, unknown, scope: null);

        var badKey = StoreGateway.KeyOf(place.Type, path, path.Key, out var key);
        return WatchAsync(http, badKey, badKey is null ? FeedScope.Of(key) : null);
    }

    private async Task<IResult> WatchAsync(HttpContext http, Refusal? badKey, FeedScope? scope)
    {
        var (path, query) = (RequestPath.Of(http), http.Request.Query);
        if ((gateway.Resolve(path.Type, path.Bucket, out var place) ?? badKey) is { } unknown) return unknown;
        if (Negotiation.Quality(http.Request, Negotiation.EventStream) <= 0)
            return new Refusal(406, "not-acceptable", "A change feed is text/event-stream, but the Accept header does not allow that.");
        if (query.First("snapshot") is not (null or "true" or "false")) return Refusal.BadParameter("snapshot query parameter must be true or false");
        var prefix = Encoding.UTF8.GetBytes(query.First("prefix") ?? string.Empty);
        if (prefix.Length > 0 && scope!.IsKey) return Refusal.BadParameter("prefix query parameter cannot be used when watching a single key");
        if (prefix.Length > Key.NameBytesMax) return Refusal.BadParameter($"prefix query parameter must not be longer than {Key.NameBytesMax} bytes");
        FeedPosition? from = null;
        string? position = http.Request.Headers["Last-Event-ID"];
        if (!string.IsNullOrEmpty(position) && !positions.TryDecode(position, cluster.Id, out from, out var error)) return Refusal.BadPosition(error);
        if (HttpMethods.IsHead(http.Request.Method))
        {
            Answer.Begin(http, Negotiation.EventStream);
            return Results.Empty;
        }

        var request = new FeedRequest(scope!, place.Type.N)
        {
            IsAtomic = place.Type.IsAtomic,
            Prefix = prefix,
            Snapshot = query.First("snapshot") == "true",
            From = from,
        };
        switch (feeds.Watch(request))
        {
            case FeedReply.BadPosition bad:
                return Refusal.BadPosition(bad.Sentence);
            case FeedReply.Opened opened:
                await using (opened.Watch) await SendAsync(http, opened.Watch, request, place.Type);
                return Results.Empty;
            case FeedReply.Unavailable unavailable:
                return Refusal.Unavailable(unavailable.Sentence, unavailable.RetryAfter);
            case var reply:
                throw new System.Diagnostics.UnreachableException(reply.GetType().Name);
        }
    }

    private async Task SendAsync(HttpContext http, IFeedWatch watch, FeedRequest request, BucketType type)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, process.ApplicationStopping);
        var form = WatchForm.Of(gateway, type, namesBucket: request.Scope.IsType);
        var hasId = request.From is not null;
        var body = http.Response.BodyWriter;
        var connection = http.Features.Get<IConnectionLifetimeFeature>();
        using var holder = memory.Clients.Open(() => connection?.Abort());
        Answer.Begin(http, Negotiation.EventStream);
        try
        {
            body.Write(WatchForm.Retry);
            var goesOn = await FlushAsync(body, http.RequestAborted);
            while (goesOn)
            {
                var batch = await watch.ReadAsync(options.KeepAliveInterval, ends.Token);

                // A client that came back without an id would get no reset, and would keep the keys that were deleted meanwhile.
                if (!hasId && !batch.IsReset && batch.Events.Count > 0) body.Write(WatchForm.Anew);
                hasId |= !batch.IsEmpty;
                goesOn = await SendAsync(body, batch, form, holder, ends.Token) && batch.End is null;
                holder.Set(0);
            }
        }
        catch (OperationCanceledException) when (http.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected.
        }
        catch (OperationCanceledException)
        {
            body.Write(WatchForm.End("The node is stopping. Continue from the last position on another node."));
        }
    }

    private async Task<bool> SendAsync(
        PipeWriter body, FeedBatch batch, Func<FeedEvent, byte[]> form, ClientBuffers.Holder holder, CancellationToken cancel)
    {
        if (batch.IsEmpty) body.Write(WatchForm.KeepAlive);
        if (batch.IsReset) body.Write(WatchForm.Reset);
        if (batch.Missed > 0) body.Write(WatchForm.Missed(batch.Missed));
        var bytes = 0;
        foreach (var change in batch.Events)
        {
            // After a wait for a slow client, this is a thread that serves other connections.
            if (!Thread.CurrentThread.IsThreadPoolThread) await Task.Yield();

            // In steps, because the connection copies what it gets.
            ReadOnlyMemory<byte> text = change.FormOf(form);
            for (var rest = text; !rest.IsEmpty;)
            {
                var step = Math.Min(rest.Length, StepBytes);
                body.Write(rest.Span[..step]);
                rest = rest[step..];
                bytes += step;
                if (bytes < StepBytes) continue;

                bytes = 0;
                holder.Take(Math.Max(text.Length, options.BatchBytesMax));
                if (!await FlushAsync(body, cancel)) return false;

                holder.NoteProgress();
            }
        }

        if (batch.Position is { } position) body.Write(WatchForm.Position(positions.Encode(position, cluster.Id)));
        if (batch.End is { } end) body.Write(WatchForm.End(end));
        return await FlushAsync(body, cancel);
    }

    private static async Task<bool> FlushAsync(PipeWriter body, CancellationToken cancel)
    {
        var flushed = await body.FlushAsync(cancel);
        return !flushed.IsCompleted && !flushed.IsCanceled;
    }
}
