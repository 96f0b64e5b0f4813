using System.Globalization;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis;

/// <summary>
/// Sends each write up to five times, to random nodes and during faults. Checks that it takes effect once, and that expired keys do not come back.
/// </summary>
public sealed class RetryTests : ClusterTest
{
    private const int Nodes = 4;
    private const int Clients = 4;
    private const int BatchSize = 100;
    private const string Window = "10";
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(180);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);

    // One fault follows the other, so ids may never settle. A counter keeps only 250,000 (docs/reference/caps.md#idempotency-keys).
    private static readonly int CounterCount = Math.Max(16, (Setting("GOSSIPCLUSTER_RETRIES") ?? 0) / 5000);

    // A client that waited for the same hanging node three times would miss the window for retries.
    private const int AvoidedMilliseconds = 10_000;

    private readonly long[] _avoidedUntil = new long[Nodes];
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(3) };

    /// <summary>GOSSIPCLUSTER_RETRIES sets the number of increments, and GOSSIPCLUSTER_RETRIES_CUT the length of the faults in seconds.</summary>
    [Fact(DisableParallelization = true)]
    public async Task Writes_take_effect_once_however_often_they_are_sent()
    {
        var count = Setting("GOSSIPCLUSTER_RETRIES");
        TakesLong();
        var cluster = Start(Nodes, new ClusterPlan { Processes = ClusterPlan.EveryNode, LinkFaults = true });
        await cluster.WaitRingCompleteAsync(StartPatience, Cancel);
        await CreateTypeAsync(cluster[0], "once", "counter", timeToLive: 100_000);
        await CreateTypeAsync(cluster[0], "brief", "counter", timeToLive: 1);
        await CreateTypeAsync(cluster[0], "removed", "set");

        using var gate = new LoadGate(Clients);
        using var faults = new FaultRunner(cluster, new HistoryRecorder(), gate);
        var load = Task.WhenAll(Enumerable.Range(0, Clients).Select(client => LoadAsync(cluster, client, (count ?? 20_000) / Clients)));
        for (var seed = 1; !load.IsCompleted; seed++) await faults.RunAsync(PlanOf(seed, TimeSpan.FromSeconds(Setting("GOSSIPCLUSTER_RETRIES_CUT") ?? 12)), Cancel);
        var sent = await load;
        Assert.Null(await Settling.ComplaintWithinAsync([.. cluster], [], Patience, Cancel));

        var (done, unsure) = (sent.Sum(client => client.Done), sent.Sum(client => client.Unsure));
        var text = string.Create(CultureInfo.InvariantCulture, $"{done} increments that were sent {sent.Sum(client => client.Sent)} times, and {unsure} without an answer in time");
        TestContext.Current.TestOutputHelper?.WriteLine(text);
        foreach (var node in cluster)
        {
            long sum = 0;
            for (var i = 0; i < CounterCount; i++) sum += (await node.Client.ReadJsonAsync(new Client.DataKey("once", "b", $"c{i}"), cancel: Cancel)).Value.GetInt64();
            Assert.True(done <= sum && sum <= done + unsure, $"{node.Name} has {sum} after {text}");
            for (var client = 0; client < Clients; client++)
            {
                var set = await node.Client.ReadJsonAsync(new Client.DataKey("removed", "b", $"s{client}"), cancel: Cancel);
                Assert.True(!set.Exists || set.Value.GetArrayLength() == 0, $"{node.Name} has removed elements: {set.Value}");
                Assert.False((await node.Client.ReadJsonAsync(new Client.DataKey("brief", "b", $"b{client}"), cancel: Cancel)).Exists, $"{node.Name} has a key that has expired");
            }
        }
    }

    /// <inheritdoc/>
    protected override ValueTask CleanUpAsync()
    {
        _http.Dispose();
        return base.CleanUpAsync();
    }

    private static int? Setting(string name) => int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var value) ? value : null;

    /// <summary>No disk is lost and the ring does not change: neither would say anything about retries.</summary>
    private static NemesisPlan PlanOf(int seed, TimeSpan length)
    {
        var random = new Random(seed);
        int[] nodes = [.. Enumerable.Range(1, Nodes)];
        random.Shuffle(nodes);
        Fault fault = random.Next(4) switch
        {
            0 => new Fault.Kill(TimeSpan.Zero, length / 4, nodes[0], OtherPorts: false),
            1 => new Fault.Pause(TimeSpan.Zero, length, nodes[0]),
            2 => new Fault.Cut(TimeSpan.Zero, length, nodes[0], nodes[1]),
            _ => new Fault.Partition(TimeSpan.Zero, length, nodes[..2], nodes[2..]),
        };
        return new NemesisPlan(seed, length, Nodes, [fault]);
    }

    private async Task CreateTypeAsync(ClusterNode node, string name, string dataType, int? timeToLive = null)
    {
        var expiry = timeToLive is null ? string.Empty : $",\"ttl\":{timeToLive}";
        using var body = new StringContent($$$"""{"props":{"datatype":"{{{dataType}}}","retry_window":{{{Window}}}{{{expiry}}}}}""", Encoding.UTF8, "application/json");
        using var answer = await _http.PutAsync(new Uri(node.Url, $"/types/{name}"), body, Cancel);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Cancel));
    }

    /// <summary>Sends increments and adds in batches. Removes each element when it was added, and then sends the batch again.</summary>
    private async Task<(long Done, long Unsure, long Sent)> LoadAsync(ProcessCluster cluster, int client, int count)
    {
        var random = new Random(client);
        long sure = 0, unsure = 0, sent = 0;
        for (var done = 0; done < count; done += BatchSize)
        {
            var batch = new JsonArray([.. Enumerable.Range(0, BatchSize).Select(_ => Entry("once", $"c{random.Next(CounterCount)}", 1)), Entry("brief", $"b{client}", 1), Entry("removed", $"s{client}", new JsonObject { ["add"] = $"e{done}" })]);
            var more = random.Next(4);
            var contexts = await SendAsync(cluster, random, batch, repeats: more / 2);
            var answered = contexts.Take(BatchSize).Count(context => context is not null);
            (sure, unsure) = (sure + answered, unsure + BatchSize - answered);
            var remove = Entry("removed", $"s{client}", new JsonObject { ["remove"] = $"e{done}", ["context"] = contexts[^1] });
            if (contexts[^1] is not null) Assert.NotNull((await SendAsync(cluster, random, new JsonArray(remove), repeats: 0))[0]);
            await SendAsync(cluster, random, batch, repeats: more - (more / 2), mustSucceed: false);
            sent += BatchSize * (1 + more);
        }

        return (sure, unsure, sent);
    }

    private static JsonObject Entry(string type, string key, JsonNode operation) => new()
    {
        ["type"] = type,
        ["bucket"] = "b",
        ["key"] = key,
        ["op"] = operation,
        ["idempotency_key"] = Guid.CreateVersion7().ToString(),
    };

    /// <summary>Sends a batch until each operation has succeeded once or is too old, and then as often as asked. Returns the contexts of the answers; null for operations that are too old.</summary>
    private async Task<string?[]> SendAsync(ProcessCluster cluster, Random random, JsonArray batch, int repeats, bool mustSucceed = true)
    {
        var body = new JsonObject { ["operations"] = batch.DeepClone() }.ToJsonString();
        var contexts = new string?[batch.Count];
        var isOpen = mustSucceed;
        var node = random.Next(Nodes);
        while (repeats >= 0 || isOpen)
        {
            repeats--;
            node = (node + random.Next(1, Nodes)) % Nodes;
            if (Environment.TickCount64 < _avoidedUntil[node]) node = (node + 1) % Nodes;
            try
            {
                using var content = new StringContent(body, Encoding.UTF8, "application/json");
                using var answer = await _http.PostAsync(new Uri(cluster[node].Url, "/batch"), content, Cancel);
                if (!answer.IsSuccessStatusCode) continue;
                var results = (await answer.Content.ReadFromJsonAsync<JsonElement>(Cancel)).GetProperty("results").EnumerateArray().ToArray();
                isOpen = false;
                for (var i = 0; i < results.Length; i++)
                {
                    var status = results[i].GetProperty("status").GetInt32();
                    if (status == 204) contexts[i] = results[i].GetProperty("context").GetString();
                    isOpen |= mustSucceed && status == 503 && contexts[i] is null;
                    Assert.True(status is 204 or 503 || results[i].GetProperty("error").GetString()!.Contains("older than", StringComparison.Ordinal), $"{batch[i]}: {results[i]}");
                }
            }
            catch (Exception failed) when (failed is HttpRequestException or TaskCanceledException && !Cancel.IsCancellationRequested)
            {
                // The node is down or hangs. The next one gets the same batch.
                _avoidedUntil[node] = Environment.TickCount64 + AvoidedMilliseconds;
            }
        }

        return contexts;
    }
}
