using System.Net;
using System.Runtime.ExceptionServices;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Sync;

/// <summary>One attempt to upload the changes that wait now, and to compare the whole bucket.</summary>
internal sealed class SyncRound(GuardedCopy copy, SyncExchange exchange, TimeProvider clock)
{
    private const int RateWaitsMax = 3;

    // A node answers no range while it builds its index, and each request advances that. Only a long series of them is slowed down.
    private const int PromptStallsMax = 100;
    private const int StallsMax = 1_000;
    private static readonly TimeSpan StallPause = TimeSpan.FromMilliseconds(100);

    private Exception? _uploadError;
    private int _rateWaitsLeft = RateWaitsMax;
    private int _stalls;

    /// <summary>True if the round has stored something, and not only because it has given up its upload.</summary>
    public bool HasProgressed { get; private set; }

    public async Task RunAsync(CancellationToken cancel)
    {
        copy.Use(rules => rules.OfferExtendedSteps());
        copy.Use(rules => rules.OfferNewestVersion());
        var lastId = copy.Use(rules => rules.LastId);
        var isDone = false;
        while (!isDone)
        {
            var request = copy.Use(rules => rules.NextRequest(uploads: _uploadError is null, uploadBytesMax: exchange.UploadBytesMax));
            if (!await TrySendAsync(request, cancel)) continue;

            var isUploading = _uploadError is null && copy.Use(rules => rules.HasOutboxUpTo(Math.Max(lastId, rules.LastAttemptId)));
            isDone = !isUploading && copy.Use(rules => rules.IsUpToDate || rules.IsResending);
        }

        await ReportFailuresAsync(cancel);
        if (_uploadError is not null) ExceptionDispatchInfo.Throw(_uploadError);
        copy.NoteConnection(isOnline: true, error: null);
    }

    /// <summary>Links, proxies and the application's handlers reject a large request in many ways. Few failures rule that out.</summary>
    private static bool MayPassIfSmaller(Exception failed) =>
        failed is not GossipClusterException { Status: HttpStatusCode.Unauthorized or HttpStatusCode.Conflict }
        && failed.InnerException is not HttpRequestException
        {
            HttpRequestError: HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError,
        };

    /// <summary>Returns false after a failure that the round can go on from.</summary>
    private async Task<bool> TrySendAsync(SyncRequest request, CancellationToken cancel)
    {
        OlderServer? older = null;
        try
        {
            (var hasAdvanced, older) = await exchange.OfferAsync(request, cancel);
            if (older is null)
            {
                await NoteReplyAsync(hasAdvanced, cancel);
                return true;
            }
        }
        catch (GossipClusterException failed) when (failed.Status == HttpStatusCode.RequestEntityTooLarge)
        {
            if (!copy.Use(rules => rules.ReceiveTooLarge(request))) throw;
        }
        catch (GossipClusterException failed) when (failed.Status == HttpStatusCode.TooManyRequests)
        {
            // A large sync reaches the rate limit of a healthy server.
            copy.Use(rules => rules.Shrink(request));
            if (_rateWaitsLeft == 0 || failed.RetryAfter is not { TotalMinutes: <= 1 } pause) throw;
            _rateWaitsLeft--;
            await Task.Delay(pause, clock, cancel);
        }
        catch (Exception failed) when (!cancel.IsCancellationRequested && MayPassIfSmaller(failed))
        {
            copy.Use(rules => rules.Shrink(request));
            if (request.Changes.Count == 0) throw;
            _uploadError = failed;
        }

        if (older is not null) FallBack(older.Lacks, older.Failure);
        return false;
    }

    /// <summary>Leaves out what the server lacks, for the rest of the round.</summary>
    private void FallBack(Offer lacked, GossipClusterException failure)
    {
        if (lacked == Offer.Version && !copy.Use(rules => rules.FallBackToOlderVersion()))
        {
            var release = copy.Use(rules => rules.NeededVersion) > 2 ? "0.7" : "0.6";
            var cause = $"This file has synced with version {release}, and waits until the server has that again.";
            throw failure.Saying($"{cause} {failure.Sentence}");
        }
        if (lacked == Offer.ExtendedSteps && !copy.Use(rules => rules.FallBack()))
            _uploadError = failure.Saying($"A decimal increment waits until the server takes extended steps. {failure.Sentence}");
    }

    /// <summary>Reports that do not pass wait for the next round. The sync has succeeded all the same.</summary>
    private async Task ReportFailuresAsync(CancellationToken cancel)
    {
        while (copy.Use(rules => rules.NextReports()) is { } request)
        {
            try
            {
                var count = copy.Use(rules => rules.Stored.Reports.Count);
                await exchange.RunAsync(request, cancel);
                if (copy.Use(rules => rules.Stored.Reports.Count) >= count) return;
            }
            catch (Exception failed) when (!cancel.IsCancellationRequested)
            {
                var isTooLarge = failed is GossipClusterException { Status: HttpStatusCode.RequestEntityTooLarge };
                if (!copy.Use(rules => rules.Stored.Reports.Shrink(request.Failed, isTooLarge))) return;
            }
        }
    }

    private async Task NoteReplyAsync(bool hasAdvanced, CancellationToken cancel)
    {
        HasProgressed |= hasAdvanced && _uploadError is null;
        _rateWaitsLeft = RateWaitsMax;
        _stalls = hasAdvanced ? 0 : _stalls + 1;
        if (_stalls > StallsMax)
            throw new GossipClusterException(Failure.Unavailable, "The server answers, but the sync does not advance.");
        if (_stalls > PromptStallsMax) await Task.Delay(StallPause, clock, cancel);
    }
}
