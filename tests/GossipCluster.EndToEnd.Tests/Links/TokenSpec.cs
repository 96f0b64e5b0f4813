using System.Net;
using GossipCluster.Client;
using GossipCluster.Commands.Security;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Links;

/// <summary>Access tokens on real nodes.</summary>
public sealed class TokenSpec : ClusterTest
{
    private readonly string _secret = ClusterSecret.Create();

    [Fact(DisplayName = "A token is valid on all nodes, and its feeds end when it is revoked on another node")]
    public async Task Tokens()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, new ClusterPlan { EnvironmentOf = _ => new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__CLUSTER_SECRET"] = _secret } });
        var created = await GossipCli.RunAsync(cluster[0], ["token", "create", "shop", "write:sets/cart-*"], Cancel);
        Assert.True(created.ExitCode == 0, created.Error);
        var token = created.Output.Trim();
        foreach (var node in cluster)
        {
            using var one = ClientOf(node, token);
            await one.Sets.AddAsync("cart-1", "k", node.Name, cancel: Cancel);
            Assert.Equal(HttpStatusCode.Forbidden, (await Assert.ThrowsAsync<GossipClusterException>(() => one.Sets.AddAsync("other", "k", "e", cancel: Cancel))).Status);
        }

        // The feed is open once its first event has arrived.
        using var shop = ClientOf(cluster[0], token);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(TimeSpan.FromSeconds(60));
        await using var feed = shop.WatchAsync(new DataKey("sets", "cart-1", null), new WatchOptions { Snapshot = true }, patience.Token).GetAsyncEnumerator(patience.Token);
        Assert.True(await feed.MoveNextAsync());
        var revoked = await GossipCli.RunAsync(cluster[1], ["token", "revoke", token.Split('_')[1]], Cancel);
        Assert.Contains("on 2 of 2 nodes", revoked.Output, StringComparison.Ordinal);
        var ended = await Assert.ThrowsAsync<GossipClusterException>(async () =>
        {
            while (await feed.MoveNextAsync())
            {
                // The client connects again when the node ends the feed, and is refused.
            }
        });
        Assert.Equal(HttpStatusCode.Unauthorized, ended.Status);
    }

    private static GossipClusterClient ClientOf(ClusterNode node, string token) => new(new GossipClusterClientOptions { Nodes = [node.Url], Token = token });
}
