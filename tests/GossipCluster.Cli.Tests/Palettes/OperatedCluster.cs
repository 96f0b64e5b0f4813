using System.Text;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Palettes;

/// <summary>Three real nodes that the tests of this folder share. Each test leaves them as it found them.</summary>
[Slow]
public sealed class OperatedCluster : IAsyncLifetime
{
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(60) };

    public ProcessCluster Nodes { get; private set; } = null!;

    /// <summary>The first node as HOST:PORT.</summary>
    public string First => Nodes[0].Url.Authority;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Nodes = await ProcessCluster.StartSharedAsync(3, new ClusterPlan { Processes = ClusterPlan.EveryNode });
        await WaitWholeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        if (Nodes is not null) await Nodes.DisposeAsync();
    }

    /// <summary>Waits until every node reports that Akka.Cluster has all three nodes, up and reachable.</summary>
    public Task WaitWholeAsync() => Eventually.TrueAsync(
        async _ =>
        {
            foreach (var node in Nodes)
            {
                using var akka = JsonDocument.Parse(await _http.GetStringAsync(new Uri(node.Url, "/cluster/akka"), Cancel));
                var members = akka.RootElement.GetProperty("members").EnumerateArray().ToArray();
                if (members.Count(member => member.GetProperty("status").GetString() == "up" && member.GetProperty("reachable").GetBoolean()) != 3 || members.Length != 3) return $"{node.Name}: {akka.RootElement.GetRawText()}";
            }

            return null;
        },
        TimeSpan.FromMinutes(2),
        Cancel);

    /// <summary>Runs <c>gossip</c> until it ends.</summary>
    public async Task<string> RunAsync(int code, params string[] args)
    {
        using var gossip = new GossipProcess([First, .. args]);
        var ended = await gossip.EndAsync(Cancel);
        Assert.True(ended.Code == code, $"gossip {string.Join(' ', args)} ended with exit code {ended.Code}, not {code}: {ended.Output}{ended.Errors}");
        return ended.Output + ended.Errors;
    }

    /// <summary>Runs <c>gossip</c> and reads its JSON.</summary>
    public async Task<JsonElement> JsonAsync(params string[] args)
    {
        using var json = JsonDocument.Parse(await RunAsync(ExitCode.Done, [.. args, "--output", "json"]));
        return json.RootElement.Clone();
    }

    /// <summary>Runs a command on the first node over HTTP, as curl does.</summary>
    public async Task<(int Status, string Body)> PostAsync(string path, string json = "{}", string? accept = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(Nodes[0].Url, path)) { Content = new StringContent(json, Encoding.UTF8, "application/x-www-form-urlencoded") };
        if (accept is not null) request.Headers.Accept.ParseAdd(accept);
        using var answer = await _http.SendAsync(request, Cancel);
        return ((int)answer.StatusCode, await answer.Content.ReadAsStringAsync(Cancel));
    }

    public Task<string> GetAsync(string path) => _http.GetStringAsync(new Uri(Nodes[0].Url, path), Cancel);

    /// <summary>Opens a response that does not end by itself.</summary>
    public async Task<HttpResponseMessage> OpenAsync(string command)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(Nodes[0].Url, command));
        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancel);
    }
}

/// <summary>The collection of the tests that use the cluster.</summary>
[CollectionDefinition(Name)]
public sealed class OperatedClusterTests : ICollectionFixture<OperatedCluster>
{
    public const string Name = "operated cluster";
}
