using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Membership;

/// <summary>
/// Two situations from which Akka.Cluster does not recover by itself. Clients do not notice them. For the third, see <see
/// cref="SplitClusterTests"/>.
/// </summary>
public sealed class MembershipTests : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    // Akka.Remote needs some seconds to close the old connection to a node that has restarted.
    private static readonly TimeSpan Reconnection = TimeSpan.FromSeconds(45);
    private static readonly ClusterPlan Plan = new()
    {
        LinkFaults = true,
        Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER__MEMBERSHIP__DOWN_AFTER"] = "1s" },
    };

    [Fact(DisplayName = "A node that restarts while another node is dead serves requests at once, on a new address and on its old one, which Akka.Cluster refuses at first")]
    public async Task A_node_restarts_while_another_is_dead()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n2", "n3"] });
        await Eventually.TrueAsync(token => cluster.Links.NotOneClusterAsync([.. cluster], token), Patience, Cancel);
        await cluster[1].Client.Counters.IncrementAsync("pages", "home", 7, new WriteOptions { W = Quorum.All }, Cancel);
        await Task.WhenAll(cluster[1].KillAsync(), cluster[2].KillAsync());
        await cluster[0].Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);

        await cluster[1].RestartAsync();
        await cluster[1].WaitReadyAsync(Patience, Cancel);
        await AssertServesAsync(cluster[0], cluster[1], 8);

        // The node can serve before its request to join arrives. Akka.Cluster then downs the former member, and refuses the new one.
        await Eventually.TrueAsync(token => NotDownedAsync(cluster.Links, cluster[0], cluster[1], token), Patience, Cancel);
        Assert.Empty((await cluster.Links.MembershipAsync(cluster[1], Cancel)).Members);

        await cluster[1].KillAsync();
        await cluster[1].RestartAsync(otherPorts: true);
        await cluster[1].WaitReadyAsync(Patience, Cancel);
        await AssertServesAsync(cluster[0], cluster[1], 9);

        // Akka.Cluster admits the node, because the member with its old address was downed.
        await Eventually.TrueAsync(token => cluster.Links.NotOneClusterAsync([cluster[0], cluster[1]], token), Patience, Cancel);

        await cluster[2].RestartAsync();
        await Eventually.TrueAsync(token => cluster.Links.NotOneClusterAsync([.. cluster], token), Patience, Cancel);
    }

    [Fact(DisplayName = "If all nodes restart and the first seed stays dead, the others serve requests and form an Akka.Cluster")]
    public async Task The_first_seed_stays_dead()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ClusterPlan.EveryNode });
        await cluster.Client.Counters.IncrementAsync("pages", "home", 7, new WriteOptions { W = Quorum.All }, Cancel);
        await Task.WhenAll(cluster.Select(node => node.KillAsync()));

        await Task.WhenAll(cluster[1].RestartAsync(), cluster[2].RestartAsync());
        await cluster[1].WaitReadyAsync(Patience, Cancel);
        await cluster[2].WaitReadyAsync(Patience, Cancel);

        await AssertServesAsync(cluster[1], cluster[2], 7);
        await Eventually.TrueAsync(token => cluster.Links.NotOneClusterAsync([cluster[1], cluster[2]], token), Patience, Cancel);
    }

    /// <summary>Returns null if the observer knows one member of the node, and that member is down. Otherwise says what it sees.</summary>
    private static async Task<string?> NotDownedAsync(ClusterLinks links, ClusterNode observer, ClusterNode node, CancellationToken cancel)
    {
        var membership = await links.MembershipAsync(observer, cancel);
        var statuses = membership.Members.Where(member => member.Name == node.Name).Select(member => member.Status).ToList();
        return statuses is ["Down"] ? null : $"{observer.Name} sees {node.Name} as [{string.Join(", ", statuses)}], not as down";
    }

    /// <summary>Asserts that two of three nodes serve with a quorum of two, and that each has the writes of the other.</summary>
    private static async Task AssertServesAsync(ClusterNode one, ClusterNode other, long before)
    {
        await Eventually.TrueAsync(
            async token =>
            {
                var seen = (await other.Client.Counters.ReadAsync("pages", "home", new ReadOptions { PR = Quorum.Of(2) }, token)).Value;
                return seen == before ? null : $"{other.Name} reads {seen}, not {before}";
            },
            Reconnection,
            Cancel);
        var key = $"at-{before}";
        await other.Client.Sets.AddAsync("restarts", key, other.Name, new WriteOptions { PW = Quorum.Of(2) }, Cancel);
        Assert.Equal([other.Name], (await one.Client.Sets.ReadAsync("restarts", key, new ReadOptions { PR = Quorum.Of(2) }, Cancel)).Value!);
        await one.Client.Counters.IncrementAsync("pages", "home", cancel: Cancel);
    }
}
