using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Reads keys of a cluster in the form that a backup has. Calls that run at the same time share requests.</summary>
internal sealed class PresentKeys(GossipClusterClient node, KeyScope scope) : IDisposable
{
    private const string Query = "r=all&include_context=false&timeout=25000";

    private readonly BatchSender _plainReads = new(node, RetryTimes.Default, Query);
    private readonly BatchSender _fullReads = new(node, RetryTimes.Default, $"{Query}&view=full");

    /// <summary>The names of the keys in the scope that may exist.</summary>
    public IAsyncEnumerable<string> NamesAsync(CancellationToken cancel) =>
        scope.Key is { } only ? AsyncEnumerable.Repeat(only, 1) : node.KeysAsync(scope.Type, scope.Bucket, cancel).Where(scope.Contains);

    /// <summary>Returns null for a missing key. A key that is too large to read has no value.</summary>
    public async Task<BackupKey?> ReadAsync(string key, CancellationToken cancel)
    {
        if (await ResultAsync(_fullReads, key, cancel) is not { } full) return null;
        var found = full.Deserialize<BackupKey>(BackupReader.Json)! with { Type = scope.Type, Bucket = scope.Bucket, Key = key };
        if (!full.TryGetProperty("redis_type", out _)) return found;

        // Only the full view has the expiry, but it shows a Redis key as its clients see it. A backup has the map behind that.
        if (await ResultAsync(_plainReads, key, cancel) is not { } plain) return null;
        return found with { Value = plain.TryGetProperty("value", out var map) ? map : default, Registers = null };
    }

    public void Dispose()
    {
        _plainReads.Dispose();
        _fullReads.Dispose();
    }

    private async Task<JsonElement?> ResultAsync(BatchSender reads, string key, CancellationToken cancel)
    {
        var result = await reads.ResultAsync(BatchEntry.Of(scope.NameOf(key), "read", true), cancel);
        if (result.TextOf("title") == "not-found") return null;
        return result.TextOf("title") != "value-too-large" && BatchSender.RefusalOf(result) is { } refusal
            ? throw new CommandException($"{KeyWriter.NameOf(scope.NameOf(key))} cannot be read: {refusal}")
            : result;
    }
}
