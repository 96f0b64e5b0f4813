using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.EndToEnd.Tests.Specs;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Links;

/// <summary>Who knows the cluster secret is a node of the cluster, and nobody else.</summary>
public sealed class ClusterSecretSpec : ClusterTest
{
    private const string Variable = "GOSSIPCLUSTER__CLUSTER_SECRET";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    [Fact(DisplayName = "A node with another secret cannot join, and one whose clock is five years off can")]
    public async Task Only_the_secret_counts()
    {
        TakesLong();
        OwnClock.Require();
        var (ours, foreign) = (ClusterSecret.Create(), ClusterSecret.Create());
        using var clock = new OwnClock(TimeSpan.FromDays(-5 * 365));
        var cluster = Start(3, new ClusterPlan
        {
            EnvironmentOf = name => new Dictionary<string, string>(name == "n2" ? clock.Environment : [], StringComparer.Ordinal) { [Variable] = name == "n3" ? foreign : ours },
        });
        var (n1, n2, stranger) = (cluster[0], cluster[1], cluster[2]);
        await n1.WaitReadyAsync(Patience, Cancel);
        await n2.WaitReadyAsync(Patience, Cancel);

        await Eventually.TrueAsync(
            async token => (await n1.Client.MembersAsync(token)).Count(member => member.Reachable) == 2 ? null : "n1 and n2 do not reach each other", Patience, Cancel);
        await n1.Client.Counters.IncrementAsync("pages", "home", 7, new WriteOptions { PW = Quorum.Of(2) }, Cancel);
        Assert.Equal(7, (await n2.Client.Counters.ReadAsync("pages", "home", cancel: Cancel)).Value);
        await Eventually.TrueAsync(
            async token => (await n1.LogAsync(token)).Contains("it does not know the cluster secret", StringComparison.Ordinal) ? null : "n1 does not say whom it refuses", Patience, Cancel);
        Assert.Equal(3, await stranger.ExitCodeAsync(Patience, Cancel));
        Assert.Equal(["n1", "n2"], (await n1.Client.MembersAsync(Cancel)).Select(member => member.Name).Order(StringComparer.Ordinal));
    }

    [Fact(
        DisplayName = "The secret is replaced under load, and no request fails if clients retry once on another node",
        DisableParallelization = true)]
    public async Task Replacement()
    {
        TakesLong();
        var (old, next) = (ClusterSecret.Create(), ClusterSecret.Create());
        var secret = old;
        var cluster = await StartCompleteAsync(3, new ClusterPlan { EnvironmentOf = _ => new Dictionary<string, string>(StringComparer.Ordinal) { [Variable] = secret } });
        var token = await cluster[0].Client.Sets.AddAsync("carts", "alice", "milk", cancel: Cancel);
        var shop = await cluster[0].Client.JsonAsync(HttpMethod.Post, "/cluster/tokens", """{"name":"shop","permissions":["write:sets"]}""", Cancel);
        using var load = new RetryingLoad([.. cluster], Cancel, shop.GetProperty("token").GetString());
        foreach (var known in (string[])[$"{old},{next}", $"{next},{old}", next])
        {
            secret = known;
            foreach (var node in cluster)
            {
                await node.StopAsync();
                await node.RestartAsync();
                await cluster.WaitRingCompleteAsync(Patience, Cancel);
            }

            // Contexts that clients keep are valid until the old secret is gone.
            if (known != next) await cluster[1].Client.Sets.RemoveAsync("carts", "alice", "milk", new WriteOptions { Context = token.Context }, Cancel);
        }

        await load.StopAsync();
        Assert.True(load.Failures.IsEmpty, $"{load.Failures.Count} of {load.Done + load.Failures.Count} requests failed on two nodes, the first: {load.Failures.FirstOrDefault()}");
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        foreach (var node in cluster) await load.AssertNothingLostAsync(node);
    }
}
