using System.Text.Json;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Writes some keys of a backup back into a cluster that is in use, and names what it cannot write.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="replaces">True to replace whole keys. False to follow a <see cref="MergePlan"/>.</param>
/// <param name="progress">Receives sentences about the progress, and about keys that are not written.</param>
internal sealed class PutRun(GossipClusterClient node, bool replaces, Action<string> progress) : IDisposable
{
    private const int PartsNamedMax = 5;

    private readonly KeyWriter _writer = new(node, RetryTimes.Default, progress);
    private readonly BatchSender _reads = new(node, RetryTimes.Default, "include_context=false&timeout=25000");
    private readonly KeyProgress _written = new("written back", progress);
    private ClusterTime? _time;

    /// <summary>The keys that have what the backup has.</summary>
    public long Written => _written.Count;

    /// <summary>The keys of which a part keeps its present value.</summary>
    public long Incomplete { get; private set; }

    /// <summary>The keys that are left out because they have expired.</summary>
    public long Expired { get; private set; }

    /// <summary>What is done and what to do, if the run ends now; null before the first write.</summary>
    public string? State => _time is null ? null
        : $"At least {KeyProgress.KeysAre(Written)} written back. For the others, run the same command again.";

    /// <summary>Writes keys that have different names.</summary>
    /// <exception cref="CommandException">The cluster refuses a value, or does not answer.</exception>
    public async Task PutAsync(IReadOnlyList<KeyContent> keys, CancellationToken cancel)
    {
        _time ??= await ClusterTime.ReadAsync(node, progress, cancel);
        _writer.Clock = _time;
        var now = _time.Earliest;
        var live = keys.Where(key => !(key.Expires <= now)).ToList();
        Expired += keys.Count - live.Count;

        var kept = await Task.WhenAll(live.Select(key => PutAsync(key, cancel)));
        foreach (var (key, parts) in live.Zip(kept).Where(one => one.Second.Count > 0))
        {
            Incomplete++;
            var others = parts.Count > PartsNamedMax ? $" and {parts.Count - PartsNamedMax} more" : string.Empty;
            progress($"Not written back: {string.Join(", ", parts.Take(PartsNamedMax))}{others} of '{key.Key}'.");
        }

        _written.Add(kept.Count(parts => parts.Count == 0));
    }

    public void Dispose()
    {
        _writer.Dispose();
        _reads.Dispose();
    }

    /// <summary>Returns the parts that keep their present values.</summary>
    private async Task<IReadOnlyList<string>> PutAsync(KeyContent key, CancellationToken cancel)
    {
        var present = replaces || !MergePlan.DependsOnPresent(key) ? null : await ReadAsync(key.Name, cancel);
        var plan = replaces ? KeyPlan.Replace(key) : KeyPlan.Merge(key, present);
        return await plan.ApplyAsync(_writer, cancel);
    }

    /// <summary>The present value, as <see cref="KeyPlan.Merge"/> takes it.</summary>
    private async Task<JsonElement?> ReadAsync(DataKey key, CancellationToken cancel)
    {
        var result = await _reads.ResultAsync(BatchEntry.Of(key, "read", true), cancel);
        if (result.GetProperty("status").GetInt32() == 404) return null;
        if (result.TextOf("title") == BatchResults.TooLarge) return default(JsonElement);
        return BatchSender.RefusalOf(result) is { } refusal
            ? throw new CommandException($"{KeyWriter.NameOf(key)} cannot be read: {refusal}")
            : result.GetProperty("value");
    }
}
