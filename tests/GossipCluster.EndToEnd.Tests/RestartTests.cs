using System.Net;
using System.Text;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

public sealed class RestartTests : ClusterTest
{
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task All_types_survive_a_clean_restart_of_all_nodes()
    {
        TakesLong();
        var cluster = await StartCompleteAsync();
        var client = cluster.Client;
        await client.Counters.IncrementAsync("pages", "home", 5, cancel: Cancel);
        await client.Sets.AddAsync("carts", "alice", "milk", cancel: Cancel);
        await client.GrowOnlySets.AddAsync("tags", "post", ["a", "b"], cancel: Cancel);
        await client.Hlls.AddAsync("visitors", "today", ["x", "y", "z"], cancel: Cancel);
        await client.Registers.AssignAsync("names", "alice", "Alice", cancel: Cancel);
        await client.Flags.SetAsync("features", "dark", enabled: true, cancel: Cancel);
        await client.Maps.UpdateAsync("users", "alice", Operation.Map().Counter("visits", 2).Register("name", "Alice").Set("tags", Operation.Add("new")), cancel: Cancel);

        foreach (var node in cluster) await node.StopAsync();
        foreach (var node in cluster) await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Recovery, Cancel);

        foreach (var node in cluster)
        {
            Assert.Equal(5, (await node.Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
            Assert.Equal(["milk"], (await node.Client.Sets.ReadAsync("carts", "alice", cancel: Cancel)).Value!);
            Assert.Equal(["a", "b"], (await node.Client.GrowOnlySets.ReadAsync("tags", "post", cancel: Cancel)).Value!);
            Assert.Equal(3, (await node.Client.Hlls.ReadAsync("visitors", "today", cancel: Cancel)).Value);
            Assert.Equal("Alice", (await node.Client.Registers.ReadAsync("names", "alice", cancel: Cancel)).Value);
            Assert.True((await node.Client.Flags.ReadAsync("features", "dark", cancel: Cancel)).Value);
            var user = (await node.Client.Maps.ReadAsync("users", "alice", cancel: Cancel)).Value!;
            Assert.Equal(2, user.Counters["visits"]);
            Assert.Equal("Alice", user.Registers["name"]);
            Assert.Equal(["new"], user.Sets["tags"]);
        }
    }

    [Fact]
    public async Task A_node_that_restarts_with_another_address_keeps_its_data_and_its_place_in_the_ring()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        await cluster[2].Client.Counters.IncrementAsync("pages", "home", 7, new WriteOptions { W = Quorum.All }, Cancel);
        await cluster[2].KillAsync();

        await cluster[2].RestartAsync(otherPorts: true);
        await cluster.WaitRingCompleteAsync(Recovery, Cancel);

        Assert.Equal(3, (await cluster[0].Client.MembersAsync(Cancel)).Count);
        await cluster[2].Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
        await Eventually.TrueAsync(
            async token =>
            {
                // Reads from all three primaries, so the node with the new address must answer.
                var value = (await cluster[0].Client.Counters.ReadAsync("pages", "home", new ReadOptions { PR = Quorum.All }, token)).Value;
                return value == 8 ? null : $"the counter is {value}, not 8";
            },
            TimeSpan.FromSeconds(20),
            Cancel);
    }

    /// <summary>
    /// The client knows only this node, like a client behind a service address. As soon as the node listens, it forwards requests for data
    /// that it does not serve yet.
    /// </summary>
    [Fact(DisableParallelization = true)]
    public async Task A_node_that_is_killed_and_started_five_times_under_load_answers_data_requests_as_soon_as_it_listens()
    {
        TakesLong();
        const int RefusalsMax = 10;
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n2"] });
        var victim = cluster[1];
        await victim.Client.Counters.IncrementAsync("restarts", "done", cancel: Cancel);
        using var load = new Load([cluster[0], cluster[2]], Cancel);
        List<string> refusals = [];
        var relayed = 0;

        for (var time = 0; time < 5; time++)
        {
            await victim.KillAsync();
            await victim.RestartAsync();
            while (!(await victim.Client.ReadinessAsync(Cancel)).IsReady)
            {
                if (await IncrementAsync(victim) is not { } status) continue;
                if (status == HttpStatusCode.NoContent) relayed++;
                else refusals.Add($"start {time + 1}: {(int)status}");
            }
        }

        await load.StopAsync();
        Assert.True(relayed > 0, "The node was ready before its first answer, so it forwarded no requests.");
        Assert.True(refusals.Count <= RefusalsMax, $"{refusals.Count} refusals, {relayed} requests forwarded: {string.Join(", ", refusals)}");
        await cluster.WaitRingCompleteAsync(Recovery, Cancel);
        await load.AssertNothingLostAsync(victim, Cancel);

        // An increment that was answered late may have been applied or not.
        Assert.InRange((await victim.Client.Counters.ReadAsync("restarts", "done", cancel: Cancel)).Value, 1 + relayed, 1 + relayed + refusals.Count);
    }

    /// <summary>The answer; null if the node does not listen yet.</summary>
    private static async Task<HttpStatusCode?> IncrementAsync(ClusterNode node)
    {
        using var http = new HttpClient();
        using var body = new StringContent("1", Encoding.UTF8, "application/json");
        try
        {
            using var answer = await http.PostAsync(new Uri(node.Url, "/types/counters/buckets/restarts/datatypes/done"), body, Cancel);
            return answer.StatusCode;
        }
        catch (HttpRequestException refused) when (refused.HttpRequestError == HttpRequestError.ConnectionError)
        {
            return null;
        }
    }
}
