using GossipCluster.Cli.Backup;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>A key that no message can hold, on processes.</summary>
public sealed class HugeKeyTests : ClusterTest
{
    private const int JobCount = 90;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly ClusterPlan Plan = new() { Redis = true, IsPatient = true, Extra = ["--partitions", "4"] };
    private static readonly string Padding = new('x', 1_000_000);

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-huge-").FullName;

    [Fact(DisableParallelization = true)]
    public async Task It_is_synced_to_a_returning_node_renamed_backed_up_and_restored()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n3"] });
        using var client = await ConnectAsync(cluster[0]);
        await cluster[2].KillAsync();
        for (var job = 0; job < JobCount; job++) Assert.Equal($":{job + 1}", await client.CallAsync("RPUSH", "wait", $"{job}{Padding}"));
        await RunAsync(cluster[0], "backup", "create", _folder);
        Assert.Equal(1, (await new BackupFolder(_folder).ReadAsync(Cancel)).ChainOf(null)[0].KeyCount);

        Assert.Equal("+OK; :1; :1", await client.RunAsync("RENAME wait paused; RPUSH wait new; EXPIRE paused 9000"));
        await cluster[2].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await Eventually.EqualAsync(ExitCode.Done, async _ => (await EndAsync(cluster[2], "entropy")).Code, Patience, Cancel);
        await RunAsync(cluster[2], "audit", "--wait");
        await RunAsync(cluster[1], "backup", "create", _folder);
        var export = await EndAsync(cluster[1], "export", "redis-atomic", "--file", Path.Combine(_folder, "export.jsonl"));
        Assert.Contains("redis-atomic/16/paused is too large", export.Errors, StringComparison.Ordinal);

        await cluster.StopAsync();
        foreach (var node in cluster.Take(2)) await node.RestartAsync(emptyDisk: true);
        foreach (var node in cluster.Take(2)) await node.WaitReadyAsync(Patience, Cancel);
        await RunAsync(cluster[0], "backup", "restore", _folder);

        using var restored = await ConnectAsync(cluster[1]);
        Assert.Equal($"*[new]; :{JobCount}; :1", await restored.RunAsync("LRANGE wait 0 -1; LLEN paused; PERSIST paused"));
        for (var job = 0; job < JobCount; job++)
            Assert.Equal($"{job}", (await restored.RunAsync($"LINDEX paused {job}"))[..^Padding.Length]);

        string[] put = ["backup", "show", _folder, "redis-atomic", "16", "paused", "--put"];
        Assert.Equal(ExitCode.WithFailures, (await EndAsync(cluster[0], put)).Code);
        await restored.RunAsync("DEL paused");
        var written = await EndAsync(cluster[0], put);
        Assert.Equal((ExitCode.Done, $":{JobCount}"), (written.Code, await restored.RunAsync("LLEN paused")));
        Assert.Equal(JobCount * Padding.Length, written.Output.AsSpan().Count('x'));
    }

    [Theory]
    [InlineData("redis", "0", "--all --yes")]
    [InlineData("redis-atomic", "16", "wait")]
    public async Task It_does_not_stop_a_delete_or_the_export_of_other_keys(string type, string database, string keys)
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, Plan))[0];
        using var client = await ConnectAsync(node);
        await client.RunAsync($"SELECT {database}; SET other 1");
        for (var job = 0; job < JobCount; job++) Assert.Equal($":{job + 1}", await client.CallAsync("RPUSH", "wait", $"{job}{Padding}"));

        await RunAsync(node, "export", type, database, "--prefix", "oth", "--file", Path.Combine(_folder, "other.jsonl"));
        var export = await EndAsync(node, "export", type, database, "--file", Path.Combine(_folder, "all.jsonl"));
        await RunAsync(node, ["delete", type, database, .. keys.Split(' ')]);

        Assert.Contains($"{type}/{database}/wait is too large", export.Errors, StringComparison.Ordinal);
        Assert.Equal(":0", await client.RunAsync("EXISTS wait"));
    }

    protected override ValueTask CleanUpAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    private static async Task<RedisClient> ConnectAsync(ClusterNode node)
    {
        var client = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.EqualAsync("+OK; :0", _ => client.RunAsync("SELECT 16; EXISTS none"), Patience, Cancel);
        return client;
    }

    private static async Task RunAsync(ClusterNode node, params string[] args)
    {
        var ended = await EndAsync(node, args);
        Assert.True(ended.Code == ExitCode.Done, $"{ended.Output}{ended.Errors}");
    }

    private static async Task<(int Code, string Output, string Errors)> EndAsync(ClusterNode node, params string[] args)
    {
        using var gossip = new GossipProcess(args, ("GOSSIPCLUSTER_NODE", node.Url.AbsoluteUri));
        return await gossip.EndAsync(Cancel);
    }
}
