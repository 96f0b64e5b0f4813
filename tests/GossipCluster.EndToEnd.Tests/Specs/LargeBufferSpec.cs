using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>Large buffers in a heap whose free memory the garbage collector keeps for small objects.</summary>
public sealed class LargeBufferSpec : LimitedMemorySpec
{
    private const int HeapMiB = 160;
    private const int Pipeline = 100;

    private static readonly string Small = new('x', 10_000);
    private static readonly string Large = new('x', 4_000_000);

    [Fact(
        DisplayName = "A node that is short of memory does not fail when its peers send values of 4 MB between many small ones",
        DisableParallelization = true)]
    public async Task Large_values_on_a_node_that_is_short_of_memory()
    {
        TakesLong();
        var plan = new ClusterPlan { EnvironmentOf = name => HeapOf(name == "n3" ? HeapMiB : 1024), Redis = true, IsPatient = true };
        var cluster = await StartCompleteAsync(3, plan);
        using var client = await ConnectAsync(cluster[0]);
        using var small = await ConnectAsync(cluster[2]);
        for (var first = 0; await UsedBytesAsync(small) < 0.72 * (HeapMiB << 20); first += Pipeline) await SetSmallAsync(client, first);

        for (var round = 0; round < 40; round++)
        {
            await SetSmallAsync(client, first: 0);
            Assert.Equal("+OK", await client.RunAsync(Invariant($"SET large {round}{Large}")));
            if (round % 8 == 7) AssertReadOrRefused(await small.RunAsync("GET large"));
        }

        await AssertNeverOutOfMemoryAsync(cluster);
    }

    private static void AssertReadOrRefused(string reply) =>
        Assert.True(reply.Length > Large.Length || reply.Contains("memory", StringComparison.Ordinal), reply);

    private static async Task SetSmallAsync(RedisClient client, int first)
    {
        var replies = await RunAllAsync(client, Enumerable.Range(first, Pipeline).Select(key => Invariant($"SET key:{key} {Small}")));
        Assert.All(replies, reply => Assert.Equal("+OK", reply));
    }

    private static async Task<long> UsedBytesAsync(RedisClient client) =>
        long.Parse(await InfoAsync(client, "used_memory"), CultureInfo.InvariantCulture);
}
