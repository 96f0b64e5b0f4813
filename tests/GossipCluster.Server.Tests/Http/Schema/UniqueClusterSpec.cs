using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Http.Schema;

/// <summary>The declaration of unique indexes on several processes.</summary>
public sealed class UniqueClusterSpec : ClusterTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Plan = new() { Extra = ["--partitions", "4"] };

    [Fact]
    public async Task A_declaration_needs_all_members_once_and_searches_all_partitions()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n3"] });
        var client = cluster[0].Client;
        await client.CreateAtomicTypeAsync("users", "document", Cancel);
        await client.AddIndexesAsync("users", ["unique(/id)"], Cancel);
        await cluster[2].KillAsync();

        await client.AddIndexesAsync("users", ["unique(/id)"], Cancel);
        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => client.AddIndexesAsync("users", ["unique(/n)"], Cancel));
        Assert.Equal("index-unconfirmed", failed.Title);
        Assert.Contains($"has not reached {cluster[2].Name}", failed.Message, StringComparison.Ordinal);

        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await client.AddIndexesAsync("users", ["unique(/n)"], Cancel);
        for (var bucket = 0; bucket < 12; bucket++)
        {
            Assert.InRange(await ReplaceAsync(bucket, "a", allowsDuplicates: false), 200, 204);
            Assert.Equal(409, await ReplaceAsync(bucket, "b", allowsDuplicates: false));
            Assert.InRange(await ReplaceAsync(bucket, "b", allowsDuplicates: true), 200, 204);
        }

        var found = await client.JsonAsync(HttpMethod.Get, "/types/users/duplicates", cancel: Cancel);
        Assert.Equal(12, found.GetProperty("duplicates").GetArrayLength());

        async Task<int> ReplaceAsync(int bucket, string key, bool allowsDuplicates)
        {
            var op = new { put = new { n = 1 } };
            var entry = new { type = "users", bucket = $"b{bucket}", key, op, replace = true, allow_duplicates = allowsDuplicates };
            var body = JsonSerializer.Serialize(new { operations = new[] { entry } });
            var answer = await client.JsonAsync(HttpMethod.Post, "/batch?timeout=30000", body, Cancel);
            return answer.GetProperty("results")[0].GetProperty("status").GetInt32();
        }
    }
}
