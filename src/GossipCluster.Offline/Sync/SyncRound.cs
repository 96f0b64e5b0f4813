using System.Net;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Sync;

/// <summary>Carries the requests of one bucket to the endpoint, and the replies back to its rules.</summary>
internal sealed class SyncRound(string bucket, GuardedCopy copy, SyncEndpoint endpoint, TimeProvider clock, Action<Received> report)
{
    // A node answers no range while it builds its index, and each request advances that. Only a long series of them is slowed down.
    private const int PromptRetriesMax = 100;
    private static readonly TimeSpan StallPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Uploads the changes that wait now, and compares the whole bucket.</summary>
    public async Task RunAsync(CancellationToken cancel)
    {
        var lastId = copy.Use(rules => rules.LastId);
        GossipClusterException? uploadError = null;
        var stalls = 0;
        while (true)
        {
            var request = copy.Use(rules => rules.NextRequest(uploads: uploadError is null));
            try
            {
                var hasNews = await ExchangeAsync(request, cancel);
                if (copy.Use(rules => !rules.IsComparing && (uploadError is not null || !rules.HasOutboxUpTo(lastId)))) break;
                stalls = hasNews ? 0 : stalls + 1;
                if (stalls > PromptRetriesMax) await Task.Delay(StallPause, clock, cancel);
            }
            catch (GossipClusterException failed) when (failed.Status == HttpStatusCode.RequestEntityTooLarge)
            {
                if (!copy.Use(rules => rules.ReceiveTooLarge(request))) throw;
            }
            catch (GossipClusterException failed) when (request.Changes.Count > 0 && MayStillDownload(failed))
            {
                uploadError = failed;
            }
        }

        if (uploadError is not null) throw uploadError;
        copy.NoteConnection(isOnline: true, error: null);
    }

    /// <summary>Sends one request, and stores its reply. Returns false if that has brought nothing new.</summary>
    public async Task<bool> ExchangeAsync(SyncRequest request, CancellationToken cancel)
    {
        var reply = await SendAsync(request, cancel);
        var received = copy.Use(rules => rules.Receive(request, reply, clock.GetUtcNow()));
        copy.NoteConnection(isOnline: true, copy.Status.LastError);
        report(received);
        return received.ChangedKeys.Count > 0 || reply.Ranges.Any(range => range.Sums is not null);
    }

    private static bool MayStillDownload(GossipClusterException failed) =>
        failed.Status is not (null or HttpStatusCode.Unauthorized or HttpStatusCode.Conflict or HttpStatusCode.TooManyRequests);

    private async Task<SyncReply> SendAsync(SyncRequest request, CancellationToken cancel)
    {
        try
        {
            return await endpoint.SendAsync(bucket, request, cancel);
        }
        catch (Exception failed) when (request.WaitSeconds == 0)
        {
            // A long poll that fails says little. The request after it decides.
            copy.NoteConnection(isOnline: false, copy.Status.LastError);
            var title = (failed as GossipClusterException)?.Title;
            if (title == "mark-lost") copy.Use(rules => rules.ReceiveReset(request, ResetCause.MarkLost));
            if (title == "bucket-restored") copy.Use(rules => rules.ReceiveReset(request, ResetCause.BucketRestored));
            if (MayBeTooLarge(failed)) copy.Use(rules => rules.Shrink(request));
            throw;
        }
    }

    /// <summary>A slow link times out, and some proxies end the connection of a large request without an answer.</summary>
    private static bool MayBeTooLarge(Exception failed) =>
        failed.InnerException is TimeoutException or HttpRequestException { InnerException: IOException }
        || failed is GossipClusterException { Status: HttpStatusCode.RequestTimeout or HttpStatusCode.GatewayTimeout };
}
