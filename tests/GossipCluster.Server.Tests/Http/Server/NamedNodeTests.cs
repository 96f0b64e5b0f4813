using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using GossipCluster.Actors.Membership;
using GossipCluster.Commands.Security;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Tests.Http.Cluster;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Node.Tests.Http.Server;

/// <summary>The node a gets the requests. All other names have the address of the node b.</summary>
public sealed class NamedNodeTests : IAsyncDisposable
{
    private const string Key = "/types/counters/buckets/b/datatypes/k";

    private static readonly ClusterSecret Secret = ClusterSecret.TryParse(ClusterSecret.Create())!;
    private static readonly (string, string) Admin = ("Authorization", $"Bearer {AdminToken.Of(Secret)[0]}");

    private readonly MemoryCluster _cluster = new(16, "b", "c", "d");
    private readonly List<MemoryNode> _nodes = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) await node.DisposeAsync();
    }

    [Fact]
    public async Task The_named_node_answers_and_gets_the_names_unchanged()
    {
        var (a, b) = await StartAsync(null, null);

        foreach (var key in (string[])["plain", "a%2Fb%20%C3%BC", "..", "%252e"])
        {
            var path = a.PathOf("counters", key);
            Assert.Equal(200, (await a.TargetAsync("POST", $"/cluster/nodes/b{path}?returnbody=true", "1")).Status);
            Assert.Equal(200, (await b.TargetAsync("GET", path)).Status);
            Assert.Equal(200, (await b.TargetAsync("GET", $"/cluster/nodes/b{path}")).Status);
            Assert.Equal(404, (await a.TargetAsync("GET", $"/cluster/nodes/a{path}")).Status);
        }

        var tags = JsonOf(await a.GetAsync("/cluster/members")).GetProperty("members").EnumerateArray().Select(TagOf).ToList();
        Assert.Distinct(tags);
        Assert.Equal(tags[1], (await b.GetAsync("/health/live")).Header("GossipCluster-Tag"));

        static string? TagOf(JsonElement node) => node.GetProperty("tag").GetString();
    }

    [Theory]
    [InlineData(true, 200)]
    [InlineData(false, 403)]
    public async Task A_token_allows_no_more_than_without_forwarding(bool receiverChecksTokens, int readStatus)
    {
        var (a, _) = await StartAsync(Secret, receiverChecksTokens ? Secret : null);
        var created = await a.PostAsync("/cluster/tokens", """{"name":"reader","permissions":["read"]}""", Admin);
        var reader = ("Authorization", $"Bearer {JsonOf(created).GetProperty("token")}");

        Assert.Equal(204, (await a.PostAsync($"/cluster/nodes/b{Key}", "1", Admin)).Status);
        Assert.Equal(readStatus, (await a.GetAsync($"/cluster/nodes/b{Key}", reader)).Status);
        Assert.Equal(401, (await a.GetAsync("/cluster/nodes/b/ping")).Status);
        foreach (var node in (string[])["/cluster/nodes/a", "/cluster/nodes/b"])
        {
            Assert.Equal(401, (await a.GetAsync(node + Key)).Status);
            Assert.Equal(403, (await a.PostAsync(node + Key, "1", reader)).Status);
            Assert.Equal(403, (await a.GetAsync($"{node}/cluster/tokens", reader)).Status);
            Assert.Equal(403, (await a.PostAsync(node + Key, "1", Admin, ("Sec-Fetch-Site", "cross-site"))).Status);
        }
    }

    [Fact]
    public async Task A_request_goes_only_to_the_node_of_its_name_and_only_once()
    {
        var (a, b) = await StartAsync(null, null);
        using var notListening = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        notListening.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await a.PostAsync("/cluster/members/d/leave", string.Empty);
        _cluster.Away.Add("d");

        await AssertRefusedAsync("127.0.0.1", 404, "No node with this name");
        await AssertRefusedAsync(b.Address.Authority, 404, "does not exist");
        await AssertRefusedAsync("b/cluster/nodes/a", 404, "does not exist");
        await AssertRefusedAsync("c", 503, $"The node that answers at {b.Address.Authority}");
        await AssertRefusedAsync("d", 503, "d has left the ring");
        _cluster.Facts = facts => At(facts, new Uri($"http://{notListening.LocalEndPoint}"));
        await AssertRefusedAsync("b", 503, "accepts no connection from a");

        async Task AssertRefusedAsync(string name, int status, string reason)
        {
            var reply = await a.GetAsync($"/cluster/nodes/{name}/ping");
            Assert.Contains(reason, reply.Body, StringComparison.Ordinal);
            Assert.Equal(status, reply.Status);
        }
    }

    private static JsonElement JsonOf(Reply reply) => JsonElement.Parse(reply.Body);

    private static PeerFacts At(PeerFacts facts, Uri address) =>
        facts with { Http = address.AbsoluteUri, Remote = facts.Remote.WithHost(address.Host) };

    private async Task<(MemoryNode A, MemoryNode B)> StartAsync(ClusterSecret? ofA, ClusterSecret? ofB)
    {
        var a = await StartOneAsync("a", ofA);
        var b = await StartOneAsync("b", ofB);
        _cluster.Facts = facts => At(facts, b.Address);
        return (a, b);
    }

    private async Task<MemoryNode> StartOneAsync(string name, ClusterSecret? secret)
    {
        var patience = TimeSpan.FromMinutes(1);
        var node = new MemoryNode(MemoryNode.Options with { TimeoutDefault = patience })
        {
            Cluster = _cluster,
            Secret = secret,
            Replace = services => services.AddSingleton(_ => new RelayClient(connectTimeout: patience)),
        };
        _nodes.Add(node);
        node.Store.Status = node.Store.Status with { Name = name };
        await node.InitializeAsync();
        return node;
    }
}
