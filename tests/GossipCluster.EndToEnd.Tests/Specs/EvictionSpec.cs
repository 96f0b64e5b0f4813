using System.Globalization;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>A cache that gets more data than fits.</summary>
public sealed class EvictionSpec : MultiNodeSpec
{
    private const int MemoryBytes = 128 << 20;
    private const int ValueBytes = 64 << 10;
    private const int Writes = 5 * (MemoryBytes / ValueBytes);

    private static readonly HttpClient Http = new();

    [Fact(
        DisplayName = "Three nodes take five times their memory into a cache, refuse nothing, and evict only the keys that expire first",
        DisableParallelization = true)]
    public async Task Five_times_the_memory()
    {
        TakesLong();
        var limit = new Dictionary<string, string>(StringComparer.Ordinal) { ["DOTNET_GCHeapHardLimit"] = $"0x{MemoryBytes:x}" };
        var cluster = await StartCompleteAsync(3, new ClusterPlan { Environment = limit, Redis = true });
        using var redis = await RedisClient.ConnectAsync(cluster[0].RedisPort);
        await Eventually.EqualAsync("+OK", _ => redis.RunAsync("SET other kept EX 1800"), Patience, Cancel);
        await WriteAsync(cluster[0], "without-end", "kept", ttl: 0);
        await WriteAsync(cluster[0], "late", "kept", ttl: 86_400);
        var value = new string('x', ValueBytes);

        await Task.WhenAll(cluster.Select(async (node, index) =>
        {
            for (var key = index; key < Writes; key += cluster.Count) await WriteAsync(node, $"{key}", value, ttl: 3600);
        }));
        await WriteAsync(cluster[0], "last", value, ttl: 3600);

        Assert.Equal(["", value, "kept", "kept"], await Task.WhenAll(((string[])["0", "last", "late", "without-end"]).Select(ReadAsync)));
        Assert.Contains("kept", await redis.RunAsync("GET other"), StringComparison.Ordinal);
        Assert.True((await Task.WhenAll(cluster.Select(EvictedAsync))).Sum() > Writes / 2);
        Assert.Contains("more keys were evicted", cluster.Logs(linesEach: 1000), StringComparison.Ordinal);

        async Task<string?> ReadAsync(string key) =>
            (await new RegisterType(cluster[1].Client, "caches").ReadAsync("b", key, cancel: Cancel)).Value;
    }

    private static async Task<long> EvictedAsync(ClusterNode node) =>
        (await Http.GetStringAsync(new Uri(node.Url, "/metrics"), Cancel)).Split('\n')
        .Where(line => line.StartsWith("gossipcluster_replicas_evicted_total", StringComparison.Ordinal))
        .Sum(line => long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));

    // The client would repeat a write that is refused.
    private static async Task WriteAsync(ClusterNode node, string key, string value, int ttl)
    {
        using var body = new StringContent($$"""{"assign":"{{value}}"}""", null, "application/json");
        var url = new Uri(node.Url, $"/types/caches/buckets/b/datatypes/{key}?ttl={ttl}");
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Headers.Add("Idempotency-Key", Guid.CreateVersion7().ToString());
        request.Content = body;
        using var answer = await Http.SendAsync(request, Cancel);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Cancel));
    }
}
