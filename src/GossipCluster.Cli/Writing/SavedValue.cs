using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>The value of a key before it is replaced in parts. A file for <c>gossip import</c> has it, in case this process dies.</summary>
internal sealed class SavedValue(KeyContent key, DirectoryInfo folder)
{
    public KeyContent Key => key;

    public string FilePath => Path.Combine(folder.FullName, "old-value.jsonl");

    /// <summary>What a key has now; null if it does not exist. A key that is too large to read has no value.</summary>
    public static async Task<KeyContent?> ReadAsync(
        GossipClusterClient cluster, Replacement next, RetryTimes times, CancellationToken cancel)
    {
        var present = new PresentKeys(cluster, new KeyScope(next.Key.BucketType, next.Key.Bucket), decides: true, times);
        var found = await times.RepeatAsync(async () => await present.ReadAsync([next.Key.Key!], cancel).SingleAsync(cancel), cancel);
        return found is null ? null : found with { Datatype = next.Datatype, Expires = found.Expires ?? DateTimeOffset.MaxValue };
    }

    /// <summary>Writes the file into a temporary folder that only this user can read.</summary>
    public static async Task<SavedValue> CreateAsync(KeyContent key, CancellationToken cancel)
    {
        var saved = new SavedValue(key, Directory.CreateTempSubdirectory("gossip-replaced-"));
        object? expires = BatchEntry.IsNever(key.Expires) ? string.Empty : key.Expires;
        var line = new { type = key.Type, bucket = key.Bucket, key = key.Key, datatype = key.Datatype, value = key.Value, expires };
        try
        {
            await using var file = File.Create(saved.FilePath);
            await JsonSerializer.SerializeAsync(file, line, JoinedOperation.Relaxed, cancel);
            return saved;
        }
        catch (Exception)
        {
            saved.Discard();
            throw;
        }
    }

    public void Discard() => folder.Delete(recursive: true);
}
