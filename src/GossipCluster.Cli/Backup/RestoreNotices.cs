using System.Collections.Concurrent;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Tells the devices of a bucket that it is being restored. Their copies may be all that is left of later changes.</summary>
internal sealed class RestoreNotices(GossipClusterClient node, RetryTimes times)
{
    private static readonly TimeSpan PatienceAfterFailure = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<(string Type, string Bucket), Lazy<Task>> _sent = [];

    /// <summary>True for the properties of a type whose buckets can have devices.</summary>
    public static bool AreNeededFor(JsonElement props) =>
        props.TextOf("datatype") == "document" && props.TryGetProperty("atomic", out var atomic) && atomic.GetBoolean();

    /// <summary>Runs a restore, and then repeats its notices. It may have overwritten what devices have uploaded meanwhile.</summary>
    public async Task RepeatAfterAsync(Func<Task> restore, CancellationToken cancel)
    {
        try
        {
            await restore();
        }
        catch
        {
            // The first error is the one to report. A run that completes the restore sends the notices again.
            using var deadline = new CancellationTokenSource(PatienceAfterFailure);
            await RepeatAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await RepeatAsync(cancel);
    }

    /// <summary>Call it before each write to such a bucket. It sends one request for each bucket.</summary>
    public Task SendAsync(string type, string bucket, CancellationToken cancel) =>
        _sent.GetOrAdd((type, bucket), new Lazy<Task>(() => PostAsync(type, bucket, cancel))).Value;

    private Task RepeatAsync(CancellationToken cancel) =>
        Parallel.ForEachAsync(_sent.Keys, cancel, async (name, stop) => await PostAsync(name.Type, name.Bucket, stop));

    private async Task PostAsync(string type, string bucket, CancellationToken cancel)
    {
        var path = $"/types/{Uri.EscapeDataString(type)}/buckets/{Uri.EscapeDataString(bucket)}/restores";
        await times.RepeatAsync(() => node.PostAsync(path, cancel), cancel);
    }
}
