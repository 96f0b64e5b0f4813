using System.Diagnostics;
using System.Net;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>Waits until queries work in the buckets that a command has filled, so that a script can start its application next.</summary>
/// <param name="node">A node of the cluster.</param>
/// <param name="times">How long a query is repeated while no index is being built.</param>
/// <param name="progress">Receives sentences about the progress, and why queries fail.</param>
internal sealed class IndexWait(GossipClusterClient node, RetryTimes times, Action<string> progress)
{
    // With r=all, each reachable primary must have built the index. Few documents have the value null.
    private const string Query = "eq=null&limit=1&values=false&r=all&pr=0&timeout=5000";

    // An atomic bucket lies in one partition. So many of them almost always cover all partitions.
    private const int BucketsOfTypeMax = 256;

    private static readonly TimeSpan BuildTimeMax = TimeSpan.FromMinutes(30);

    private readonly Dictionary<string, HashSet<string>> _buckets = new(StringComparer.Ordinal);

    /// <summary>The indexes in the properties of a bucket or its type.</summary>
    public static IEnumerable<string> IndexesIn(JsonElement props) =>
        props.TryGetProperty("indexes", out var indexes) ? indexes.EnumerateArray().Select(index => index.GetString()!) : [];

    /// <summary>Adds a bucket. Several threads may call it.</summary>
    public void Note(string type, string bucket)
    {
        lock (_buckets)
        {
            if (!_buckets.TryGetValue(type, out var buckets)) _buckets[type] = new HashSet<string>(StringComparer.Ordinal) { bucket };
            else if (buckets.Count < BucketsOfTypeMax) buckets.Add(bucket);
        }
    }

    /// <summary>Returns false, and says why, if queries still fail.</summary>
    public async Task<bool> RunAsync(CancellationToken cancel)
    {
        var areAnswered = true;
        foreach (var (type, buckets) in _buckets)
        {
            try
            {
                await WaitForTypeAsync(type, buckets, cancel);
            }
            catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.Forbidden)
            {
                // A token that may only write cannot ask.
            }
            catch (Exception failed) when (failed is GossipClusterException or CommandException)
            {
                progress($"Warning: the keys are written, but queries of '{type}' fail. {failed.Message}");
                areAnswered = false;
            }
        }

        return areAnswered;
    }

    /// <summary>Nodes use the same title if they have paused the index, and only their sentence tells.</summary>
    private static bool IsBuilding(GossipClusterException failed) =>
        failed.Title == "index-building" && !failed.Sentence.Contains("has no memory", StringComparison.Ordinal);

    private async Task WaitForTypeAsync(string type, HashSet<string> buckets, CancellationToken cancel)
    {
        string[] paths = [.. buckets.Select(bucket => $"/types/{Uri.EscapeDataString(type)}/buckets/{Uri.EscapeDataString(bucket)}")];
        var props = (await times.RepeatAsync(() => node.GetAsync($"{paths[0]}/props", cancel), cancel)).GetProperty("props");

        // A query of any other bucket asks all partitions.
        var isAtomic = props.TryGetProperty("atomic", out var atomic) && atomic.GetBoolean();
        foreach (var path in isAtomic ? paths : paths[..1])
        {
            foreach (var index in IndexesIn(props))
            {
                var began = Stopwatch.GetTimestamp();
                await times.RepeatAsync(() => QueryAsync(type, path, index, began, cancel), cancel);
            }
        }
    }

    private async Task<JsonElement> QueryAsync(string type, string path, string index, long began, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return await node.GetAsync($"{path}/query?index={Uri.EscapeDataString(index)}&{Query}", cancel);
            }
            catch (GossipClusterException failed) when (IsBuilding(failed) && Stopwatch.GetElapsedTime(began) < BuildTimeMax)
            {
                progress($"Waiting for the nodes to build the index {index} of '{type}'");
                await Task.Delay(times.Pause, cancel);
            }
        }
    }
}
