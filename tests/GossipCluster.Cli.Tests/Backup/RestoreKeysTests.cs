using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Writing;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

public sealed class RestoreKeysTests : ClusterTest
{
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "8"] };

    private readonly string _path = Directory.CreateTempSubdirectory("gossip-backup-").FullName;

    [Fact]
    public async Task Buckets_of_every_type_are_as_they_were_and_a_second_run_finds_no_change()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, Plan))[0];
        var writes = new RandomWrites(node, seed: 5, Cancel);
        using var redis = await RedisClient.ConnectAsync(node.RedisPort);
        await writes.CreateTypesAsync();
        await writes.WriteAsync();
        await writes.WriteLargeAsync();
        await redis.RunAsync("SELECT 16; INCR n; RPUSH l a b; XADD s 1-1 f v; SET t 1 EX 9000; SADD first a; RENAME first second");
        for (var round = 0; round < 3; round++) await writes.WriteAsync();
        var before = await ClientView.OfAsync(node, Cancel);
        await RunAsync(node, ExitCode.Done, "create");
        await writes.WriteAsync();
        await redis.RunAsync("INCR n; LPOP l; XADD s 2-1 f v; PERSIST t; RENAME second third");
        Assert.NotEmpty(before.DifferencesTo(await ClientView.OfAsync(node, Cancel)));

        var folder = new BackupFolder(_path);
        var chain = (await folder.ReadAsync(Cancel)).ChainOf(null);
        var buckets = BackupReader.PartitionsOf(chain).ToAsyncEnumerable()
            .SelectMany(partition => BackupReader.KeysOfAsync(folder, chain, partition.N, partition.Partition, Cancel))
            .Select(key => new KeyScope(key.Type, key.Bucket));
        await foreach (var bucket in buckets.Distinct())
        {
            var restore = new RestoreKeysRun(node.Client, folder, chain, bucket, _ => { });
            await restore.ApplyAsync(await restore.PlanAsync(Cancel), Cancel);
            Assert.Empty((await restore.PlanAsync(Cancel)).Changes);
        }

        var differences = before.DifferencesTo(await ClientView.OfAsync(node, Cancel)).ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    [Fact]
    public async Task The_command_shows_its_changes_first_and_makes_none_outside_its_scope()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, Plan))[0];
        await IncrementAsync("a-changed", "a-deleted", "a-same", "other");
        await RunAsync(node, ExitCode.Done, "create");
        await IncrementAsync("a-changed", "a-new", "other");
        await node.Client.DeleteAsync(new("counters", "b", "a-deleted"), cancel: Cancel);

        var preview = await RestoreAsync(ExitCode.Done, "--prefix", "a", "--dry-run", "--yes");
        Assert.Matches(@"replace +a-changed +2 +1\s+create +a-deleted +- +1\s+delete +a-new +1 +-\s.*1 unchanged", preview);
        Assert.Equal(preview, await RestoreAsync(ExitCode.Usage, "--prefix", "a"));
        await RestoreAsync(ExitCode.Usage, "--yes");
        await RestoreAsync(ExitCode.Usage, "--prefix", string.Empty, "--yes");
        await RestoreAsync(ExitCode.NotFound, "a-new", "--yes");
        Assert.Equal("2 0 1 2", await ValuesAsync());

        await RestoreAsync(ExitCode.Done, "--all", "--only-missing", "--yes");
        Assert.Equal("2 1 1 2", await ValuesAsync());
        await IncrementAsync("a-deleted");
        await RestoreAsync(ExitCode.Done, "a-changed", "--yes");
        Assert.Equal("1 2 1 2", await ValuesAsync());
        await RestoreAsync(ExitCode.Done, "--prefix", "a", "--keep-new", "--yes");
        Assert.Equal("1 1 1 2", await ValuesAsync());
        await RestoreAsync(ExitCode.Done, "--all", "--yes");
        Assert.Equal("1 1 0 1", await ValuesAsync());

        Task<string> RestoreAsync(int code, params string[] words) => RunAsync(node, code, "restore-keys", ["counters", "b", .. words]);

        async Task IncrementAsync(params string[] keys)
        {
            foreach (var key in keys) await node.Client.Counters.IncrementAsync("b", key, cancel: Cancel);
        }

        async Task<string> ValuesAsync()
        {
            string[] keys = ["a-changed", "a-deleted", "a-new", "other"];
            var found = await Task.WhenAll(keys.Select(async key => await node.Client.Counters.ReadAsync("b", key, cancel: Cancel)));
            return string.Join(' ', found.Select(counter => counter.Value));
        }
    }

    [Fact]
    public async Task A_missing_key_that_a_client_creates_after_the_preview_keeps_its_value()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, Plan))[0];
        await node.Client.Counters.IncrementAsync("b", "k", cancel: Cancel);
        await RunAsync(node, ExitCode.Done, "create");
        await node.Client.DeleteAsync(new("counters", "b", "k"), cancel: Cancel);
        var folder = new BackupFolder(_path);
        var chain = (await folder.ReadAsync(Cancel)).ChainOf(null);
        var restore = new RestoreKeysRun(node.Client, folder, chain, new KeyScope("counters", "b"), _ => { }) { CreatesOnly = true };
        var plan = await restore.PlanAsync(Cancel);
        Assert.Single(plan.Changes);

        await node.Client.Counters.IncrementAsync("b", "k", 9, cancel: Cancel);

        Assert.Equal(0, await restore.ApplyAsync(plan, Cancel));
        Assert.Equal(9, (await node.Client.Counters.ReadAsync("b", "k", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_missing_key_that_a_client_creates_just_before_the_write_keeps_its_value()
    {
        TakesLong();
        var node = (await StartCompleteAsync(1, Plan))[0];
        await node.Client.Counters.IncrementAsync("b", "k", cancel: Cancel);
        await RunAsync(node, ExitCode.Done, "create");
        await node.Client.DeleteAsync(new("counters", "b", "k"), cancel: Cancel);
        using var relay = new HttpRelay(node, async (request, forward) =>
        {
            var isWrite = request.Contains("\"op\"", StringComparison.Ordinal);
            if (isWrite) await node.Client.Counters.IncrementAsync("b", "k", 9, cancel: Cancel);
            return await forward();
        });

        string[] words = ["backup", "restore-keys", _path, "counters", "b", "k", "--only-missing", "--yes"];
        using var gossip = new GossipProcess(words, ("GOSSIPCLUSTER_NODE", relay.Url.AbsoluteUri));

        Assert.Contains("Changed 0 keys", (await gossip.EndAsync(Cancel)).Output, StringComparison.Ordinal);
        Assert.Equal(9, (await node.Client.Counters.ReadAsync("b", "k", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_node_without_a_majority_does_not_say_that_keys_are_unchanged()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, Plan with { Processes = ["n2"] });
        await cluster[0].Client.Counters.IncrementAsync("b", "k", cancel: Cancel);
        await RunAsync(cluster[0], ExitCode.Done, "create");
        var folder = new BackupFolder(_path);
        var chain = (await folder.ReadAsync(Cancel)).ChainOf(null);
        var once = RetryTimes.Default with { Patience = TimeSpan.Zero };
        var restore = new RestoreKeysRun(cluster[0].Client, folder, chain, new KeyScope("counters", "b", "k"), _ => { }) { Times = once };

        await cluster[1].KillAsync();

        var refusal = await Assert.ThrowsAsync<CommandException>(() => restore.PlanAsync(Cancel));
        Assert.EndsWith("gossip doctor", refusal.Message, StringComparison.Ordinal);
    }

    protected override ValueTask CleanUpAsync()
    {
        Directory.Delete(_path, recursive: true);
        return ValueTask.CompletedTask;
    }

    private async Task<string> RunAsync(ClusterNode node, int code, string command, params string[] words)
    {
        var result = await GossipCli.RunAsync(node, ["backup", command, _path, .. words], Cancel);
        Assert.True(result.ExitCode == code, $"{string.Join(' ', words)}: {result}");
        return result.Output;
    }
}
