using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>Edits in a cluster in which one node cannot read the items of elements.</summary>
public sealed class ElementUpgradeSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task New_steps_wait_for_the_last_upgrade_and_the_client_edits_without_them()
    {
        TakesLong();
        Dictionary<string, string> old = new(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER_TESTING"] = "1",
            ["GOSSIPCLUSTER__TESTING__WITHOUT"] = "elements",
        };
        var cluster = await StartCompleteAsync(2, new ClusterPlan { EnvironmentOf = name => name == "n2" ? old : [] });

        // Until n1 has synced, it passes writes on to n2. That node only pretends to be old, and would accept them.
        await Operator.WaitSettledAsync(cluster, 2, Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        var documents = cluster[0].Client.Documents;
        await documents.PutAsync("b", "k", new Cart([1, 2, 3], 1.5m), cancel: Cancel);

        Assert.Equal(409, await StatusOfAsync("""{"remove":["/items/~=1"]}"""));
        Assert.Equal(409, await StatusOfAsync("""{"increment":{"/total":1}}"""));
        await documents.EditAsync<Cart>("b", "k", cart => cart.Items.Remove(2), cancel: Cancel);

        await cluster[1].StopAsync();
        old.Clear();
        await cluster[1].RestartAsync();

        await Eventually.EqualAsync(204, _ => StatusOfAsync("""{"remove":["/items/~=1"]}"""), Patience, Cancel);
        Assert.Equal([3], (await documents.ReadAsync<Cart>("b", "k", cancel: Cancel)).Value!.Items);

        async Task<int> StatusOfAsync(string edit)
        {
            using var http = new HttpClient { BaseAddress = cluster[0].Url };
            using var body = new StringContent(edit, encoding: null, "application/json");
            using var reply = await http.PostAsync(new Uri("/types/documents/buckets/b/datatypes/k", UriKind.Relative), body, Cancel);
            return (int)reply.StatusCode;
        }
    }

    private sealed record Cart(List<int> Items, decimal Total);
}
