using System.Net;
using System.Text.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Reads and writes one document of a migration, until it has the new version.</summary>
/// <remarks>Each write decides, and is guarded by the old version. So even after an unknown outcome, it is safe to start over.</remarks>
/// <param name="client">The cluster.</param>
/// <param name="stepsFor">Runs the edit on a document with its place. Returns null if the document needs no migration.</param>
internal sealed class DocumentMigration(IGossipCluster client, Func<JsonElement, string, MigrationSteps?> stepsFor)
{
    private const int AttemptsMax = 50;
    private const int OutagesMax = 8;

    // After so many conflicts, the document may never be quiet for long enough.
    private const int StrictAttempts = 3;

    private static readonly ReadOptions Deciding = new() { Decides = true };

    /// <summary>Returns false if there was nothing to do.</summary>
    public async Task<bool> RunAsync(DataKey key, CancellationToken cancel)
    {
        var place = $"{key.Bucket}/{key.Key}";
        var outages = 0;
        MigrationSteps? earlier = null;
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            await Backoff.BeforeAsync(attempt, cancel);
            try
            {
                var read = await client.ReadJsonAsync(key, Deciding, cancel);
                if (!read.Exists || stepsFor(read.Value, place) is not { } steps) return false;

                var busy = attempt > StrictAttempts && earlier is not null ? steps.UnrelatedChangesSince(earlier) : [];
                earlier = steps;
                await OlderNodes.SendAsync(client, form => busy.Count == 0
                    ? WriteAsync(key, steps.In(form), read.ETag ?? string.Empty, cancel)
                    : WriteAsync(key, steps.GuardingAllBut(busy, form), ifMatch: "*", cancel));
                return true;
            }
            catch (GossipClusterException failed) when (failed.Status == HttpStatusCode.PreconditionFailed)
            {
                // The next read shows what has changed.
            }
            catch (GossipClusterException failed) when (IsOutage(failed) && outages < OutagesMax)
            {
                outages++;
                await Task.Delay(failed.RetryAfter ?? TimeSpan.Zero, cancel);
            }
        }

        throw Backoff.GiveUp($"The migration of {place}", AttemptsMax);
    }

    private static bool IsOutage(GossipClusterException failed) =>
        failed.Failure != Failure.Refused || failed.Status == HttpStatusCode.TooManyRequests;

    private Task<Written<JsonElement>> WriteAsync(DataKey key, DocumentSteps steps, string ifMatch, CancellationToken cancel) =>
        client.WriteJsonAsync(key, DocumentOperation.Edit(steps), new WriteOptions { IfMatch = ifMatch }, cancel);
}
