using System.Net.Http.Json;
using System.Text.Json;
using GossipCluster.Benchmarks.BesideCouch;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesidePostgres;

/// <summary>Three nodes with default quorums. The requests come from wrk.</summary>
internal sealed class GossipNodes(string programs) : IContender, IAsyncDisposable
{
    private const int NodeCount = 3;
    private const int OrdersInBatch = 100;

    private readonly ProcessCluster _cluster =
        ProcessCluster.Start(NodeCount, new ClusterPlan { IsPatient = true }, Path.Combine(programs, "GossipCluster.Node.dll"));

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly HashSet<OrderSet> _loaded = [];

    public IEnumerable<int> ProcessIds => _cluster.Select(node => node.ProcessId);

    public TimeSpan Cpu => TimeSpan.FromTicks(ProcessIds.Sum(id => Platform.CpuTimeWithChildren(id).Ticks));

    private Uri Url => _cluster[0].Url;

    public Task FormAsync() => _cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(5));

    public async Task LoadAsync(OrderSet set)
    {
        if (!_loaded.Add(set)) return;

        var props = new { datatype = "document", atomic = set.IsAtomic, indexes = new[] { $"/{set.Indexed}" } };
        await SendAsync(HttpMethod.Put, $"/types/{set.Name}", new { props });

        var batches = Enumerable.Range(0, set.Count).Chunk(OrdersInBatch);
        var options = new ParallelOptions { MaxDegreeOfParallelism = NodeCount };
        await Parallel.ForEachAsync(batches, options, async (batch, _) => await AddAsync(set, batch));
    }

    public async Task<(double Count, double PerSecond)> RunAsync(Row row, int connections, int seconds)
    {
        var output = await Tool.RunAsync(CommandOf(row, connections, seconds));
        return (Tool.NumberAfter("Requests:", output), Tool.NumberAfter("Requests/sec:", output));
    }

    public string[] CommandOf(Row row, int connections, int seconds) =>
    [
        "wrk", "-t1", Invariant($"-c{connections}"), Invariant($"-d{seconds}"), "--timeout=60",
        "-s", Path.Combine(AppContext.BaseDirectory, "BesidePostgres", "requests.lua"), Url.AbsoluteUri, "--",
        row.Method, $"{BucketOf(row.Set)}/{row.Path}", row.Body, Invariant($"{row.Choices}"),
        row.Expected.Text, Invariant($"{row.Expected.Times}"),
    ];

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _cluster.DisposeAsync();
    }

    private static string BucketOf(OrderSet set) => $"/types/{set.Name}/buckets/orders";

    private async Task AddAsync(OrderSet set, int[] orders)
    {
        var puts = orders.Select(order => new { key = Orders.KeyOf(order), op = new { put = OrderSet.Create(order) } });
        if (set.IsAtomic)
        {
            await SendAsync(HttpMethod.Post, $"{BucketOf(set)}/batch", new { operations = puts });
            return;
        }

        var operations = puts.Select(put => new { type = set.Name, bucket = "orders", put.key, put.op });
        var answer = JsonElement.Parse(await SendAsync(HttpMethod.Post, "/batch?w=all", new { operations }));
        foreach (var result in answer.GetProperty("results").EnumerateArray())
        {
            if (result.GetProperty("status").GetInt32() >= 300) throw new HttpRequestException(result.GetRawText());
        }
    }

    private async Task<string> SendAsync(HttpMethod method, string path, object body)
    {
        using var request = new HttpRequestMessage(method, new Uri(Url, path)) { Content = JsonContent.Create(body) };
        using var response = await _http.SendAsync(request);
        var answer = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? answer : throw new HttpRequestException($"{method} {path}: {answer}");
    }
}
