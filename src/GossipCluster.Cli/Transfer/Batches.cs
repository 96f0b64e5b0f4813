using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Cli.Transfer.Files;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Transfer;

/// <summary>Sends reads or deletes to <c>/batch</c>. Values can be large, so only one result at a time is in memory.</summary>
internal static class Batches
{
    /// <summary>The most keys in one request.</summary>
    public const int KeysMax = 500;

    /// <summary>Reads keys of one bucket type. Returns the results in their order.</summary>
    /// <exception cref="GossipClusterException">A key could not be read.</exception>
    public static async IAsyncEnumerable<KeyRead> ReadAsync(
        GossipClusterClient node, StoredType type, IReadOnlyList<(string Bucket, string Key)> names, string query,
        [EnumeratorCancellation] CancellationToken cancel)
    {
        var reads = names.Select(name => new { type = type.Name, bucket = name.Bucket, key = name.Key, read = true });
        var index = 0;
        await foreach (var result in BatchResults.OfAsync(node, $"view=full&{query}", [.. reads], cancel))
        {
            var (bucket, key) = names[index++];
            var found = result.TryGetProperty("value", out _) ? KeyOf(type, bucket, key, result) : null;
            yield return new KeyRead(
                bucket, key, found, result.TextOf("context"), IsTooLarge: result.TextOf("title") == BatchResults.TooLarge);
        }
    }

    /// <summary>Deletes what was read, and all of a key that was too large to read. Missing keys are no error.</summary>
    /// <exception cref="GossipClusterException">A key could not be deleted.</exception>
    public static async Task DeleteAsync(
        GossipClusterClient node, StoredType type, string bucket, IEnumerable<KeyRead> reads, CancellationToken cancel)
    {
        var deletes = reads.Select(object (read) => read.IsTooLarge
            ? new { type = type.Name, bucket, key = read.Name, delete = true }
            : new { type = type.Name, bucket, key = read.Name, delete = true, context = read.Context });
        await BatchResults.OfAsync(node, "include_context=false", [.. deletes], cancel).CountAsync(cancel);
    }

    /// <summary>A key from the members of a read with <c>view=full</c>.</summary>
    public static FileKey KeyOf(StoredType type, string bucket, string key, JsonElement result)
    {
        if (!result.TryGetProperty("type", out var datatype))
            throw new CommandException("This node is too old for this command. Upgrade it.");
        return new FileKey(type.Name, bucket, key, Text("redis_type") ?? datatype.GetString(), result.GetProperty("value"))
        {
            Expires = type.Ttl is null && Text("expires") is null ? null : FileKey.ExpiryOf(Text("expires")),
            Initial = result.TryGetProperty("initial", out var initial) ? initial.GetInt64() : null,
            Registers = Text("registers"),
            HashFunction = Text("hash_function"),
        };

        string? Text(string name) => result.TryGetProperty(name, out var text) ? text.GetString() : null;
    }
}
