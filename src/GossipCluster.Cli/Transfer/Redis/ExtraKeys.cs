using System.Collections.Concurrent;
using System.IO.Hashing;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>Finds the keys that only the cluster has, and deletes them if the scope says so.</summary>
/// <remarks>A key that the source lacks is deleted only if the source is found intact after it has said so.</remarks>
internal sealed class ExtraKeys(RedisSource source, RedisTarget target, ImportScope scope, ImportReport report)
{
    // The two sides have different clocks, so a key can expire in the source first.
    private static readonly TimeSpan ExpiryMargin = TimeSpan.FromSeconds(5);

    // Hashes, because names can be long. Null if they were not noted.
    private HashSet<UInt128>? _atStart;

    /// <summary>Notes which keys the source lacks before the copy. If it lacks another one later, nothing more is deleted.</summary>
    public async Task NoteStartAsync(List<int> databases, SortedDictionary<int, long> sizes, CancellationToken cancel)
    {
        _atStart = [];
        await VisitAsync(databases, sizes, Note, cancel);

        Task Note(int database, byte[][] extras)
        {
            _atStart.UnionWith(extras.Select(name => HashOf(database, name)));
            return Task.CompletedTask;
        }
    }

    /// <param name="databases">Where the cluster may have such keys.</param>
    /// <param name="sizes">The databases in which the source has keys.</param>
    /// <param name="cancel">Ends the search.</param>
    public Task RemoveAsync(List<int> databases, SortedDictionary<int, long> sizes, CancellationToken cancel) =>
        VisitAsync(databases, sizes, (database, extras) => RemoveAsync(database, extras, cancel), cancel);

    private static UInt128 HashOf(int database, byte[] name) => XxHash128.HashToUInt128(name, seed: database);

    private async Task RemoveAsync(int database, byte[][] extras, CancellationToken cancel)
    {
        await source.RequireIntactAsync(cancel);
        foreach (var name in extras.Where(name => _atStart?.Contains(HashOf(database, name)) == false))
        {
            if (report.HasSourceLostKeys) break;
            report.HasSourceLostKeys = await target.OutlivesAsync(database, name, ExpiryMargin, cancel);
        }

        if (report.HasSourceLostKeys) return;
        if (scope.IsLastRun) await extras.EachAsync((name, stop) => target.DeleteAsync(database, name, stop), cancel);
        report.Add(scope.Deletes ? Outcome.Deleted : Outcome.OnlyInCluster, extras.Length);
    }

    private async Task VisitAsync(
        List<int> databases, SortedDictionary<int, long> sizes, Func<int, byte[][], Task> visit, CancellationToken cancel)
    {
        if (databases.Count > 0) report.Begin("Looking for keys that only the cluster has", total: null);
        foreach (var database in databases)
        {
            await foreach (var names in target.ScanAsync(database, scope.Match, cancel))
            {
                var extras = await ExtrasAmongAsync(database, names, sizes.ContainsKey(database), cancel);
                if (extras.Length > 0) await visit(database, extras);
                report.Advance(names.Length);
            }
        }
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
