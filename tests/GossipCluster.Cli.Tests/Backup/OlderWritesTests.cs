using System.Text.Json;
using System.Text.RegularExpressions;
using GossipCluster.Cli.Backup;
using GossipCluster.Cli.Tests.Palettes;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>Restores and imports into a cluster whose node n2 is of an older version.</summary>
public sealed class OlderWritesTests : ClusterTest
{
    private const string Older = "origins,replacing";
    private const string Warning = "Until the older nodes of this cluster are upgraded";

    private static readonly ClusterPlan Plan = new() { Redis = true, IsPatient = true, Extra = ["--partitions", "8"] };

    private readonly Scratch _scratch = new();

    [Theory]
    [InlineData(Older)]
    [InlineData("replacing")]
    public async Task An_import_replaces_every_type_and_says_once_what_is_weaker(string without)
    {
        TakesLong();
        var node = (await StartAsync(without))[0];
        await RunAsync(node, ExitCode.Done, "import", Save(5));

        var errors = await RunAsync(node, ExitCode.Done, "import", Save(7));

        Assert.Single(Regex.Matches(errors, $"{Warning}, keys are missing for a moment", RegexOptions.None, TimeSpan.FromSeconds(5)));
        Assert.Equal(LinesOf(7), await ExportAsync(node));
    }

    [Fact]
    public async Task Nothing_counts_twice_although_every_other_answer_is_lost()
    {
        TakesLong();
        var node = (await StartAsync(Older))[0];
        await node.Client.Counters.IncrementAsync("b", "k", 5, cancel: Cancel);
        var batches = 0;
        using var relay = new HttpRelay(node, async (request, forward) =>
        {
            var answer = await forward();
            return request.StartsWith("POST /batch", StringComparison.Ordinal) && ++batches % 2 == 1 ? throw new IOException() : answer;
        });
        using var client = new GossipClusterClient(node.Client.Options with { Nodes = [relay.Url] });
        using var writer = new KeyWriter(client, new RetryTimes(TimeSpan.FromMinutes(2), TimeSpan.Zero, TimeSpan.Zero), _ => { });
        writer.UseOlderWrites();

        await writer.ReplaceAsync(new BackupKey(0, "counters", "b", "k", "counter", JsonElement.Parse("7")), Cancel);

        Assert.Equal(7, (await node.Client.Counters.ReadAsync("b", "k", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task An_expiry_that_older_nodes_refuse_ends_the_import_before_it_deletes_the_key()
    {
        TakesLong();
        var node = (await StartAsync($"{Older},expiry-in-all-types"))[0];
        await node.Client.Sets.AddAsync("b", "k", "old", cancel: Cancel);
        var line = $$"""{"type":"sets","bucket":"b","key":"k","value":["new"],"expires":"{{DateTime.UtcNow.AddDays(1):O}}"}""";

        var errors = await RunAsync(node, ExitCode.Failed, "import", _scratch.Save("expiring.jsonl", line));

        Assert.Contains("sets/b/k cannot get its expiry", errors, StringComparison.Ordinal);
        Assert.Equal(["old"], (await node.Client.Sets.ReadAsync("b", "k", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_restore_writes_all_keys_but_never_beside_another_run()
    {
        TakesLong();
        var cluster = await StartAsync(Older);
        var node = cluster[0];
        string[] restore = ["backup", "restore", _scratch.PathOf("backups")];
        await RunAsync(node, ExitCode.Done, "import", Save(5));
        await RunAsync(node, ExitCode.Done, "backup", "create", _scratch.PathOf("backups"));
        await EmptyAsync(cluster);

        var errors = await RunAsync(node, ExitCode.Done, restore);
        Assert.Contains($"{Warning}, an interrupted restore cannot be continued", errors, StringComparison.Ordinal);
        Assert.Equal(LinesOf(5), await ExportAsync(node));

        await EmptyAsync(cluster);
        var ended = await InterruptionTests.InterruptAsync(node, restore, request => InterruptionTests.Writes(request, "k"), kills: false);
        Assert.Contains("start again with empty data directories", ended.Errors, StringComparison.Ordinal);
        Assert.Contains("began with older nodes", await RunAsync(node, ExitCode.Failed, restore), StringComparison.Ordinal);
    }

    protected override ValueTask CleanUpAsync()
    {
        _scratch.Dispose();
        return ValueTask.CompletedTask;
    }

    private static string[] LinesOf(int value) =>
    [
        Line("counters", "counter", $"{value}"),
        Line("sets", "set", $"""["{value}"]"""),
        Line("registers", "register", $"\"{value}\""),
        Line("maps", "map", $$"""{"n{{value}}_counter":{{value}}}"""),
        Line("lists", "list", $"""["{value}","x"]"""),
        Line("limits", "limit", $"{value},\"initial\":6,\"expires\":null"),
    ];

    private static string Line(string type, string datatype, string value) =>
        $$"""{"type":"{{type}}","bucket":"b","key":"k","datatype":"{{datatype}}","value":{{value}}}""";

    private static async Task<List<string>> ExportAsync(ClusterNode node)
    {
        var lines = new List<string>();
        foreach (var type in LinesOf(0).Select(line => JsonElement.Parse(line).TextOf("type")))
            lines.Add((await GossipCli.RunAsync(node, ["export", type], Cancel)).Output.TrimEnd());
        return lines;
    }

    /// <summary>Returns the standard error.</summary>
    private static async Task<string> RunAsync(ClusterNode node, int code, params string[] arguments)
    {
        var ended = await GossipCli.RunAsync(node, arguments, Cancel);
        Assert.True(ended.ExitCode == code, ended.Output + ended.Error);
        return ended.Error;
    }

    private static async Task EmptyAsync(ProcessCluster cluster)
    {
        foreach (var node in cluster) await node.KillAsync();
        foreach (var node in cluster) await node.RestartAsync(emptyDisk: true);
        await cluster.WaitRingCompleteAsync(TimeSpan.FromMinutes(3), Cancel);
    }

    private async Task<ProcessCluster> StartAsync(string without)
    {
        var older = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["GOSSIPCLUSTER_TESTING"] = "1",
            ["GOSSIPCLUSTER__TESTING__WITHOUT"] = without,
        };
        return await StartCompleteAsync(2, Plan with { EnvironmentOf = name => name == "n2" ? older : [] });
    }

    private string Save(int value) => _scratch.Save("keys.jsonl", string.Join('\n', LinesOf(value)));
}
