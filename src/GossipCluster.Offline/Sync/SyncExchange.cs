using System.Net;
using GossipCluster.Client;
using GossipCluster.Json.Devices.Replies;
using GossipCluster.Offline.Protocol;
using GossipCluster.Offline.Rules;

namespace GossipCluster.Offline.Sync;

/// <summary>Carries a request of one bucket to the endpoint, and its reply back to the rules.</summary>
internal sealed class SyncExchange(
    string bucket, GuardedCopy copy, SyncEndpoint endpoint, TimeProvider clock, Action<Received, CancellationToken> report)
{
    private const string OtherUser = "The copy of this bucket belongs to another user. Sign in as that user, or use another file.";

    private readonly UploadPace _pace = new();
    private readonly long _opened = clock.GetTimestamp();

    public int UploadBytesMax => _pace.BytesMax;

    /// <summary>Returns false if the reply has no document, outcome or sums. Throws for an older server.</summary>
    public async Task<bool> RunAsync(SyncRequest request, CancellationToken cancel)
    {
        var (hasAdvanced, older) = await OfferAsync(request, cancel);
        return older is null ? hasAdvanced : throw older.Failure;
    }

    /// <summary>Like <see cref="RunAsync"/>, for a caller that can send an older form.</summary>
    public async Task<(bool HasAdvanced, OlderServer? Older)> OfferAsync(SyncRequest request, CancellationToken cancel)
    {
        var (reply, older) = await SendAsync(request, cancel);
        if (reply is not null) return (Receive(request, reply, cancel), Older: null);

        copy.NoteConnection(isOnline: true, copy.Status.LastError);
        return (HasAdvanced: false, older);
    }

    private bool Receive(SyncRequest request, SyncReply reply, CancellationToken cancel)
    {
        var received = copy.Use(rules => rules.Receive(request, reply, clock.GetUtcNow(), clock.GetElapsedTime(_opened)));
        if (copy.Status.Reset != ResetCause.None && reply.Era != request.Era) throw BackupIsTooOld();

        copy.NoteConnection(isOnline: true, copy.Status.LastError);
        report(received, cancel);
        var hasNews = reply.Ranges.Any(range => range.Sums is not null || range.Documents.Count + range.Kept.Count + range.Gone.Count > 0);
        return hasNews || received.ChangedKeys.Count > 0 || reply.Revision != request.Revision;
    }

    private static GossipClusterException BackupIsTooOld() =>
        new(Failure.Refused, "The cluster was restored from a backup that is older than the changes that this device has kept.")
        {
            Title = Refusal.MarkLost,
            Status = HttpStatusCode.Conflict,
        };

    private async Task<(SyncReply? Reply, OlderServer? Older)> SendAsync(SyncRequest request, CancellationToken cancel)
    {
        try
        {
            return await endpoint.SendAsync(bucket, request, _pace, cancel);
        }
        catch (Exception failed) when (request is { WaitSeconds: 0, Failed: [] })
        {
            // A long poll or a report that fails says little. The request after it decides.
            var title = (failed as GossipClusterException)?.Title;
            copy.NoteConnection(isOnline: title is "too-many-requests" or Refusal.UnsupportedVersion, copy.Status.LastError);
            if (title == Refusal.MarkLost && copy.Use(rules => rules.IsOfOtherUserThan(failed.Data[SyncEndpoint.UserHeader] as string)))
            {
                copy.Use(rules => rules.ReceiveReset(request, ResetCause.OtherUser));
                throw ((GossipClusterException)failed).Saying(OtherUser);
            }

            if (title == Refusal.MarkLost) copy.Use(rules => rules.ReceiveReset(request, ResetCause.MarkLost));
            if (title == "bucket-restored") copy.Use(rules => rules.ReceiveReset(request, ResetCause.BucketRestored));
            throw;
        }
    }
}
