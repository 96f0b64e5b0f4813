using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>How a cluster forms, and which nodes can join it.</summary>
public sealed class FormationSpec : MultiNodeSpec
{
    private static readonly ClusterPlan FromOneSeed = new() { Processes = ClusterPlan.EveryNode, Seeds = 1 };

    [Fact(DisplayName = "A cluster forms from one seed, and all its nodes can restart at once")]
    public Task Forms_from_one_seed() => PlayAsync(MultiNodeConfig.Of(3, FromOneSeed), async play =>
    {
        TakesLong();
        await play.Client.Sets.AddAsync("specs", "roles", play.Role.Name, cancel: Cancel);
        await play.EnterBarrierAsync("written");
        await play.TestConductor.KillAsync(play.Role);
        await play.EnterBarrierAsync("all-dead");

        await play.TestConductor.RestartAsync(play.Role);
        await play.Node.WaitReadyAsync(Patience, Cancel);
        await play.EnterBarrierAsync("all-back");
        await AssertRolesAsync(play, 3);
    });

    [Theory(DisplayName = "A cluster forms from its three seeds, whichever starts first")]
    [InlineData(0, 1, 2)]
    [InlineData(1, 2, 0)]
    [InlineData(2, 1, 0)]
    public async Task Forms_in_any_order(int first, int second, int third)
    {
        TakesLong();
        var cluster = Start(3, new ClusterPlan { Later = ["n1", "n2", "n3"] });
        await cluster[first].RestartAsync();
        await cluster[second].RestartAsync();

        // Two nodes start without the third. If the third is the first seed, they wait for it and report that they do.
        if (first == 0 || second == 0) await Task.WhenAll(cluster[first].WaitReadyAsync(Patience, Cancel), cluster[second].WaitReadyAsync(Patience, Cancel));
        else await SaysAsync(cluster[first], "Waiting for a seed");
        await cluster[third].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await cluster[third].Client.Counters.IncrementAsync("pages", "home", 3, new WriteOptions { PW = Quorum.All }, Cancel);
        foreach (var node in cluster) Assert.Equal(3, (await node.Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
    }

    [Fact(DisplayName = "A first seed that reaches no other seed takes writes, but neither sells stock nor makes a backup")]
    public async Task A_lone_seed_sells_nothing()
    {
        TakesLong();
        var cluster = Start(2, new ClusterPlan { Later = ["n2"] });
        await cluster[0].WaitReadyAsync(Patience, Cancel);
        await cluster[0].Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        Assert.Contains("has never reached its other seeds", await SellAsync(Cancel), StringComparison.Ordinal);
        var backup = await Assert.ThrowsAsync<GossipClusterException>(
            () => cluster[0].Client.JsonAsync(HttpMethod.Get, "/cluster/backup", null, Cancel));
        Assert.Contains("a backup could lack their data", backup.Sentence, StringComparison.Ordinal);

        await cluster[1].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Eventually.EqualAsync(string.Empty, SellAsync, Patience, Cancel);

        async Task<string> SellAsync(CancellationToken cancel)
        {
            using var http = new HttpClient { BaseAddress = cluster[0].Url };
            using var sale = new StringContent("""{"initial":10,"decrement":1}""", null, "application/json");
            using var answer = await http.PostAsync(new Uri("/types/limits/buckets/stock/datatypes/tea", UriKind.Relative), sale, cancel);
            return await answer.Content.ReadAsStringAsync(cancel);
        }
    }

    [Fact(DisplayName = "Two nodes join at once, then one joins and one leaves while another is unreachable")]
    public async Task Nodes_join_and_leave_while_another_is_unreachable()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n5"], LinkFaults = true });
        await Healing.IncrementAsync(cluster[0], 200, 1, Cancel);
        cluster.Add();
        cluster.Add();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Operator.WaitSettledAsync([.. cluster], 5, Patience, Cancel);

        await cluster[4].PauseAsync();
        await Eventually.TrueAsync(
            async token => (await cluster[0].Client.MembersAsync(token)).Any(member => member is { Name: "n5", Reachable: true }) ? "n1 still reaches n5" : null, Patience, Cancel);
        var joining = cluster.Add();
        await joining.WaitReadyAsync(Patience, Cancel);
        await Healing.IncrementAsync(joining, 200, 1, Cancel);
        await Operator.LeaveAsync(cluster[0], "n2", Cancel);
        await Healing.IncrementAsync(cluster[2], 200, 1, Cancel);

        await cluster[4].ResumeAsync();
        await Operator.WaitEmptyAsync(cluster[1], Patience, Cancel);
        await cluster[1].StopAsync();
        ClusterNode[] members = [cluster[0], cluster[2], cluster[3], cluster[4], joining];
        await Operator.WaitSettledAsync(members, 5, Patience, Cancel);
        foreach (var node in members) await Healing.AssertCountersAsync(node, 200, 3, Cancel);
    }

    [Theory(DisplayName = "A node of another cluster is refused with the reason, and the cluster keeps working")]
    [InlineData("--partitions", "128", "this node has 128")]
    [InlineData("--cluster-name", "other", "this node to 'other'")]
    public async Task A_node_of_another_cluster_is_refused(string option, string value, string named)
    {
        TakesLong();
        var cluster = Start(3, new ClusterPlan { Seeds = 1, Later = ["n3"], ExtraOf = name => name == "n3" ? [option, value] : [] });
        await Task.WhenAll(cluster[0].WaitReadyAsync(Patience, Cancel), cluster[1].WaitReadyAsync(Patience, Cancel));

        await cluster[2].RestartAsync();
        await SaysAsync(cluster[2], named);
        Assert.Equal(3, await cluster[2].ExitCodeAsync(Patience, Cancel));

        Assert.Equal(["n1", "n2"], (await cluster[0].Client.MembersAsync(Cancel)).Select(member => member.Name).Order(StringComparer.Ordinal));
        await cluster[1].Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
    }

    [Fact(DisplayName = "Nodes without a number of partitions adopt that of their seed or of their disk")]
    public async Task Nodes_adopt_the_number_of_partitions()
    {
        TakesLong();
        var plan = new ClusterPlan { Seeds = 2, ExtraOf = name => name == "n1" ? ["--partitions", "8"] : [] };
        var cluster = await StartCompleteAsync(3, plan);
        await cluster[2].Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        // The node with the setting stays away, so the others must read the number from their disks.
        foreach (var node in cluster) await node.StopAsync();
        await cluster[2].RestartAsync();
        await cluster[1].RestartAsync();
        await Task.WhenAll(cluster[1].WaitReadyAsync(Patience, Cancel), cluster[2].WaitReadyAsync(Patience, Cancel));

        using var http = new HttpClient();
        foreach (var node in cluster.Skip(1))
        {
            var ring = await http.GetStringAsync(new Uri(node.Url, "/cluster/ring"), Cancel);
            Assert.Contains("\"partitions\":8,", ring, StringComparison.Ordinal);
            Assert.Equal(1, (await node.Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
            Assert.DoesNotContain("never changes", await node.LogAsync(Cancel), StringComparison.Ordinal);
        }
    }

    /// <summary>Asserts that every node reads the writes of every role, and that the command line shows all nodes.</summary>
    private static async Task AssertRolesAsync(RolePlay play, int roles)
    {
        await Eventually.EqualAsync(roles, async token => (await play.Client.Sets.ReadAsync("specs", "roles", cancel: token)).Value?.Count ?? 0, Patience, Cancel);
        await Eventually.TrueAsync(
            async _ =>
            {
                var shown = await play.GossipAsync("cluster", "show");
                return shown.ExitCode == 0 && shown.Output.Contains($"Count: {roles} nodes", StringComparison.Ordinal) ? null : $"exit code {shown.ExitCode}: {shown.Output}{shown.Error}";
            },
            Patience,
            Cancel);
    }

    /// <summary>Waits until a node reports this text: in its readiness while it runs, otherwise at the end of its log.</summary>
    private static Task SaysAsync(ClusterNode node, string part) => Eventually.TrueAsync(
        async token =>
        {
            var said = node.IsRunning ? (await node.Client.ReadinessAsync(token)).Sentence : string.Join('\n', node.LogTail(5));
            return said.Contains(part, StringComparison.Ordinal) ? null : $"{node.Name} reports: {said}";
        },
        Patience,
        Cancel);
}
