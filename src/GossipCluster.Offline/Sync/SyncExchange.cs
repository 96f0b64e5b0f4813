using GossipCluster.Client;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Sync;

/// <summary>Carries a request of one bucket to the endpoint, and its reply back to the rules.</summary>
internal sealed class SyncExchange(string bucket, GuardedCopy copy, SyncEndpoint endpoint, TimeProvider clock, Action<Received> report)
{
    private readonly UploadPace _pace = new();

    public int UploadBytesMax => _pace.BytesMax;

    /// <summary>Returns false if the reply has no document, outcome or sums.</summary>
    public async Task<bool> RunAsync(SyncRequest request, CancellationToken cancel)
    {
        var reply = await SendAsync(request, cancel);
        var received = copy.Use(rules => rules.Receive(request, reply, clock.GetUtcNow()));
        copy.NoteConnection(isOnline: true, copy.Status.LastError);
        report(received);
        return received.ChangedKeys.Count > 0 || reply.Ranges.Any(range => range.Sums is not null);
    }

    private async Task<SyncReply> SendAsync(SyncRequest request, CancellationToken cancel)
    {
        try
        {
            return await endpoint.SendAsync(bucket, request, _pace, cancel);
        }
        catch (Exception failed) when (request.WaitSeconds == 0)
        {
            // A long poll that fails says little. The request after it decides.
            var title = (failed as GossipClusterException)?.Title;
            var isOnline = title == "too-many-requests" || (title == Refusal.BadSync && request.IsExtended);
            copy.NoteConnection(isOnline, copy.Status.LastError);
            if (title == "mark-lost") copy.Use(rules => rules.ReceiveReset(request, ResetCause.MarkLost));
            if (title == "bucket-restored") copy.Use(rules => rules.ReceiveReset(request, ResetCause.BucketRestored));
            throw;
        }
    }
}
