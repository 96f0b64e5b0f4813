using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Http.Overview;

/// <summary>Each sentence in which the doctor or the dashboard says what clients can do, beside what a node then does.</summary>
public sealed class PromiseSpec : ClusterTest
{
    private const string Decisions =
        "Locks, leases, conditional writes, scripts, and all requests to atomic buckets or buckets with decide=all are refused";

    private const string HeldStock = "These nodes sell only the stock that they already hold.";
    private const int KeyCount = 16;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // With three nodes, each has a copy of every key.
    private static readonly ClusterPlan Plan = new() { Redis = true, LinkFaults = true, Extra = ["--partitions", "4"] };

    [Fact]
    public async Task A_node_that_is_cut_off_or_left_alone_does_what_the_doctor_and_the_dashboard_say()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n2", "n3"] });
        var (n1, n2, n3) = (cluster[0], cluster[1], cluster[2]);
        await Probe.PrepareAsync(cluster);
        await SaysAsync(DashboardAsync, n1, "All reads and writes are served.");
        await ServesAsync(n3, Enum.GetValues<Request>());

        await cluster.Links.PartitionAsync([n1, n2], [n3]);
        await SaysAsync(
            DashboardAsync, n1, "n3 refuses locks and other decisions. Limits can refuse sales and deletes. Other requests are served.");
        await SaysAsync(DoctorAsync, n1, Decisions, "Limits cannot be deleted or renewed.", "n3 refuses every sale");
        await RefusesAsync(n3, Request.Decision, Request.EndOfLimit, Request.Sale);
        await SaysAsync(DoctorAsync, n1, "Both sides accept plain writes.", "Pops can hand out",
            "need no majority, unless they set pw, pr");
        await ServesAsync(n3, Request.Read, Request.Add, Request.Remove, Request.Pop);
        await RefusesAsync(n3, Request.Strict);
        await ServesAsync(n1, Enum.GetValues<Request>());
        Assert.DoesNotContain("already hold", await DoctorAsync(n1), StringComparison.Ordinal);

        await n3.KillAsync();
        await SaysAsync(DoctorAsync, n1, "Plain reads and writes still work");
        await SaysAsync(DashboardAsync, n1, "All reads and writes are served.");
        await ServesAsync(n1, Enum.GetValues<Request>());

        await n2.KillAsync();
        await SaysAsync(DoctorAsync, n1, "Plain requests work as long as one node has the data", "(pr, pw) fail", "n1 refuses every sale");
        await ServesAsync(n1, Request.Read, Request.Add, Request.Remove, Request.Pop);
        await RefusesAsync(n1, Request.Strict, Request.Decision, Request.EndOfLimit, Request.Sale);

        var left = await GossipCli.RunAsync(n1, ["cluster", "leave", "n3"], Cancel);
        Assert.Equal(0, left.ExitCode);
        Assert.Matches("(?s)n1 cannot reach n3.*A lock can get two owners", left.Error);
    }

    [Fact]
    public async Task Two_nodes_without_a_majority_sell_the_stock_that_they_hold_and_no_more()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(4, Plan);
        var keys = Enumerable.Range(0, KeyCount).Select(number => $"k{number}").ToArray();
        foreach (var (node, key) in cluster.SelectMany(_ => keys, (node, key) => (node, key)))
        {
            await Eventually.EqualAsync(
                true, async token => (await node.Client.Limits.TakeAsync("b", key, 1, initial: 1000, cancel: token)).Succeeded,
                    Patience, Cancel);
        }

        await cluster.Links.PartitionAsync([cluster[0], cluster[1]], [cluster[2], cluster[3]]);
        await SaysAsync(DoctorAsync, cluster[0], HeldStock);

        // Each key has a majority on one side only.
        foreach (var (node, key) in new[] { cluster[0], cluster[2] }.SelectMany(_ => keys, (node, key) => (node, key)))
        {
            await Eventually.EqualAsync(
                true, async token => (await node.Client.Limits.TakeAsync("b", key, cancel: token)).Succeeded, Patience, Cancel);
            Assert.False((await node.Client.Limits.TakeAsync("b", key, 990, cancel: Cancel)).Succeeded);
        }
    }

    [Fact]
    public async Task A_node_without_a_copy_of_a_key_does_what_the_doctor_says()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, Plan with { Processes = ["n2"], Extra = ["--partitions", "16"] });
        var store = cluster[0].Client;
        foreach (var (name, dataType) in new[] { ("one", "set"), ("stock", "limit"), ("redis", "map") })
        {
            var ttl = name == "redis" ? ",\"ttl\":0" : null;
            var body = $$$"""{"props":{"datatype":"{{{dataType}}}","n_val":1{{{ttl}}}}}""";
            await store.JsonAsync(HttpMethod.Put, $"/types/{name}", body, Cancel);
        }

        await cluster[1].KillAsync();
        await SaysAsync(
            DoctorAsync, cluster[0], "Writes that add or assign are accepted",
            "Sales, removes without a context, and Redis commands that need the old value are refused.");

        var sets = new SetType(store, "one");
        var limits = new LimitType(store, "stock");
        List<string> refused = [];
        foreach (var key in Enumerable.Range(0, 2 * KeyCount).Select(number => $"k{number}"))
        {
            await sets.AddAsync("b", key, "tea", cancel: Cancel);
            Assert.Null(await Probe.RefusalOfAsync(cluster[0], $"SET {key} a"));
            if (await Probe.RefusalOfAsync(() => sets.RemoveAsync("b", key, "tea", cancel: Cancel)) is not null) refused.Add("remove");
            if (await Probe.RefusalOfAsync(() => limits.TakeAsync("b", key, 1, 9, cancel: Cancel)) is not null) refused.Add("sale");
            if (await Probe.RefusalOfAsync(cluster[0], $"APPEND {key} b") is not null) refused.Add("append");
        }

        Assert.Equal(["append", "remove", "sale"], refused.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_node_that_has_never_reached_its_other_seeds_sells_no_stock()
    {
        TakesLong();
        var node = Start(2, Plan with { Later = ["n2"], Seeds = 2 })[0];
        await node.WaitReadyAsync(Patience, Cancel);

        var told = await GossipCli.RunAsync(node, ["doctor", "--output", "json"], Cancel);

        Assert.Contains("Until it has reached one, it sells no stock.", told.Output, StringComparison.Ordinal);
        await ServesAsync(node, Request.Read, Request.Add, Request.Remove);
        await RefusesAsync(node, Request.Sale);
    }

    private static async Task<string> DashboardAsync(ClusterNode node)
    {
        var overview = await node.Client.JsonAsync(HttpMethod.Get, "/cluster/overview", cancel: Cancel);
        return string.Join(' ', TextsOf(overview.GetProperty("statements"), "text"));
    }

    private static async Task<string> DoctorAsync(ClusterNode node)
    {
        var told = await GossipCli.RunAsync(node, ["doctor", "--output", "json"], Cancel);
        return told.Output.Length == 0 ? told.Error
            : string.Join(' ', TextsOf(JsonElement.Parse(told.Output).GetProperty("findings"), "means"));
    }

    private static IEnumerable<string?> TextsOf(JsonElement list, string member) =>
        list.EnumerateArray().Select(item => item.GetProperty(member).GetString());

    private static Task SaysAsync(Func<ClusterNode, Task<string>> ask, ClusterNode node, params string[] sentences) => Eventually.TrueAsync(
        async _ => await ask(node) is var said && sentences.All(one => said.Contains(one, StringComparison.Ordinal)) ? null : said,
        Patience, Cancel);

    /// <summary>Right after a fault, a request can wait for a node that is not yet known to be away.</summary>
    private static async Task ServesAsync(ClusterNode node, params Request[] kinds)
    {
        foreach (var probe in Probe.All.Where(probe => kinds.Contains(probe.Kind)))
            await Eventually.TrueAsync(async _ => await probe.SendAsync(node) is { } no ? $"{probe.Name}: {no}" : null, Patience, Cancel);
    }

    private static async Task RefusesAsync(ClusterNode node, params Request[] kinds)
    {
        foreach (var probe in Probe.All.Where(probe => kinds.Contains(probe.Kind)))
        {
            var refusal = await probe.SendAsync(node);

            Assert.True(refusal is not null, $"{probe.Name} was served.");
            Assert.DoesNotContain(Probe.Uncertain, $"{probe.Name}: {refusal}", StringComparison.Ordinal);
            if (probe.Kind != Request.Strict) Assert.DoesNotMatch("node_confirms|n_val|-value|W/DW|quorum", $"{probe.Name}: {refusal}");
        }
    }
}
