using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis.Running;

/// <summary>Runs load and faults on a complete cluster, waits until it has recovered, reads every replica, and runs the checkers.</summary>
internal sealed class NemesisRun(ProcessCluster cluster, NemesisPlan plan) : IDisposable
{
    private static readonly TimeSpan After = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ConvergedWithin = TimeSpan.FromSeconds(180);
    private static readonly TimeSpan FinalReadsWithin = TimeSpan.FromSeconds(60);
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(120) };
    private readonly HistoryRecorder _history = new();

    /// <summary>The history so far.</summary>
    public History History => _history.ToHistory();

    /// <summary>Runs everything and returns the verdict.</summary>
    /// <param name="load">How long the load runs if the plan has no faults.</param>
    /// <param name="cancel">Cancels the run.</param>
    public async Task<Verdict> RunAsync(TimeSpan load, CancellationToken cancel)
    {
        var history = _history;
        using var gate = new LoadGate(MixedLoad.ClientCount);
        using var faults = new FaultRunner(cluster, history, gate);
        await using var watchers = new Watchers(cluster.Client, cancel);
        var buyers = new Buyers(() => faults.Nodes);
        var redis = new RedisClients(gate, () => faults.Nodes);
        var collectors = new Collectors(plan.Seed, gate, () => faults.Nodes);
        using (var clients = new MixedLoad(plan.Seed, history, gate, () => faults.Nodes, cancel))
        {
            if (plan.Faults.Count > 0)
            {
                var running = faults.RunAsync(plan, cancel);
                await Task.WhenAll(
                    running,
                    buyers.RunAsync(running, plan.Duration, cancel),
                    redis.RunAsync(running, cancel),
                    collectors.RunAsync(running, cancel));
            }

            await Task.Delay(plan.Faults.Count > 0 ? After : load, cancel);
            await clients.StopAsync();
        }

        var complaint = await Settling.ComplaintWithinAsync(faults.Members, faults.Left, ConvergedWithin, cancel);
        history.Note(Mark.Entropy, complaint is null ? "all members report that no replica lacks changes" : $"after {ConvergedWithin.TotalSeconds} s: {complaint}", complaint is null ? 0 : 1);
        if (complaint is null) history.Note(Mark.Converged, "all replicas are equal");
        await ReadAllAsync(faults.Members, history, cancel);
        if (complaint is null) await watchers.CompareAsync(history, cancel);
        if (complaint is null) await AuditAsync(faults.Members, history, cancel);
        if (complaint is null && plan.Faults.Count > 0)
        {
            var sales = await buyers.CheckAsync(faults.Members[0], FinalReadsWithin, cancel);
            TestContext.Current.TestOutputHelper?.WriteLine(sales);
            var commands = await redis.CheckAsync(faults.Members, FinalReadsWithin, cancel);
            TestContext.Current.TestOutputHelper?.WriteLine(commands);
            var collections = await collectors.CheckAsync(faults.Members, FinalReadsWithin, cancel);
            TestContext.Current.TestOutputHelper?.WriteLine(collections);
        }

        return Verdict.Of(History);
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    /// <summary>Reads every key from every member. A primary answers from its own replica.</summary>
    private static async Task ReadAllAsync(IReadOnlyList<ClusterNode> members, HistoryRecorder history, CancellationToken cancel)
    {
        var keys = history.ToHistory().Data.Select(datum => (datum.Key, Act: Projection.ReadOf(datum.Kind))).ToArray();
        foreach (var node in members)
        {
            await Parallel.ForEachAsync(keys, new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = cancel }, async (key, _) => await Eventually.TrueAsync(
                async token =>
                {
                    var read = new Request(-1, node.Name, key.Key, key.Act) { IsFinal = true };
                    var number = history.Invoked(read);
                    try
                    {
                        history.Ended(number, Phase.Ok, await Requests.SendAsync(node.Client, read, null, token));
                        return null;
                    }
                    catch (GossipClusterException failed)
                    {
                        history.Ended(number, Phase.Unknown, new Answer { Why = failed.Message });
                        return failed.Message;
                    }
                },
                FinalReadsWithin,
                cancel));
        }
    }

    /// <summary>Each member compares its hash trees with those of the other primaries.</summary>
    private async Task AuditAsync(IReadOnlyList<ClusterNode> members, HistoryRecorder history, CancellationToken cancel)
    {
        foreach (var node in members)
        {
            using var answer = await _http.PostAsync(new Uri(node.Url, "/cluster/audit?wait=60s"), null, cancel);
            var audits = await answer.Content.ReadFromJsonAsync<JsonElement>(cancel);
            var differences = audits.GetProperty("partitions").EnumerateArray().Sum(partition => partition.TryGetProperty("differences", out var value) ? value.GetInt32() : 0);
            history.Note(Mark.Audit, string.Create(CultureInfo.InvariantCulture, $"an audit from {node.Name} found {differences} differences"), differences);
        }
    }
}
