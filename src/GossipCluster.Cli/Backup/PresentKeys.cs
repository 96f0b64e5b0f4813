using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Reads keys of a cluster in the form that a backup has. Only one value at a time is in memory.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="scope">The keys.</param>
/// <param name="decides">True to read from a majority. A node that is cut off would take its old values for the present ones.</param>
/// <param name="times">How long a read is repeated.</param>
internal sealed class PresentKeys(GossipClusterClient node, KeyScope scope, bool decides, RetryTimes times)
{
    private string Query => $"r={(decides ? "decide" : "all")}&include_context=false&timeout=25000";

    /// <summary>The names of the keys in the scope that may exist.</summary>
    public IAsyncEnumerable<string> NamesAsync(CancellationToken cancel) =>
        scope.Key is { } only ? AsyncEnumerable.Repeat(only, 1) : node.KeysAsync(scope.Type, scope.Bucket, cancel).Where(scope.Contains);

    /// <summary>The changes that would give some keys the values of the backup.</summary>
    public Task<List<KeyChange>> CompareAsync(IReadOnlyList<BackupKey> old, CancellationToken cancel) =>
        ChangesAsync([.. old.Select(key => key.Key)], (now, index) => KeyChange.Between(old[index], now), cancel);

    /// <summary>A delete for each of these keys that exists.</summary>
    public Task<List<KeyChange>> DeletesOfAsync(string[] names, CancellationToken cancel) =>
        ChangesAsync(names, (now, _) => now is null ? null : KeyChange.DeleteOf(now), cancel);

    private Task<List<KeyChange>> ChangesAsync(string[] names, Func<BackupKey?, int, KeyChange?> changeOf, CancellationToken cancel) =>
        times.RepeatAsync(async () => await ReadAsync(names, cancel).Select(changeOf).OfType<KeyChange>().ToListAsync(cancel), cancel);

    /// <summary>Returns null for a missing key. A key that is too large to read has no value.</summary>
    public async IAsyncEnumerable<BackupKey?> ReadAsync(string[] names, [EnumeratorCancellation] CancellationToken cancel)
    {
        var keys = SendAsync(names, $"{Query}&view=full", cancel);
        if (scope.IsRedis)
        {
            // Only the full view has the expiry, but it shows a Redis key as its clients see it. A backup has the map behind that.
            var expiries = await keys.Select(key => key?.Expires).ToListAsync(cancel);
            keys = SendAsync(names, Query, cancel).Select((key, index) => key is null ? null : key with { Expires = expiries[index] });
        }

        await foreach (var key in keys) yield return key;
    }

    private IAsyncEnumerable<BackupKey?> SendAsync(string[] names, string query, CancellationToken cancel)
    {
        object[] reads = [.. names.Select(name => BatchEntry.Of(scope.NameOf(name), "read", true))];
        return BatchResults.OfAsync(node, query, reads, cancel).Select((result, index) => result.TextOf("title") == "not-found"
            ? null
            : result.Deserialize<BackupKey>(BackupReader.Json)! with { Type = scope.Type, Bucket = scope.Bucket, Key = names[index] });
    }
}
