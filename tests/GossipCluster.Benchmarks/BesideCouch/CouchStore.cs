using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.BesideCouch;

/// <summary>A cluster of CouchDB on loopback. Each collection is a database, and its indexes are Mango's.</summary>
/// <param name="home">The folder of CouchDB that has <c>bin/couchdb</c> and <c>etc/default.ini</c>.</param>
internal sealed class CouchStore(string home) : DocumentStore
{
    private readonly PortRange _ports = PortRange.Take();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gossip-couchdb-");
    private readonly Dictionary<int, Process> _nodes = [];
    private readonly string _cookie = Guid.NewGuid().ToString("N");

    // Erlang's name server. A node would otherwise start one that outlives the benchmark.
    private Process? _names;

    protected override IEnumerable<int> ProcessIds => _nodes.Values.Select(node => node.Id);

    private string NamesPort => Invariant($"{_ports.First + NodeCount}");

    public async Task FormAsync()
    {
        Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String("bench:bench"u8));
        var erlang = Directory.GetDirectories(home, "erts-*").Single();
        _names = Platform.Start(Path.Combine(erlang, "bin", "epmd"), "-address", "127.0.0.1", "-port", NamesPort);
        await RunOnlyAsync(0);
        foreach (var node in (int[])[1, 2])
        {
            _nodes[node] = Start(node);
            await WaitUntilConnectedAsync(node, nodeCount: 1);
            await SendAsync(0, HttpMethod.Put, $"/_node/_local/_nodes/{NameOf(node)}", "{}");
        }

        await RunOnlyAsync(0, 1, 2);
        await SendAsync(0, HttpMethod.Put, "/_users");
    }

    public override async Task EditAsync(int node, string collection, int order, string member, string text, int copies = 2)
    {
        var path = $"/{collection}/{Orders.KeyOf(order)}";
        var json = JsonObject.Create(await SendAsync(node, HttpMethod.Get, Invariant($"{path}?r={copies}")))!;
        json[member] = text;
        await SendAsync(node, HttpMethod.Put, Invariant($"{path}?w={copies}"), json.ToJsonString());
    }

    public override Task<JsonElement> ReadAsync(string collection, int order) =>
        SendAsync(0, HttpMethod.Get, $"/{collection}/{Orders.KeyOf(order)}?r=3&conflicts=true");

    public override async Task<int> QueryAsync(int node, string collection, string customer)
    {
        var page = await SendAsync(node, HttpMethod.Post, $"/{collection}/_find", $$$"""{"selector":{"customer":"{{{customer}}}"}}""");
        if (page.TryGetProperty("warning", out var withoutIndex)) throw new HttpRequestException(withoutIndex.GetString());
        return page.GetProperty("docs").GetArrayLength();
    }

    /// <summary>CouchDB builds indexes and compacts files after the writes have been answered.</summary>
    public Task WaitUntilIdleAsync() => Eventually.EqualAsync(
        0, async _ => (await SendAsync(0, HttpMethod.Get, "/_active_tasks")).GetArrayLength(), Patience);

    public override async Task RunOnlyAsync(params int[] nodes)
    {
        foreach (var node in _nodes.Keys.Except(nodes).ToList())
        {
            End(_nodes[node]);
            _nodes.Remove(node);
        }

        foreach (var node in nodes.Where(node => !_nodes.ContainsKey(node))) _nodes[node] = Start(node);
        foreach (var node in nodes) await WaitUntilConnectedAsync(node, nodes.Length);
    }

    public override async ValueTask DisposeAsync()
    {
        await RunOnlyAsync();
        if (_names is not null) End(_names);
        _folder.Delete(recursive: true);
        _ports.Dispose();
        await base.DisposeAsync();
    }

    public override Uri UrlOf(int node) => new(Invariant($"http://127.0.0.1:{_ports.First + node}"));

    protected override async Task CreateAsync(string collection, string[] indexed)
    {
        await SendAsync(0, HttpMethod.Put, $"/{collection}?n=3");
        foreach (var member in indexed)
            await SendAsync(0, HttpMethod.Post, $"/{collection}/_index", $$$"""{"index":{"fields":["{{{member}}}"]}}""");
    }

    protected override Task AddAsync(string collection, int[] orders)
    {
        var docs = Array.ConvertAll(orders, Orders.Create);
        foreach (var (json, order) in docs.Zip(orders)) json["_id"] = Orders.KeyOf(order);
        return SendAsync(0, HttpMethod.Post, $"/{collection}/_bulk_docs?w=3", JsonSerializer.Serialize(new { docs }));
    }

    private static string NameOf(int node) => Invariant($"couch{node}@127.0.0.1");

    private static void End(Process process)
    {
        process.Kill(entireProcessTree: true);
        process.WaitForExit();
        process.Dispose();
    }

    /// <summary>Idle schedulers do not spin, because the nodes share the cores. Requests are not logged.</summary>
    private Process Start(int node)
    {
        var data = _folder.CreateSubdirectory(Invariant($"{node}")).FullName;
        var arguments = Path.Combine(data, "vm.args");
        File.WriteAllText(arguments, $$"""
            -name {{NameOf(node)}} -setcookie {{_cookie}} -start_epmd false
            -kernel inet_dist_use_interface {127,0,0,1} -kernel prevent_overlapping_partitions false -kernel error_logger silent
            -sasl sasl_error_logger false +SDio 16 +Bd -noinput +sbwt none +sbwtdcpu none +sbwtdio none
            """);
        var settings = Path.Combine(data, "local.ini");
        File.WriteAllText(settings, Invariant($"""
            [couchdb]
            database_dir = {data}
            view_index_dir = {data}
            [smoosh]
            state_dir = {data}
            [chttpd]
            bind_address = 127.0.0.1
            port = {_ports.First + node}
            [chttpd_auth]
            iterations = 1
            [admins]
            bench = bench
            [log]
            level = critical

            """));

        var start = new ProcessStartInfo(Path.Combine(home, "bin", "couchdb"));
        start.Environment["ERL_EPMD_PORT"] = NamesPort;
        start.Environment["COUCHDB_ARGS_FILE"] = arguments;
        start.Environment["COUCHDB_INI_FILES"] = $"{Path.Combine(home, "etc", "default.ini")} {settings}";
        return Platform.Start(start);
    }

    private Task WaitUntilConnectedAsync(int node, int nodeCount) => Eventually.EqualAsync(nodeCount, async _ =>
    {
        try
        {
            return (await SendAsync(node, HttpMethod.Get, "/_membership")).GetProperty("all_nodes").GetArrayLength();
        }
        catch (HttpRequestException)
        {
            return 0;
        }
    }, TimeSpan.FromMinutes(2));
}
