using System.Text.Json;
using GossipCluster.Commands.Doctor;
using GossipCluster.Commands.Security;
using GossipCluster.Commands.Top;
using GossipCluster.Core.Shards.Profiling;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Http.Overview;

public sealed class GrowthSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public void The_doctor_has_a_cure_for_each_capacity() => Assert.All(Enum.GetNames<Capacity>(), name =>
    {
        var near = new NearLimit(JsonNamingPolicy.KebabCaseLower.ConvertName(name), 9, 10, ["n1"]);

        Assert.NotEqual(LimitText.UnknownCure, LimitText.Of(near).Cure);
    });

    [Fact]
    public async Task The_doctor_names_what_is_near_a_limit_and_an_observer_gets_no_names()
    {
        TakesLong();
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER__CLUSTER_SECRET"] = ClusterSecret.Create(),
            ["GOSSIPCLUSTER__WATCH__WATCHERS_MAX"] = "10",
        };
        var plan = new ClusterPlan { Environment = environment, Extra = ["--partitions", "4"] };
        var node = (await StartCompleteAsync(2, plan))[0];
        await node.Client.CreateAtomicTypeAsync("shops", "document", Cancel);
        using var reader = await ClientOfAsync(node, "read");
        using var observer = await ClientOfAsync(node, "observe");

        List<Stream> feeds = [];
        for (var i = 0; i < 9; i++)
        {
            await RegisterAsync(node, $"till{i}");
            feeds.Add(await reader.GetStreamAsync(new Uri(node.Url, "/types/sets/buckets/b/watch"), Cancel));
        }

        await SaysAsync(node, "The user ann of shops/north has 9 devices, 90 % of the limit of 10.");
        await SaysAsync(node, "n1 has 9 watchers, 90 % of the limit of 10.");
        await SaysAsync(node, "Set seeds-to-form to 2 on n1.");
        var observed = await observer.GetStringAsync(new Uri(node.Url, "/cluster/top"), Cancel);
        Assert.Contains("user-devices", observed, StringComparison.Ordinal);
        Assert.DoesNotMatch("north|\"ann\"", observed);
        foreach (var feed in feeds) await feed.DisposeAsync();
    }

    private static async Task<HttpClient> ClientOfAsync(ClusterNode node, string permission)
    {
        var body = $$"""{"name":"{{permission}}","permissions":["{{permission}}"]}""";
        var created = await node.Client.JsonAsync(HttpMethod.Post, "/cluster/tokens", body, Cancel);
        return new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", created.GetProperty("token").GetString()) } };
    }

    private static Task RegisterAsync(ClusterNode node, string device)
    {
        const string Path = "/types/shops/buckets/north/sync?user=ann&devices_max=10";
        var body = $$"""{"version":1,"device":"{{device}}"}""";
        return Eventually.TrueAsync(
            cancel => Probe.RefusalOfAsync(() => node.Client.JsonAsync(HttpMethod.Post, Path, body, cancel)), Patience, Cancel);
    }

    private static Task SaysAsync(ClusterNode node, string sentence) => Eventually.TrueAsync(
        async cancel =>
        {
            var doctor = await GossipCli.RunAsync(node, ["doctor"], cancel);
            return doctor.Output.Contains(sentence, StringComparison.Ordinal) ? null : doctor.Output + doctor.Error;
        },
        Patience,
        Cancel);
}
