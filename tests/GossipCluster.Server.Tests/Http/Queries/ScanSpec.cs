using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Http.Queries;

public sealed class ScanSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Scans_and_deletes_see_all_acknowledged_writes_after_a_node_was_killed()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        await cluster[0].Client.CreateTypeAsync("plain", "document", cancel: Cancel);
        await cluster[0].Client.CreateAtomicTypeAsync("atomic", "document", Cancel);
        DocumentType[] types = [new(cluster[0].Client, "plain"), new(cluster[0].Client, "atomic")];
        foreach (var documents in types)
        {
            for (var number = 0; number < 100; number++) await documents.PutAsync("b", $"k{number}", new Item(number), cancel: Cancel);
        }

        await cluster[2].KillAsync();

        foreach (var documents in types)
        {
            var odd = documents.Query<Item>("b").Where(item => (item.Number & 1) == 1).With(new() { Timeout = Patience / 4 });
            var page = await odd.OrderByDescending(item => item.Number).Skip(10).PageAsync(3, cancel: Cancel);
            Assert.Equal([79, 77, 75], page.Results.Select(found => found.Value.Number));
            Assert.Equal(50, await odd.DeleteAsync(Cancel));
            Assert.Equal(50, await documents.DeleteBucketAsync("b", Cancel));
            Assert.Equal(0, await documents.Query<Item>("b").CountAsync(Cancel));
        }
    }

    private sealed record Item(int Number);
}
