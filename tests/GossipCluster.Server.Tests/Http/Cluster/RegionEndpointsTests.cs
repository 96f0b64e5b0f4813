using System.Text;
using System.Text.Json;

namespace GossipCluster.Node.Tests.Http.Cluster;

/// <summary>Each test has its own ring in memory: a and b in eu, c and d in us.</summary>
public sealed class RegionEndpointsTests : IAsyncLifetime
{
    private readonly MemoryNode _node = new() { Cluster = new MemoryCluster(16, "b").WithSecondRegion("c", "d") };

    public ValueTask InitializeAsync() => _node.InitializeAsync();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData("leave_region=us", 2 * 16, 0)]
    [InlineData("join=e,f:200,g:100:rack&region=asia", 7 * 16, 3 * 16)]
    public async Task A_plan_adds_or_removes_a_whole_region(string query, int places, int moved)
    {
        var plan = JsonElement.Parse((await _node.GetAsync($"/cluster/ring/plan?{query}")).Body);

        Assert.Equal((places, moved), (plan.GetProperty("places").GetInt32(), plan.GetProperty("moved").GetInt32()));
        Assert.Equal(["eu", "us"], _node.Cluster.State.Ring.Regions);
    }

    [Fact]
    public async Task A_region_leaves_unless_it_is_the_last_and_the_request_can_be_repeated()
    {
        Assert.Equal(202, (await SendAsync("POST", "regions/us/leave")).Status);
        Assert.Contains("""["c","d"]""", (await SendAsync("POST", "regions/us/leave")).Body, StringComparison.Ordinal);

        Assert.Equal(409, (await SendAsync("POST", "regions/eu/leave")).Status);
        Assert.Equal(409, (await SendAsync("GET", "ring/plan?leave_region=eu")).Status);
        Assert.Equal(["a", "b"], _node.Cluster.State.Ring.Members.Select(member => member.Name.Text));
    }

    [Fact]
    public async Task A_home_moves_with_a_new_version_of_the_ring_and_only_if_each_region_has_a_majority()
    {
        var before = _node.Cluster.State.Ring;

        Assert.Equal(202, (await SendAsync("PUT", "homes/sets", """{"region":"us"}""")).Status);
        _node.Cluster.Away.Add("d");
        var refused = await SendAsync("PUT", "homes/maps", """{"region":"us"}""");

        Assert.Equal(409, refused.Status);
        Assert.StartsWith("A home cannot move while members are unreachable: d.", refused.Body, StringComparison.Ordinal);
        var homes = (await SendAsync("GET", "homes")).Body;
        Assert.Contains("""{"type":"sets","region":"us"}""", homes, StringComparison.Ordinal);
        Assert.Contains("""{"type":"maps","region":"eu"}""", homes, StringComparison.Ordinal);
        Assert.NotEqual(before.Version, _node.Cluster.State.Ring.Version);
    }

    [Theory]
    [InlineData("POST", "regions/asia/leave", null, 404)]
    [InlineData("GET", "ring/plan?leave_region=asia", null, 404)]
    [InlineData("GET", "ring/plan?leave_region=us&leave=a", null, 400)]
    [InlineData("GET", "ring/plan?join=e,&region=asia", null, 400)]
    [InlineData("GET", "ring/plan?join=e&region=aws/us", null, 409)]
    [InlineData("PUT", "homes/sets", """{"region":"asia"}""", 404)]
    [InlineData("PUT", "homes/unknown", """{"region":"us"}""", 404)]
    [InlineData("PUT", "homes/sets", "{}", 400)]
    [InlineData("PUT", "homes/sets", """{"region":1}""", 400)]
    public async Task Bad_requests_change_nothing(string method, string path, string? json, int status)
    {
        var before = _node.Cluster.Table;

        Assert.Equal(status, (await SendAsync(method, path, json)).Status);
        Assert.Same(before, _node.Cluster.Table);
    }

    private Task<Reply> SendAsync(string method, string path, string? json = null) => json is null
        ? _node.SendAsync(method, $"/cluster/{path}", null, null)
        : _node.SendAsync(method, $"/cluster/{path}", Encoding.UTF8.GetBytes(json), "application/json");
}
