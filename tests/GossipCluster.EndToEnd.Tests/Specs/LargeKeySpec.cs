using System.Net;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;
using static System.FormattableString;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary>A key of a fifth of the heap is sent in parts or refused clearly. No node runs out of memory.</summary>
public sealed class LargeKeySpec : LimitedMemorySpec
{
    private const int HeapMiB = 256;
    private const int PageCount = 100;
    private const string Path = "/types/documents/buckets/b/datatypes/large";

    private static readonly string Page = new('x', 500_000);

    [Fact(DisplayName = "A node with a small heap backs up and returns a document of 50 MB, and refuses what it has no room for")]
    public async Task A_large_document()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(1, SmallHeaps());
        var node = cluster[0];
        await WritePagesAsync(node, Path, PageCount);
        var folder = Directory.CreateTempSubdirectory("gossip-large-key-");
        try
        {
            Assert.Equal(0, await ExitCodeAsync(node, "backup", "create", folder.FullName));
            Assert.Equal(0, await ExitCodeAsync(node, "backup", "verify", folder.FullName));
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        var reads = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => TryReadAsync(node)));
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => EditAsync(node, $"{Path}?returnbody=true", "title", "scans"));

        Assert.Contains(PageCount, reads);
        Assert.All(reads, pages => Assert.True(pages is null or PageCount));
        Assert.Contains("enough free memory", refused.Message, StringComparison.Ordinal);
        Assert.Equal(PageCount, await TryReadAsync(node));
        Assert.Equal(WatchEventKind.Unreadable, (await FirstEventAsync(node)).Kind);
        await AssertNeverOutOfMemoryAsync(cluster);
    }

    [Fact(DisplayName = "Nodes with small heaps send a hash of 50 MB to a primary that has missed it")]
    public async Task A_large_hash_is_repaired()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, SmallHeaps());
        using var client = await ConnectAsync(cluster[0]);
        await cluster[2].KillAsync();
        for (var page = 0; page < PageCount; page++) Assert.Equal(":1", await client.RunAsync(Invariant($"HSET large f{page} {Page}")));
        for (var page = 0; page < 80; page++) Assert.Equal("+OK", await client.RunAsync(Invariant($"SET other{page} {Page}")));

        await cluster[2].RestartAsync();

        await cluster[2].WaitReadyAsync(BarrierTimeout, Cancel);
        await Eventually.EqualAsync(0, _ => ExitCodeAsync(cluster[2], "entropy"), Patience, Cancel);
        await AssertNeverOutOfMemoryAsync(cluster);
    }

    [Fact(DisplayName = "An audit reports a damaged document that the heap cannot hold in a message, and does not copy it")]
    public async Task A_large_document_is_audited()
    {
        TakesLong();
        var environment = HeapOf(HeapMiB);
        environment["GOSSIPCLUSTER_TESTING"] = "1";
        environment["GOSSIPCLUSTER__TESTING__DAMAGE__ENABLED"] = "on";
        var cluster = await StartCompleteAsync(2, SmallHeaps() with { EnvironmentOf = _ => environment });
        await WritePagesAsync(cluster[0], Path, PageCount);
        await Healing.WaitConvergedAsync(cluster, Patience, Cancel);
        const string damage = "/testing/damage?type=documents&bucket=b&key=large&kind=flip-payload";
        await cluster[1].Client.JsonAsync(HttpMethod.Post, damage, cancel: Cancel);

        await Eventually.EqualAsync(1, _ => AuditedDifferencesAsync(cluster[0]), Patience, Cancel);

        Assert.Contains("documents/b/large", await cluster[0].LogAsync(Cancel), StringComparison.Ordinal);
        await AssertNeverOutOfMemoryAsync(cluster);
    }

    [Fact(DisplayName = "A query of an atomic bucket refuses a document for whose text the heap has no room, and still finds its key")]
    public async Task A_large_document_is_queried()
    {
        TakesLong();
        const string bucket = "/types/scans/buckets/b";
        var cluster = await StartCompleteAsync(1, SmallHeaps() with { EnvironmentOf = _ => HeapOf(HeapMiB / 2) });
        var client = cluster[0].Client;
        const string type = """{"props":{"datatype":"document","atomic":true,"indexes":["$key"]}}""";
        await client.JsonAsync(HttpMethod.Put, "/types/scans", type, Cancel);
        await FillAsync(cluster[0], $"{bucket}/datatypes/large");

        var keys = await client.JsonAsync(HttpMethod.Post, $"{bucket}/query", """{"order":"$key","values":false}""", Cancel);
        var refused = await Assert.ThrowsAsync<GossipClusterException>(
            () => client.JsonAsync(HttpMethod.Post, $"{bucket}/query", """{"order":"$key"}""", Cancel));

        Assert.Equal("large", Assert.Single(keys.GetProperty("results").EnumerateArray()).GetProperty("key").GetString());
        Assert.Contains("enough free memory", refused.Message, StringComparison.Ordinal);
        await AssertNeverOutOfMemoryAsync(cluster);
    }

    private static async Task WritePagesAsync(ClusterNode node, string path, int count)
    {
        await node.Client.JsonAsync(HttpMethod.Post, path, """{"put":{}}""", Cancel);
        for (var page = 0; page < count; page++) await EditAsync(node, path, Invariant($"page{page}"), Page);
    }

    /// <summary>Goes up to the threshold for writes. There, a node may refuse one until a collection has found its garbage.</summary>
    private static async Task FillAsync(ClusterNode node, string path)
    {
        await WritePagesAsync(node, path, count: 80);
        for (var page = 80; page < 112; page++)
        {
            var member = Invariant($"page{page}");
            await Eventually.TrueAsync(_ => RefusalOfAsync(EditAsync(node, path, member, Page)), Patience, Cancel);
        }
    }

    private static async Task<string?> RefusalOfAsync(Task write)
    {
        try
        {
            await write;
            return null;
        }
        catch (GossipClusterException refused) when (refused.Message.Contains("enough memory", StringComparison.Ordinal))
        {
            return refused.Message;
        }
    }

    private static async Task<int> AuditedDifferencesAsync(ClusterNode node)
    {
        var audit = await node.Client.JsonAsync(HttpMethod.Post, "/cluster/audit?wait=20s", cancel: Cancel);
        var partitions = audit.GetProperty("partitions").EnumerateArray();
        return partitions.Sum(partition => partition.TryGetProperty("differences", out var count) ? count.GetInt32() : 0);
    }

    private static ClusterPlan SmallHeaps() => new() { EnvironmentOf = _ => HeapOf(HeapMiB), Redis = true, Extra = ["--partitions", "8"] };

    private static Task EditAsync(ClusterNode node, string path, string member, string text) =>
        node.Client.JsonAsync(HttpMethod.Post, path, $$$"""{"set":{"/{{{member}}}":"{{{text}}}"}}""", Cancel);

    private static ValueTask<WatchEvent<Scans>> FirstEventAsync(ClusterNode node) =>
        new DocumentType(node.Client, "documents").WatchAsync<Scans>("b", "large", new() { Snapshot = true }, Cancel).FirstAsync(Cancel);

    /// <summary>Returns the number of members; null if the node has no memory for the answer now.</summary>
    private static async Task<int?> TryReadAsync(ClusterNode node)
    {
        try
        {
            return (await node.Client.JsonAsync(HttpMethod.Get, Path, cancel: Cancel)).GetProperty("value").GetPropertyCount();
        }
        catch (GossipClusterException refused) when (refused.Status == HttpStatusCode.ServiceUnavailable)
        {
            return null;
        }
    }

    public sealed record Scans(string? Title);
}
