using GossipCluster.EndToEnd.Tests.Releases;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Specs;

/// <summary><c>gossip purge</c> on real processes. The test searches their files.</summary>
public sealed class PurgeSpec : ClusterTest
{
    private const string People = "/types/documents/buckets/people/documents";
    private const string EditOfBob = "/types/documents/buckets/people/datatypes/bob";
    private const string Address = """{"name":"Ann","address":"1 secret road"}""";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(8);

    [Fact]
    public async Task It_names_a_dead_node_and_after_its_return_no_file_has_deleted_data()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, new ClusterPlan
        {
            Processes = ClusterPlan.EveryNode,
            Redis = true,
            Extra = ["--partitions", "8"],
        });
        await cluster[0].ChangeAsync(HttpMethod.Put, $"{People}/secret?w=3", Address);
        await cluster[0].ChangeAsync(HttpMethod.Put, $"{People}/ann?w=3", Address);
        await cluster[0].ChangeAsync(HttpMethod.Put, $"{People}/bob?w=3", """{"tags":["secret","new"]}""");
        await cluster[1].ChangeAsync(HttpMethod.Post, EditOfBob, """{"remove":["/tags/~=\"secret\""]}""");
        Assert.Equal("+OK; +OK", await cluster[1].RedisAsync("SET a secret; SET b secret PX 1"));
        await Eventually.EqualAsync("+OK; +OK", _ => cluster[1].RedisAsync("SELECT 16; SET c secret"), Patience, Cancel);
        await cluster[2].KillAsync();
        await cluster[0].ChangeAsync(HttpMethod.Delete, $"{People}/secret", null);
        await cluster[0].ChangeAsync(HttpMethod.Patch, $"{People}/ann", """{"address":null}""");
        await Eventually.EqualAsync("+OK; +OK; :0", _ => cluster[1].RedisAsync("SET a new; SELECT 16; DEL c"), Patience, Cancel);
        Assert.All(cluster, node => Assert.NotEmpty(FilesWithSecret(node)));

        var partial = await GossipCli.RunAsync(cluster[0], ["purge"], Patience, Cancel);

        Assert.Equal(3, partial.ExitCode);
        Assert.Contains("Not purged on n3", partial.Output, StringComparison.Ordinal);

        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        var whole = await GossipCli.RunAsync(cluster[0], ["purge"], Patience, Cancel);

        Assert.True(whole.ExitCode == 0, whole.Output + whole.Error);
        foreach (var node in cluster) await node.KillAsync();
        Assert.Empty(cluster.SelectMany(FilesWithSecret));
        foreach (var node in cluster) await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        Assert.Equal("""{"name":"Ann"}""", (await cluster[2].GetAsync($"{People}/ann?r=3")).Body);
        Assert.Equal("""{"tags":["new"]}""", (await cluster[2].GetAsync($"{People}/bob?r=3")).Body);
        Assert.Equal("new", await cluster[2].RedisAsync("GET a"));
    }

    [Fact]
    public async Task It_does_not_claim_success_while_a_note_names_a_deleted_key()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, new ClusterPlan { Extra = ["--partitions", "8"] }))[0];
        await node.ChangeAsync(HttpMethod.Put, $"{People}/ann", Address, Guid.CreateVersion7());
        await node.ChangeAsync(HttpMethod.Delete, $"{People}/ann", null);

        var result = await GossipCli.RunAsync(node, ["purge", "--timeout", "5s"], Patience, Cancel);

        Assert.Equal(4, result.ExitCode);
        Assert.Contains("n1 still waits for", result.Output, StringComparison.Ordinal);
    }

    private static IEnumerable<string> FilesWithSecret(ClusterNode node) =>
        Directory.GetFiles(node.DataFolder, "*", SearchOption.AllDirectories).Where(path => new FileInfo(path).Length > 0).Where(HasSecret);

    private static bool HasSecret(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.GetBuffer().AsSpan().IndexOf("secret"u8) >= 0;
    }
}
