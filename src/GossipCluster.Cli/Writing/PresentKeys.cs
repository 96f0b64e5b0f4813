using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>Reads keys of a cluster as <see cref="KeyContent"/>. Only one value at a time is in memory.</summary>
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

    /// <summary>Reads some keys, and collects the results that are not null. The function also receives the index of the name.</summary>
    public Task<List<T>> CollectAsync<T>(string[] names, Func<KeyContent?, int, T?> resultOf, CancellationToken cancel)
        where T : class =>
        times.RepeatAsync(async () => await ReadAsync(names, cancel).Select(resultOf).OfType<T>().ToListAsync(cancel), cancel);

    /// <summary>Returns null for a missing key. A key that is too large to read has no value.</summary>
    public async IAsyncEnumerable<KeyContent?> ReadAsync(string[] names, [EnumeratorCancellation] CancellationToken cancel)
    {
        var keys = SendAsync(names, $"{Query}&view=full", cancel);
        if (scope.IsRedis)
        {
            // Only the full view has the expiry, but it shows a Redis key as its clients see it. A backup has the map behind that.
            var full = await keys.Select(key => (key?.Expires, key?.Datatype)).ToListAsync(cancel);
            keys = SendAsync(names, Query, cancel).Select((key, index) =>
                key is null ? null : key with { Expires = full[index].Expires, Datatype = full[index].Datatype ?? key.Datatype });
        }

        await foreach (var key in keys) yield return key;
    }

    private IAsyncEnumerable<KeyContent?> SendAsync(string[] names, string query, CancellationToken cancel)
    {
        object[] reads = [.. names.Select(name => BatchEntry.Of(scope.NameOf(name), "read", true))];
        return BatchResults.OfAsync(node, query, reads, cancel).Select((result, index) => result.TextOf("title") == "not-found"
            ? null
            : ContentOf(result, names[index]));
    }

    private KeyContent ContentOf(JsonElement result, string name)
    {
        // The member "type" of a full view is the data type.
        var read = result.Deserialize<KeyContent>(KeyContent.Json)!;
        var datatype = read.Type == "redis" ? "map" : read.Type;
        return read with { Type = scope.Type, Bucket = scope.Bucket, Key = name, Datatype = datatype };
    }
}
