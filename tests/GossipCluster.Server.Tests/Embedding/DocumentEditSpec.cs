using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Embedding;

/// <summary>Typed edits through three nodes, which coordinate writes to one document at the same time.</summary>
public sealed class DocumentEditSpec : ClusterTest
{
    [Fact]
    public async Task Concurrent_additions_to_a_new_cart_all_stay_and_so_do_those_beside_removals()
    {
        TakesLong();
        var cluster = await StartCompleteAsync();
        using var client = new GossipClusterClient([.. cluster.Select(node => $"{node.Url}")]);

        for (var round = 0; round < 20; round++)
        {
            var key = $"cart-{round}";
            await Task.WhenAll(Enumerable.Range(0, 12).Select(item => EditAsync(key, cart => cart.Items.Add(item))));
            Assert.Equal(Enumerable.Range(0, 12), await ItemsAsync(key));

            await Task.WhenAll(Enumerable.Range(0, 6).Select(item => Task.WhenAll(
                EditAsync(key, cart => cart.Items.Remove(item)),
                EditAsync(key, cart => cart.Items.Add(item + 12)))));
            Assert.Equal(Enumerable.Range(6, 12), await ItemsAsync(key));
        }

        Task EditAsync(string key, Action<Cart> edit) => client.Documents.EditOrCreateAsync("b", key, new Cart([]), edit, cancel: Cancel);

        async Task<IEnumerable<int>> ItemsAsync(string key) =>
            (await client.Documents.ReadAsync<Cart>("b", key, cancel: Cancel)).Value!.Items.Order();
    }

    private sealed record Cart(List<int> Items);
}
