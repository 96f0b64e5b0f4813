using System.Globalization;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests;

/// <summary>
/// Nodes lose their disks between writes and deletes. In Riak, this problem is issue kv679: a node that restarts with an empty disk reuses
/// the id of an old write. An old write or delete then removes a new one.
/// </summary>
public sealed class DataLossTests : ClusterTest
{
    private const int Keys = 40;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    [Fact]
    public async Task A_primary_that_loses_its_disk_between_writes_and_a_delete_neither_loses_nor_restores_elements()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Processes = ["n3"] });
        for (var round = 0; round < 2; round++)
        {
            await EachKeyAsync(key => Sets(cluster, 2).AddAsync("b", key, $"first-{round}", new WriteOptions { W = Quorum.All }, Cancel));
            await EachKeyAsync(key => Sets(cluster, 2).AddAsync("b", key, $"second-{round}", cancel: Cancel));
            await cluster[2].KillAsync();
            await EachKeyAsync(key => cluster[0].Client.DeleteAsync(new DataKey("sets", "b", key), cancel: Cancel));
            await cluster[2].RestartAsync(emptyDisk: true);
            await cluster[2].WaitReadyAsync(Patience, Cancel);

            // This write happens during the refill. The node numbers its writes from 1 again, but under a new replica id.
            await EachKeyAsync(key => Sets(cluster, 2).AddAsync("b", key, $"third-{round}", cancel: Cancel));
            await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
            foreach (var node in cluster) await AssertElementsAsync(node, [$"third-{round}"]);
            await EachKeyAsync(key => cluster[1].Client.DeleteAsync(new DataKey("sets", "b", key), cancel: Cancel));
            await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
            foreach (var node in cluster) await AssertElementsAsync(node, []);
        }
    }

    [Fact]
    public async Task A_fallback_that_loses_its_disk_twice_loses_only_what_no_other_node_had()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(4, new ClusterPlan { Processes = ["n2", "n4"] });
        await EachKeyAsync(key => Sets(cluster, 0).AddAsync("b", key, "before", new WriteOptions { W = Quorum.All }, Cancel));
        await cluster[1].KillAsync();
        for (var round = 0; round < 2; round++)
        {
            var element = string.Create(CultureInfo.InvariantCulture, $"during-{round}");

            // Two copies, because one is lost with the fallback's disk. In the second round w=all would be refused: see DeltaPast.
            await EachKeyAsync(key => Sets(cluster, 0).AddAsync("b", key, element, cancel: Cancel));
            await cluster[3].KillAsync();
            await cluster[3].RestartAsync(emptyDisk: true);
            await cluster[3].WaitReadyAsync(Patience, Cancel);
            await Healing.WaitConvergedAsync([cluster[0], cluster[2], cluster[3]], Patience, Cancel, ofReachable: true);
        }

        await EachKeyAsync(key => Sets(cluster, 0).AddAsync("b", key, "after", cancel: Cancel));
        await cluster[1].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);

        foreach (var node in cluster) await AssertElementsAsync(node, ["after", "before", "during-0", "during-1"]);
    }

    [Fact]
    public async Task Two_hundred_inserts_on_five_nodes_are_all_present_after_a_network_split()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(5, new ClusterPlan { LinkFaults = true });
        var acknowledged = new List<string>();
        for (var insert = 0; insert < 200; insert++)
        {
            if (insert == 50) await cluster.Links.PartitionAsync([cluster[0], cluster[1], cluster[2]], [cluster[3], cluster[4]]);
            if (insert == 150) await cluster.Links.HealAllAsync();
            var element = insert.ToString("d3", CultureInfo.InvariantCulture);
            try
            {
                await Sets(cluster, insert % 5).AddAsync("b", "all", element, new WriteOptions { Timeout = TimeSpan.FromSeconds(5) }, Cancel);
                acknowledged.Add(element);
            }
            catch (GossipClusterException)
            {
                // The insert may have been applied or not.
            }
        }

        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        foreach (var node in cluster)
        {
            var there = (await node.Client.Sets.ReadAsync("b", "all", cancel: Cancel)).Value!;
            Assert.Empty(acknowledged.Except(there, StringComparer.Ordinal));
            Assert.Empty(there.Except(Enumerable.Range(0, 200).Select(insert => insert.ToString("d3", CultureInfo.InvariantCulture)), StringComparer.Ordinal));
        }

        Assert.True(acknowledged.Count >= 190, $"only {acknowledged.Count} of 200 were acknowledged, although both sides accept writes");
    }

    private static SetType Sets(ProcessCluster cluster, int node) => cluster[node].Client.Sets;

    private static Task EachKeyAsync(Func<string, Task> act) => Task.WhenAll(Enumerable.Range(0, Keys).Select(number => act(number.ToString(CultureInfo.InvariantCulture))));

    private static async Task AssertElementsAsync(ClusterNode node, string[] elements)
    {
        foreach (var key in Enumerable.Range(0, Keys))
        {
            var there = (await node.Client.Sets.ReadAsync("b", key.ToString(CultureInfo.InvariantCulture), cancel: Cancel)).Value ?? [];
            Assert.True(elements.SequenceEqual(there, StringComparer.Ordinal), $"key {key} on {node.Name}: [{string.Join(", ", there)}] instead of [{string.Join(", ", elements)}]");
        }
    }
}
