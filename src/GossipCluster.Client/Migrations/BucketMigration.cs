using System.Net;

namespace GossipCluster.Client;

/// <summary>Visits the keys of a bucket and counts the results. It stores no position: each document says whether it is done.</summary>
internal sealed class BucketMigration(IGossipCluster client, DataKey bucket, DocumentMigration document, MigrationOptions options)
{
    private readonly Dictionary<string, Exception> _failures = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private MigrationProgress _progress = new();

    public async Task<MigrationProgress> RunAsync(CancellationToken cancel)
    {
        // Keys that the client has not fetched would wait in the memory of a node. An incomplete listing throws.
        var keys = await client.KeysAsync(bucket.BucketType, bucket.Bucket, cancel)
            .Where(key => key.StartsWith(options.KeyPrefix ?? string.Empty, StringComparison.Ordinal))
            .ToListAsync(cancel);
        Report(_progress with { Total = keys.Count });

        var parallel = new ParallelOptions { MaxDegreeOfParallelism = options.ConcurrencyMax, CancellationToken = cancel };
        await Parallel.ForEachAsync(keys, parallel, VisitAsync);
        return _failures.Count == 0 ? _progress : throw new MigrationException(_progress, _failures);
    }

    /// <summary>Other failures would hit all further documents too.</summary>
    private static bool IsOfOneDocument(Exception failed) => failed is not GossipClusterException answer
        || answer is { Failure: Failure.Refused, Status: not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden) };

    private async ValueTask VisitAsync(string key, CancellationToken cancel)
    {
        bool isMigrated;
        try
        {
            isMigrated = await document.RunAsync(bucket with { Key = key }, cancel);
        }
        catch (Exception failed) when (!cancel.IsCancellationRequested && IsOfOneDocument(failed))
        {
            lock (_gate)
            {
                if (_failures.Count < MigrationException.FailuresMax) _failures[key] = failed;
                Report(_progress with { Failed = _progress.Failed + 1 });
            }

            return;
        }

        lock (_gate)
        {
            Report(isMigrated ? _progress with { Migrated = _progress.Migrated + 1 } : _progress with { Skipped = _progress.Skipped + 1 });
        }
    }

    private void Report(MigrationProgress progress)
    {
        _progress = progress;
        options.Progress?.Report(progress);
    }
}
