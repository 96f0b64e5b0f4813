using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>A restored cluster stays as the backup was.</summary>
public sealed class RestoredClusterTests : ClusterTest
{
    private const string Values = "GET balance; LRANGE jobs 0 -1";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "8"] };

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-backup-").FullName;

    [Fact]
    public async Task A_node_of_the_lost_cluster_is_refused_and_changes_nothing()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan);
        await RedisAsync(cluster[2], "INCRBY balance 100; RPUSH jobs a b");
        await RunAsync(cluster[0], "backup", "create", _folder);
        await cluster.StopAsync();
        foreach (var node in cluster.Take(2)) await node.RestartAsync(emptyDisk: true);
        foreach (var node in cluster.Take(2)) await node.WaitReadyAsync(Patience, Cancel);
        await RunAsync(cluster[0], "backup", "restore", _folder);

        await cluster[2].RestartAsync();
        await Eventually.TrueAsync(
            async stop => (await cluster[2].LogAsync(stop)).Contains("refuses this node", StringComparison.Ordinal) ? null : "n3 is silent",
            Patience,
            Cancel);

        // A member that restarts meets the old node before it meets the other member.
        await cluster[1].StopAsync();
        await cluster[1].RestartAsync();
        await cluster[1].WaitReadyAsync(Patience, Cancel);
        foreach (var node in cluster.Take(2)) Assert.Equal("100; *[a b]", await RedisAsync(node, Values));

        await cluster[2].StopAsync();
        await cluster[2].RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        Assert.Equal("100; *[a b]", await RedisAsync(cluster[2], Values));
    }

    [Fact]
    public async Task A_key_keeps_an_expiry_that_is_more_than_ten_years_away()
    {
        TakesLong();
        const long Year2100 = 4_102_444_800;
        var node = (await StartCompleteAsync(1, Plan))[0];
        await RedisAsync(node, $"SET licence x EXAT {Year2100}");
        await RunAsync(node, "backup", "create", _folder);
        await node.StopAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, Cancel);

        await RunAsync(node, "backup", "restore", _folder);

        var expires = long.Parse((await RedisAsync(node, "EXPIRETIME licence")).TrimStart(':'), CultureInfo.InvariantCulture);
        Assert.InRange(expires, Year2100, Year2100 + (long)Patience.TotalSeconds);
    }

    [Fact]
    public async Task An_import_on_a_first_seed_that_is_alone_is_refused_and_leaves_it_free_to_merge()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, Plan);
        await RedisAsync(cluster[1], "INCRBY balance 100");
        await cluster.StopAsync();
        await cluster[0].RestartAsync(emptyDisk: true);
        await cluster[0].WaitReadyAsync(Patience, Cancel);

        Assert.Contains("never reached its other seeds", await FailedImportAsync(cluster[0]), StringComparison.Ordinal);

        await cluster[1].RestartAsync();
        await Eventually.EqualAsync("100", _ => RedisAsync(cluster[0], "GET balance"), Patience, Cancel);
    }

    protected override ValueTask CleanUpAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    private static async Task<string> RedisAsync(ClusterNode node, string commands)
    {
        using var client = await RedisClient.ConnectAsync(node.RedisPort);
        return await client.RunAsync(commands);
    }

    private async Task<string> FailedImportAsync(ClusterNode node)
    {
        var file = Path.Combine(_folder, "stock.csv");
        await File.WriteAllTextAsync(file, "key,value\ntea,1\n", Cancel);
        string[] args = ["import", file, "--type", "counters", "--bucket", "stock"];
        using var gossip = new GossipProcess(args, ("GOSSIPCLUSTER_NODE", node.Url.AbsoluteUri));
        var ended = await gossip.EndAsync(Cancel);
        Assert.NotEqual(ExitCode.Done, ended.Code);
        return ended.Errors;
    }

    private static async Task RunAsync(ClusterNode node, params string[] args)
    {
        using var gossip = new GossipProcess(args, ("GOSSIPCLUSTER_NODE", node.Url.AbsoluteUri));
        var ended = await gossip.EndAsync(Cancel);
        Assert.True(ended.Code == ExitCode.Done, $"{ended.Output}{ended.Errors}");
    }
}
