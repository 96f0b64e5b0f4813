using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Backups and exports of atomic buckets.</summary>
public sealed class AtomicBucketTests : ClusterTest
{
    private const int Accounts = 50;
    private const string Stream = "XRANGE events - +; XADD events 7-* next 1";
    private const string Groups = "XINFO STREAM events FULL";
    private const string Account = """{"type":"accounts","bucket":"shop","key":"ann","datatype":"counter","value":5,"atomic":true}""";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Small = new() { Redis = true, Extra = ["--partitions", "8"] };

    private readonly string _folder = Directory.CreateTempSubdirectory("gossip-atomic-").FullName;

    [Fact]
    public async Task A_backup_and_an_export_have_only_whole_transactions()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Small);
        var backup = Path.Combine(_folder, "backup");
        var export = Path.Combine(_folder, "export.jsonl");
        using var client = await ConnectAsync(cluster[0]);
        await client.RunAsync("XADD events 1-1 f v; XADD events 7-7 g w; XGROUP CREATE events g 0; XGROUP CREATE events \u00ff 1");
        await client.RunAsync("XREADGROUP GROUP g ann STREAMS events >; XCLAIM events g \u00ff 0 1-1; XDEL events 7-7; SET k0 1000");
        var groups = await client.RunAsync(Groups);

        var copying = CopyAsync();
        for (var from = 0; !copying.IsCompleted; from = (from + 1) % Accounts)
            Assert.Matches(
                @"\*\[:-?\d+ :-?\d+\]$", await client.RunAsync($"MULTI; DECRBY k{from} {from}; INCRBY k{from / 2} {from}; EXEC"));
        await copying;

        await client.RunAsync("FLUSHDB");
        await RunAsync(cluster[1], "import", export);
        await AssertWholeAsync(cluster[2], groups);

        await cluster.StopAsync();
        await cluster[0].RestartAsync(emptyDisk: true);
        await cluster[1].RestartAsync(emptyDisk: true);
        foreach (var node in cluster.Take(2)) await node.WaitReadyAsync(Patience, Cancel);
        await RunAsync(cluster[0], "backup", "restore", backup);
        await AssertWholeAsync(cluster[1], groups);

        async Task CopyAsync()
        {
            await RunAsync(cluster[1], "backup", "create", backup);
            await RunAsync(cluster[2], "export", "redis-atomic", "--file", export);
        }
    }

    [Fact]
    public async Task An_export_keeps_a_type_atomic_and_says_that_it_leaves_out_the_atomic_databases()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(1, Small);
        var export = Path.Combine(_folder, "export.jsonl");
        using var client = await ConnectAsync(cluster[0]);
        await client.RunAsync("SET atomic 1; SELECT 0; SET plain 1");
        await File.WriteAllTextAsync(export, Account, Cancel);
        await RunAsync(cluster[0], "import", export, "--create-types");

        Assert.Equal(Account, (await RunAsync(cluster[0], "export", "accounts")).Output.Trim());
        Assert.Contains("gossip export redis-atomic", (await RunAsync(cluster[0], "export", "redis")).Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_come_back_without_an_expiry_and_a_stream_keeps_its_last_id()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, Small);
        var backup = Path.Combine(_folder, "backup");
        var export = Path.Combine(_folder, "export.jsonl");
        using var client = await ConnectAsync(cluster[0]);
        await client.RunAsync("SET lasting 1; SET brief 1 EX 9000; XADD events 1-1 f v");
        await RunAsync(cluster[0], "backup", "create", backup);
        await RunAsync(cluster[0], "export", "redis-atomic", "--file", export);
        await client.RunAsync("FLUSHDB");

        await RunAsync(cluster[0], "import", export);
        Assert.Equal(":-1; :1; 7-7", await client.RunAsync("TTL lasting; PERSIST brief; XADD events 7-7 g w"));

        var put = await GossipCli.RunAsync(cluster[0], ["backup", "show", backup, "redis-atomic", "16", "--put"], Cancel);
        Assert.Equal(ExitCode.WithFailures, put.ExitCode);
        Assert.Contains("Not written back: the stream of 'events'.", put.Error, StringComparison.Ordinal);
        Assert.Equal("7-8", await client.RunAsync("XADD events 7-* next 1"));
    }

    [Fact]
    public async Task Without_a_majority_an_export_names_the_cause_and_a_backup_keeps_its_warning()
    {
        TakesLong();
        const string Warning = "copied without a majority";
        var cluster = await StartCompleteAsync(3, Small with { Processes = ["n2", "n3"] });
        var backup = Path.Combine(_folder, "backup");
        using var client = await ConnectAsync(cluster[0]);
        await client.RunAsync("SET k 1");
        await RunAsync(cluster[0], "export", "redis-atomic");
        await cluster[1].KillAsync();
        await cluster[2].KillAsync();

        using var export = new GossipProcess(["export", "redis-atomic", "16"], ("GOSSIPCLUSTER_NODE", cluster[0].Url.AbsoluteUri));
        var errors = (await export.EndAsync(Cancel)).Errors;
        Assert.True(errors.Contains("A snapshot needs a majority", StringComparison.Ordinal), errors);

        using var create = new GossipProcess(["backup", "create", backup], ("GOSSIPCLUSTER_NODE", cluster[0].Url.AbsoluteUri));
        var created = await create.EndAsync(Cancel);
        Assert.Equal(ExitCode.WithFailures, created.Code);
        Assert.Contains(Warning, created.Errors, StringComparison.Ordinal);
        Assert.Contains(Warning, (await RunAsync(cluster[0], "backup", "verify", backup)).Errors, StringComparison.Ordinal);

        await cluster[0].StopAsync();
        foreach (var node in cluster) await node.RestartAsync(emptyDisk: true);
        foreach (var node in cluster) await node.WaitReadyAsync(Patience, Cancel);
        Assert.Contains(Warning, (await RunAsync(cluster[0], "backup", "restore", backup)).Errors, StringComparison.Ordinal);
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

    private static async Task AssertWholeAsync(ClusterNode node, string groups)
    {
        using var client = await ConnectAsync(node);
        var amounts = await client.RunAsync(string.Join("; ", Enumerable.Range(0, Accounts).Select(key => $"INCRBY k{key} 0")));

        Assert.Equal(1000, amounts.Split("; ").Sum(amount => int.Parse(amount.TrimStart(':'), CultureInfo.InvariantCulture)));
        Assert.Equal($"{groups}; :2", await client.RunAsync($"{Groups}; XACK events g 1-1 7-7"));
        Assert.Equal("*[*[1-1 *[f v]]]; 7-8", await client.RunAsync(Stream));
    }

    private static async Task<(string Output, string Errors)> RunAsync(ClusterNode node, params string[] args)
    {
        using var gossip = new GossipProcess(args, ("GOSSIPCLUSTER_NODE", node.Url.AbsoluteUri));
        var ended = await gossip.EndAsync(Cancel);
        Assert.True(ended.Code == ExitCode.Done, $"{ended.Output}{ended.Errors}");
        return (ended.Output, ended.Errors);
    }
}
