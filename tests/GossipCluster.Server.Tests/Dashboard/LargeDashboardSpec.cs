using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Overview;
using GossipCluster.Node.Tests.Http;
using GossipCluster.Node.Tests.Http.Cluster;

namespace GossipCluster.Node.Tests.Dashboard;

/// <summary>The dashboard of a hundred nodes in four zones. A node computes the ring and the verdict; the reports are made up.</summary>
public sealed class LargeDashboardSpec
{
    private static readonly string[] Names = ["a", .. Enumerable.Range(1, 99).Select(number => $"gossip-{number}")];

    [Theory]
    [InlineData(0, @"rack-3\s+All up\s+25\s+25,000\s*$", "No node has a problem")]
    [InlineData(2, @"rack-2\s+No answer: 1\s+25\s+24,000\s+rack-3\s+No answer: 1", @"gossip-98[^g]+gossip-99[^g]+$")]
    public async Task It_sums_up_the_zones_and_lists_only_nodes_with_problems(int down, string zones, string listed)
    {
        LongTests.Require();
        await using var page = await DashboardPage.StartAsync();
        await using var node = new MemoryNode { Cluster = new MemoryCluster(1024, Names[1..]) };
        await node.InitializeAsync();
        var nodes = NodeOverview.Compare([.. Names.Select((name, index) => OverviewOf(name, index, running: Names[..^down]))], [], default);
        var verdict = Verdict.Of(nodes, node.Cluster.State.Ring, [new("sets")]);
        var overview = Answer.Serialize(new { verdict.State, verdict.Statements, Node = "a", RingVersion = "1", Nodes = nodes });
        await page.Page.RouteAsync("**/cluster/overview*", route => route.FulfillAsync(new() { BodyBytes = overview }));
        await page.Page.RouteAsync("**/doctor", route => route.FulfillAsync(new() { Body = """{"findings":[]}""" }));

        await page.OpenAsync(node.Address, "/dashboard");

        await page.ShowsAsync("#zones", zones);
        await page.ShowsAsync(down == 0 ? "#nodes" : "#node-table", listed);
        await page.ShowsAsync("#matrix", "^No node is known to lack changes");
        await page.InspectAsync($"hundred-{down}");
        await page.FollowAsync("Ring");
        await page.ShowsAsync("#shares", down == 0 ? "^a " : "^gossip-98 ");
    }

    private static NodeOverview OverviewOf(string name, int index, string[] running)
    {
        var report = running.Contains(name) ? new NodeReport(name) { Reaches = running, Keys = 1_000 } : null;
        return new NodeOverview(name, report) { Zone = $"rack-{index % 4}" };
    }
}
