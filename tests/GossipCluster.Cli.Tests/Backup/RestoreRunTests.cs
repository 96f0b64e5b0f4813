using System.Net;
using System.Text.Json;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Tests.Palettes;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Cli.Writing;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Restores and imports that are interrupted, or lose a node.</summary>
public sealed class RestoreRunTests : ClusterTest
{
    private const int Keys = 300;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "8"] };

    private readonly Scratch _scratch = new();

    private string Folder => _scratch.PathOf("backups");

    private string[] Restore => ["backup", "restore", Folder];

    [Fact]
    public async Task The_same_command_continues_a_restore_unless_the_cluster_has_other_data()
    {
        var node = (await StartCompleteAsync(1, Plan))[0];
        await RunAsync(node, ExitCode.Done, "backup", "create", Folder);
        var other = (await new BackupFolder(Folder).ReadAsync(Cancel)).All[0].Id;
        await RunAsync(node, ExitCode.Done, "import", SaveKeys(5));
        await RunAsync(node, ExitCode.Done, "backup", "create", Folder);
        var expected = await ExportAsync(node);
        await node.StopAsync();
        await node.RestartAsync(emptyDisk: true);
        await node.WaitReadyAsync(Patience, Cancel);

        var ended = await InterruptionTests.InterruptAsync(node, Restore, request => InterruptionTests.Writes(request, "k7"), kills: false);
        Assert.Matches(
            "(?m)^Interrupted. The restore is incomplete: at least [0-9]+ (key is|keys are) restored.*same command", ended.Errors);
        await InterruptionTests.InterruptAsync(node, Restore, request => InterruptionTests.Writes(request, "running"), kills: true);

        Assert.Contains("another backup", await RunAsync(node, ExitCode.Failed, [.. Restore, "--backup", other]), StringComparison.Ordinal);
        await node.Client.Counters.IncrementAsync("b", "k1", cancel: Cancel);
        Assert.Contains("counters/b/k1 has changed", await RunAsync(node, ExitCode.Failed, Restore), StringComparison.Ordinal);
        await RunAsync(node, ExitCode.Done, "delete", "counters", "b", "k1");
        await node.Client.Counters.IncrementAsync("b", "new", cancel: Cancel);
        Assert.Contains("counters/b/new is not in the backup", await RunAsync(node, ExitCode.Failed, Restore), StringComparison.Ordinal);
        await RunAsync(node, ExitCode.Done, "delete", "counters", "b", "new");

        Assert.Equal($"{3 * Keys} keys are restored.\n", await RunAsync(node, ExitCode.Done, Restore));
        Assert.Equal(expected, await ExportAsync(node));
        Assert.Contains("holds data already", await RunAsync(node, ExitCode.Failed, Restore), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Any_values_are_recognized_when_a_restore_continues()
    {
        TakesLong();
        var old = (await StartCompleteAsync(1, Plan))[0];
        var writes = new RandomWrites(old, seed: 5, Cancel);
        await writes.CreateTypesAsync();
        await writes.WriteAsync();
        await writes.WriteLargeAsync();
        await writes.ChangePropertiesAsync();
        await RunAsync(old, ExitCode.Done, "backup", "create", Folder);
        var node = (await StartCompleteAsync(1, Plan))[0];

        await InterruptionTests.InterruptAsync(node, Restore, request => InterruptionTests.Writes(request, "running"), kills: true);
        await RunAsync(node, ExitCode.Done, Restore);

        Assert.Empty((await ClientView.OfAsync(old, Cancel)).DifferencesTo(await ClientView.OfAsync(node, Cancel)));
    }

    [Fact]
    public async Task A_file_that_changes_during_a_restore_fails_it()
    {
        TakesLong();
        var old = (await StartCompleteAsync(1, Plan))[0];
        await old.Client.Counters.IncrementAsync("b", "k", cancel: Cancel);
        await RunAsync(old, ExitCode.Done, "backup", "create", Folder);
        using var relay = new HttpRelay((await StartCompleteAsync(1, Plan))[0], async (request, forward) =>
        {
            var file = Directory.GetFiles(Folder, "*.gz", SearchOption.AllDirectories)[0];
            if (request.StartsWith("POST /cluster/loads", StringComparison.Ordinal)) await File.AppendAllTextAsync(file, "x", Cancel);
            return await forward();
        });

        using var gossip = new GossipProcess(Restore, ("GOSSIPCLUSTER_NODE", relay.Url.AbsoluteUri));

        var ended = await gossip.EndAsync(Cancel);
        Assert.Matches("The restore is incomplete(?s).*is damaged", ended.Errors);
        Assert.Equal(ExitCode.Failed, ended.Code);
    }

    [Fact]
    public async Task A_node_that_is_lost_with_a_write_does_not_add_it_when_it_returns()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ClusterPlan.EveryNode });
        await RunAsync(cluster[0], ExitCode.Done, "import", SaveKeys(5));
        var before = await ExportAsync(cluster[0]);

        // A write that only one node could get is refused.
        using var client = new GossipClusterClient(cluster[0].Client.Options);
        foreach (var node in cluster.Skip(1)) await node.KillAsync();
        using (var writer = new KeyWriter(client, RetryTimes.Default with { Patience = TimeSpan.Zero }, _ => { }))
        {
            var key = new KeyContent(0, "counters", "b", "k0", "counter", JsonElement.Parse("7"));
            await Assert.ThrowsAsync<CommandException>(() => writer.ReplaceAsync(key, Cancel));

            List<KeyContent> group =
            [
                key,
                key with { Type = "lists", Datatype = "list", Value = JsonElement.Parse("[\"y\"]") },
                key with { Type = "limits", Datatype = "limit", Initial = 7 },
            ];
            Assert.Equal(group.Count, (await GroupWriter.TryReplaceAsync(client, group, Cancel)).Count);
        }

        foreach (var node in cluster.Skip(1)) await node.RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        Assert.Equal(before, await ExportAsync(cluster[0]));

        // The import goes on without a node that dies during a request.
        var batches = 0;
        using var relay = new HttpRelay(cluster[1], async (request, forward) =>
        {
            var answer = forward();
            if (!request.Contains("\"replace\"", StringComparison.Ordinal) || Interlocked.Increment(ref batches) != 5) return await answer;
            await cluster[0].KillAsync();
            await answer;
            throw new IOException();
        });
        using var gossip = new GossipProcess(["import", SaveKeys(7)], ("GOSSIPCLUSTER_NODE", relay.Url.AbsoluteUri));
        var ended = await gossip.EndAsync(Cancel);
        Assert.True(ended.Code == ExitCode.Done && !cluster[0].IsRunning, ended.Errors);
        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);

        await RunAsync(cluster[0], ExitCode.Done, "sync", "now");
        foreach (var node in cluster) Assert.Equal(LinesOf(7).Order(StringComparer.Ordinal), await ExportAsync(node));
    }

    [Fact]
    public async Task A_restore_that_loses_its_node_continues_through_another_one()
    {
        TakesLong();
        var old = (await StartCompleteAsync(1, Plan))[0];
        await RunAsync(old, ExitCode.Done, "import", SaveKeys(5));
        await RunAsync(old, ExitCode.Done, "backup", "create", Folder);
        await old.StopAsync();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n1"] });
        var batches = 0;
        using var relay = new HttpRelay(cluster[0], async (request, forward) =>
        {
            var answer = forward();
            var isWrite = request.Contains("\"replace\"", StringComparison.Ordinal);
            if (isWrite && Interlocked.Increment(ref batches) == 2) await cluster[0].KillAsync();
            return await answer;
        });

        using var gossip = new GossipProcess(Restore, ("GOSSIPCLUSTER_NODE", relay.Url.AbsoluteUri));
        Assert.Contains("The restore is incomplete", (await gossip.EndAsync(Cancel)).Errors, StringComparison.Ordinal);
        await RunAsync(cluster[1], ExitCode.Done, Restore);

        await cluster[0].RestartAsync();
        await cluster.WaitRingCompleteAsync(Patience, Cancel);
        await RunAsync(cluster[0], ExitCode.Done, "sync", "now");
        Assert.Equal(LinesOf(5).Order(StringComparer.Ordinal), await ExportAsync(cluster[0]));
    }

    [Theory]
    [InlineData("has not built the index", true)]
    [InlineData("has no memory to build the index", false)]
    public async Task Indexes_are_declared_before_the_keys_and_the_restore_waits_while_they_are_built(string state, bool answers)
    {
        TakesLong();
        var old = await BackUpIndexedAsync();
        var problem = $$"""{"title":"index-building","detail":"Node 'n1' {{state}}."}""";
        var creation = string.Empty;
        var waits = 0;
        using var relay = new HttpRelay((await StartCompleteAsync(1, Plan))[0], (request, forward) =>
        {
            if (request.StartsWith("PUT /types/shop ", StringComparison.Ordinal)) creation = request;
            var fails = request.Contains("/query", StringComparison.Ordinal) && waits < 3;
            return fails ? throw new HttpRequestException(problem, inner: null, HttpStatusCode.ServiceUnavailable) : forward();
        });
        using var client = new GossipClusterClient(old.Client.Options with { Nodes = [relay.Url] });
        var folder = new BackupFolder(Folder);
        var restore = new RestoreRun(client, folder, said => waits += said.StartsWith("Waiting", StringComparison.Ordinal) ? 1 : 0)
        {
            Times = RetryTimes.Default with { Patience = TimeSpan.Zero, Pause = TimeSpan.FromMilliseconds(10) },
        };

        await restore.RunAsync((await folder.ReadAsync(Cancel)).ChainOf(null), Cancel);

        Assert.Contains("\"indexes\"", creation, StringComparison.Ordinal);
        Assert.Equal((answers, answers ? 3 : 0), (restore.AnswersQueries, waits));
    }

    [Fact]
    public async Task Indexes_give_way_if_the_keys_need_their_memory()
    {
        TakesLong();
        const string Full = """{"title":"unavailable","detail":"This node does not have enough memory for the write."}""";
        var old = await BackUpIndexedAsync();
        var hasRoom = false;
        using var relay = new HttpRelay((await StartCompleteAsync(1, Plan))[0], (request, forward) =>
        {
            hasRoom |= request.Contains("\"indexes\":[]", StringComparison.Ordinal);
            var fails = !hasRoom && request.Contains("\"replace\"", StringComparison.Ordinal);
            return fails ? throw new HttpRequestException(Full, inner: null, HttpStatusCode.ServiceUnavailable) : forward();
        });
        using var client = new GossipClusterClient(old.Client.Options with { Nodes = [relay.Url] });
        var folder = new BackupFolder(Folder);
        var restore = new RestoreRun(client, folder, _ => { }) { Times = RetryTimes.Default with { Patience = TimeSpan.Zero } };

        await restore.RunAsync((await folder.ReadAsync(Cancel)).ChainOf(null), Cancel);

        Assert.True(hasRoom);
        Assert.Equal(1, (await client.GetAsync("/types/shop/buckets/b/query?index=/n", Cancel)).GetProperty("results").GetArrayLength());
    }

    protected override ValueTask CleanUpAsync()
    {
        _scratch.Dispose();
        return ValueTask.CompletedTask;
    }

    private static IEnumerable<string> LinesOf(int value) => Enumerable.Range(0, Keys).SelectMany(key => new[]
    {
        $$"""{"type":"counters","bucket":"b","key":"k{{key}}","datatype":"counter","value":{{value}}}""",
        $$"""{"type":"lists","bucket":"b","key":"k{{key}}","datatype":"list","value":["{{value}}","x"]}""",
        $$"""{"type":"limits","bucket":"b","key":"k{{key}}","datatype":"limit","value":{{value}},"initial":6,"expires":null}""",
    });

    private static async Task<List<string>> ExportAsync(ClusterNode node)
    {
        var lines = new List<string>();
        foreach (var type in (string[])["counters", "lists", "limits"])
            lines.AddRange((await RunAsync(node, ExitCode.Done, "export", type)).Split('\n', StringSplitOptions.RemoveEmptyEntries));
        return [.. lines.Order(StringComparer.Ordinal)];
    }

    private static async Task<string> RunAsync(ClusterNode node, int code, params string[] arguments)
    {
        var ended = await GossipCli.RunAsync(node, arguments, Cancel);
        Assert.True(ended.ExitCode == code, ended.Output + ended.Error);
        return code == ExitCode.Done ? ended.Output : ended.Error;
    }

    private async Task<ClusterNode> BackUpIndexedAsync()
    {
        var node = (await StartCompleteAsync(1, Plan))[0];
        await RunAsync(node, ExitCode.Done, "types", "create", "shop", "document", "indexes=/n");
        await RunAsync(node, ExitCode.Done, "put", "shop", "b", "k", """{"n":1}""");
        await RunAsync(node, ExitCode.Done, "backup", "create", Folder);
        return node;
    }

    private string SaveKeys(int value) => _scratch.Save("keys.jsonl", string.Join('\n', LinesOf(value)));
}
