using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideCouch;

/// <summary>A cluster of GossipCluster. Each collection is a bucket type.</summary>
internal sealed class GossipStore(string programs) : DocumentStore
{
    private readonly ProcessCluster _cluster =
        ProcessCluster.Start(NodeCount, new ClusterPlan { IsPatient = true }, Path.Combine(programs, "GossipCluster.Node.dll"));

    protected override IEnumerable<int> ProcessIds => _cluster.Select(node => node.ProcessId);

    public Task FormAsync() => _cluster.WaitRingCompleteAsync(Patience);

    /// <summary>Stores each order as a map of registers.</summary>
    public Task LoadMapsAsync(int orders) => Parallel.ForAsync(0, orders, async (order, _) =>
    {
        var fields = Orders.Create(order).ToDictionary(one => $"{one.Key}_register", one => $"{one.Value}", StringComparer.Ordinal);
        await SendAsync(order, HttpMethod.Post, PathOf("maps", "datatypes", order), JsonSerializer.Serialize(new { update = fields }));
    });

    public Task UpdateMapAsync(int node, int order, string member, string text) =>
        SendAsync(node, HttpMethod.Post, PathOf("maps", "datatypes", order), $$$"""{"update":{"{{{member}}}_register":"{{{text}}}"}}""");

    public Task PutAsync(int node, string collection, int order, JsonObject json) =>
        SendAsync(node, HttpMethod.Put, PathOf(collection, "documents", order), json.ToJsonString());

    public override Task EditAsync(int node, string collection, int order, string member, string text, int copies = 2)
    {
        // Two copies are the default, which the update of a map uses too.
        var path = PathOf(collection, "datatypes", order);
        if (copies != 2) path += Invariant($"?w={copies}&dw={copies}");
        return SendAsync(node, HttpMethod.Post, path, $$$"""{"set":{"/{{{member}}}":"{{{text}}}"}}""");
    }

    public override Task<JsonElement> ReadAsync(string collection, int order) =>
        SendAsync(0, HttpMethod.Get, $"{PathOf(collection, "documents", order)}?r=all");

    public override async Task<int> QueryAsync(int node, string collection, string customer)
    {
        var page = await SendAsync(node, HttpMethod.Get, $"/types/{collection}/buckets/orders/query?index=/customer&eq={customer}");
        return page.GetProperty("results").GetArrayLength();
    }

    public override async Task RunOnlyAsync(params int[] nodes)
    {
        var wanted = Array.ConvertAll(nodes, node => _cluster[node]);
        foreach (var node in _cluster.Except(wanted).Where(node => node.IsRunning)) await node.KillAsync();
        foreach (var node in wanted.Where(node => !node.IsRunning)) await node.RestartAsync();
        foreach (var node in wanted) await node.WaitReadyAsync(Patience);
    }

    public override async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await base.DisposeAsync();
    }

    public override Uri UrlOf(int node) => _cluster[node].Url;

    protected override Task CreateAsync(string collection, string[] indexed)
    {
        var props = new { datatype = "document", indexes = indexed.Select(member => $"/{member}") };
        return SendAsync(0, HttpMethod.Put, $"/types/{collection}", JsonSerializer.Serialize(new { props }));
    }

    protected override async Task AddAsync(string collection, int[] orders)
    {
        var operations = orders.Select(order =>
            new { type = collection, bucket = "orders", key = Orders.KeyOf(order), op = new { put = Orders.Create(order) } });
        var answer = await SendAsync(0, HttpMethod.Post, "/batch?w=all&timeout=25000", JsonSerializer.Serialize(new { operations }));
        foreach (var result in answer.GetProperty("results").EnumerateArray())
        {
            if (result.GetProperty("status").GetInt32() >= 400) throw new HttpRequestException(result.GetRawText());
        }
    }

    private static string PathOf(string type, string route, int order) => $"/types/{type}/buckets/orders/{route}/{Orders.KeyOf(order)}";
}
