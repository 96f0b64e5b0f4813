using System.Collections.Concurrent;
using System.Text.Json;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Tells the devices of a bucket that it is being restored. Their copies may be all that is left of later changes.</summary>
internal sealed class RestoreNotices(GossipClusterClient node, RetryTimes times, Action<string> progress)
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
            await RepeatAsync(cancel);
        }
        catch
        {
            // The first error is the one to report.
            using var deadline = new CancellationTokenSource(PatienceAfterFailure);
            await RepeatAsync(deadline.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var (type, bucket) in _sent.Keys) progress($"Devices may have missed the restore. {AdviceFor(type, bucket)}");
            throw;
        }
    }

    /// <summary>Call it before each write to such a bucket. It sends one request for each bucket.</summary>
    public Task SendAsync(string type, string bucket, CancellationToken cancel) =>
        _sent.GetOrAdd((type, bucket), new Lazy<Task>(() => PostAsync(type, bucket, cancel))).Value;

    /// <summary>Says what a plan means for the devices of its bucket, if there are any.</summary>
    public async Task PreviewAsync(string type, string bucket, bool hasChanges, CancellationToken cancel)
    {
        var page = await times.RepeatAsync(() => node.GetAsync($"{PathOf(type, bucket)}/devices?limit=1", cancel), cancel);
        var count = page.GetProperty("total").GetInt32();
        if (count == 0) return;

        progress(hasChanges
            ? $"Warning: all devices of this bucket ({count}) will stop syncing it until their applications accept the restore."
            : $"If an earlier restore of this bucket was killed, devices were not told of its end. {AdviceFor(type, bucket)}");
    }

    public static string PathOf(string type, string bucket) =>
        $"/types/{Uri.EscapeDataString(type)}/buckets/{Uri.EscapeDataString(bucket)}";

    private static string AdviceFor(string type, string bucket) => $"To tell them, send: POST {PathOf(type, bucket)}/restores";

    private Task RepeatAsync(CancellationToken cancel) => Parallel.ForEachAsync(_sent.Keys, cancel, async (name, stop) =>
    {
        await PostAsync(name.Type, name.Bucket, stop);
        _sent.TryRemove(name, out _);
    });

    private async Task PostAsync(string type, string bucket, CancellationToken cancel) =>
        await times.RepeatAsync(() => node.PostAsync($"{PathOf(type, bucket)}/restores", cancel), cancel);
}
