using System.Collections.Concurrent;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>Finds the keys that only the cluster has, and deletes them if the scope says so.</summary>
/// <remarks>A key that the source lacks is deleted only if the source is found intact and unchanged after it has said so.</remarks>
internal sealed class ExtraKeys(RedisSource source, RedisTarget target, ImportScope scope, ImportReport report, SourceChanges changes)
{
    /// <param name="databases">Where the cluster may have such keys.</param>
    /// <param name="sizes">The databases in which the source has keys.</param>
    /// <param name="cancel">Ends the search.</param>
    public async Task RemoveAsync(List<int> databases, SortedDictionary<int, long> sizes, CancellationToken cancel)
    {
        if (databases.Count > 0) report.Begin("Looking for keys that only the cluster has", total: null);
        foreach (var database in databases)
        {
            await foreach (var names in target.ScanAsync(database, scope.Match, cancel))
            {
                var extras = await ExtrasAmongAsync(database, names, sizes.ContainsKey(database), cancel);
                if (extras.Length > 0) await RemoveAsync(database, extras, cancel);
                if (report.IsSourceWritten) return;
                report.Advance(names.Length);
            }
        }
    }

    private async Task RemoveAsync(int database, byte[][] extras, CancellationToken cancel)
    {
        if (scope.IsLastRun) report.IsSourceWritten |= await changes.HasAnyAsync(cancel);
        else await source.RequireIntactAsync(cancel);
        if (report.IsSourceWritten) return;

        if (scope.IsLastRun) await extras.EachAsync((name, stop) => target.DeleteAsync(database, name, stop), cancel);
        report.Add(scope.Deletes ? Outcome.Deleted : Outcome.OnlyInCluster, extras.Length);
    }

    private async Task<byte[][]> ExtrasAmongAsync(int database, byte[][] names, bool hasSourceKeys, CancellationToken cancel)
    {
        var extras = new ConcurrentQueue<byte[]>();
        await names.EachAsync(CheckAsync, cancel);
        return [.. extras];

        async Task CheckAsync(byte[] name, CancellationToken stop)
        {
            if (hasSourceKeys && await source.MayHaveAsync(database, name, stop)) return;

            // The key may have expired on both sides since the scan.
            if (await target.ExistsAsync(database, name, stop)) extras.Enqueue(name);
        }
    }
}
