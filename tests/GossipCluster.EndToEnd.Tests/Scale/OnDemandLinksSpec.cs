using System.Globalization;
using System.Text.Json;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Scale;

/// <summary>A small cluster that runs like a large one: links open on demand, and gossip finds failures.</summary>
public sealed class OnDemandLinksSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly HttpClient Http = new();

    [Theory]
    [InlineData("direct")]
    [InlineData("cooperative")]
    public async Task A_kill_a_pause_a_join_and_a_restart_lose_nothing(string route)
    {
        TakesLong(inEveryFifth: route == "cooperative");
        var plan = PlanWith(("GOSSIPCLUSTER__DISSEMINATION__ROUTE", route)) with { Processes = ["n4", "n5"] };
        var cluster = await StartCompleteAsync(5, plan);
        var writers = new SteadyWriters(cluster.Take(3), pause: TimeSpan.FromMilliseconds(100), Cancel);

        await cluster[3].KillAsync();
        await WaitUnreachableAsync(cluster.Where(node => node.IsRunning), "n4");
        await cluster[4].PauseAsync();
        await WaitUnreachableAsync(cluster.Take(3), "n4 n5");
        await cluster[4].ResumeAsync();
        await cluster.Add(seedsMax: 1).WaitReadyAsync(Patience, Cancel);
        await cluster[3].RestartAsync(otherPorts: true);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await writers.StopAsync();

        await Operator.WaitSettledAsync(cluster, 6, Patience, Cancel);
        Assert.True(writers.Acknowledged > 20, $"only {writers.Acknowledged} writes were acknowledged");
        Assert.Empty(await writers.FindLostAsync(cluster[5], Cancel));
    }

    [Fact]
    public async Task Idle_links_close_but_members_stay_reachable_and_report_their_load()
    {
        TakesLong(inEveryFifth: true);
        var cluster = await StartCompleteAsync(4, PlanWith() with { Processes = ["n1"] });

        await Eventually.EqualAsync(0, _ => OpenLinksAsync(cluster[0]), Patience, Cancel);

        await WaitUnreachableAsync(cluster, string.Empty);
        await Eventually.EqualAsync(4, _ => LoadReportsAsync(cluster[0]), Patience, Cancel);
    }

    private static ClusterPlan PlanWith(params (string Name, string Value)[] settings) => new()
    {
        Extra = ["--partitions", "16"],
        Environment = settings.Append((Name: "GOSSIPCLUSTER__LINKS__MESH_MEMBERS_MAX", Value: "0"))
            .ToDictionary(setting => setting.Name, setting => setting.Value, StringComparer.Ordinal),
    };

    private static async Task WaitUnreachableAsync(IEnumerable<ClusterNode> observers, string names)
    {
        foreach (var observer in observers) await Eventually.EqualAsync(names, _ => UnreachableAsync(observer), Patience, Cancel);
    }

    private static async Task<string> UnreachableAsync(ClusterNode observer)
    {
        var members = await observer.Client.MembersAsync(Cancel);
        return string.Join(' ', members.Where(member => !member.Reachable).Select(member => member.Name));
    }

    private static async Task<int> OpenLinksAsync(ClusterNode node)
    {
        var lines = (await Http.GetStringAsync(new Uri(node.Url, "metrics"), Cancel)).Split('\n');
        var line = lines.Single(one => one.StartsWith("gossipcluster_links_open", StringComparison.Ordinal));
        return int.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
    }

    private static async Task<int> LoadReportsAsync(ClusterNode node)
    {
        var members = (await Healing.GetAsync(node, "/cluster/members", Cancel)).GetProperty("members").EnumerateArray();
        return members.Count(member => member.TryGetProperty("load", out var load) && load.ValueKind == JsonValueKind.Object);
    }
}
