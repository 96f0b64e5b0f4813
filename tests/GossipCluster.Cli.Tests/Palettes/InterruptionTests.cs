using System.Text.Json;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Palettes;

/// <summary>Each long command gets SIGINT or SIGKILL in the middle, and then runs again.</summary>
public sealed class InterruptionTests(FileTransferTests.OneNode shared) : IClassFixture<FileTransferTests.OneNode>, IDisposable
{
    private const int Keys = 1200;

    private readonly Scratch _scratch = new();
    private readonly string _bucket = $"b{Guid.NewGuid():n}";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ClusterNode Node => shared.Cluster[0];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_import_leaves_each_key_with_its_old_or_its_new_value(bool kills)
    {
        await RunAsync(ImportOf(5));

        var ended = await InterruptAsync(Node, ImportOf(7), request => Writes(request, "k700"), kills);

        var values = await ValuesAsync();
        Assert.Equal(Keys, values.Length);
        Assert.Subset(new HashSet<int> { 5, 7 }, values.ToHashSet());
        Assert.Contains(5, values);
        if (!kills) Assert.Matches($"\nInterrupted. The import is incomplete: at least [0-9]+ of {Keys} keys.*Run it again", ended.Errors);
        await RunAsync(ImportOf(7));
        Assert.Equal(Enumerable.Repeat(7, Keys), await ValuesAsync());
    }

    [Fact]
    public async Task No_request_of_an_import_leaves_a_key_missing()
    {
        await RunAsync(ImportOf(5, keys: 1));
        var seen = new List<int>();
        using var relay = new HttpRelay(Node, async (_, forward) =>
        {
            var answer = await forward();
            seen.Add((await Node.Client.ReadJsonAsync(new DataKey("counters", _bucket, "k0"), cancel: Cancel)).Value is
                { ValueKind: JsonValueKind.Number } value ? value.GetInt32() : 0);
            return answer;
        });

        using var gossip = new GossipProcess(ImportOf(7, keys: 1), ("GOSSIPCLUSTER_NODE", relay.Url.AbsoluteUri));

        Assert.Equal(ExitCode.Done, (await gossip.EndAsync(Cancel)).Code);
        Assert.Equal([5, 7], seen.Distinct());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_export_keeps_the_earlier_file_and_leaves_none_that_can_be_imported(bool kills)
    {
        await RunAsync(ImportOf(5));
        string[] export = ["export", "counters", _bucket, "--file", _scratch.Save("out.jsonl", "earlier")];

        var ended = await InterruptAsync(Node, export, Second("POST /batch"), kills);

        Assert.Equal("earlier", await File.ReadAllTextAsync(export[^1], Cancel));
        var left = _scratch.Names.Where(name => name.StartsWith("out.jsonl.", StringComparison.Ordinal)).ToList();
        if (kills) Assert.Contains("has not finished", await FailAsync("import", _scratch.PathOf(left.Single())), StringComparison.Ordinal);
        else Assert.Empty(left);
        if (!kills) Assert.Matches("^Interrupted. The export has stopped after 500 keys. Nothing was written to .*again", ended.Errors);
        await RunAsync(export);
        Assert.Equal(Keys, (await File.ReadAllLinesAsync(export[^1], Cancel)).Length);
        Assert.Equal(["out.jsonl"], _scratch.Names.Where(name => name.StartsWith("out", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(false, "line 501: The export that wrote this file has failed")]
    [InlineData(true, "line 500: This is not valid JSON")]
    public async Task Neither_can_its_standard_output(bool kills, string refusal)
    {
        await RunAsync(ImportOf(5));

        var ended = await InterruptAsync(Node, ["export", "counters", _bucket], Second("POST /batch"), kills);

        Assert.Contains(refusal, await FailAsync("import", _scratch.Save("out.jsonl", ended.Output)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backup_keeps_the_earlier_one(bool kills)
    {
        var folder = _scratch.PathOf("backups");
        await RunAsync("backup", "create", folder);
        var earlier = await RunAsync("backup", "list", folder);
        await RunAsync(ImportOf(5));

        var ended = await InterruptAsync(Node, ["backup", "create", folder], Second("POST /cluster/backup/"), kills);

        if (!kills) Assert.Matches("^Interrupted. No backup was made; it had 1 of [0-9]+ partitions.*Run it again", ended.Errors);
        Assert.Equal(earlier, await RunAsync("backup", "list", folder));
        await RunAsync("backup", "verify", folder);
        await RunAsync("backup", "create", folder);
        Assert.Equal(2, Directory.GetDirectories(folder).Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_delete_goes_on_with_the_keys_that_are_left(bool kills)
    {
        await RunAsync(ImportOf(5));
        string[] delete = ["delete", "counters", _bucket, "--all", "--yes"];

        var ended = await InterruptAsync(Node, delete, request => Writes(request, "k700"), kills);

        if (!kills) Assert.Matches($"\nInterrupted. At least [0-9]+ of {Keys} keys (is|are) deleted.*again", ended.Errors);
        Assert.NotEmpty(await ValuesAsync());
        await RunAsync(delete);
        Assert.Empty(await ValuesAsync());
    }

    [Fact]
    public async Task An_import_from_Redis_keeps_the_old_collection()
    {
        using var source = await RedisServer.StartAsync();
        using var ours = await RedisClient.ConnectAsync(Node.RedisPort);
        await source.FillAsync("RPUSH list new newer; SET text new");
        await Eventually.EqualAsync(":1", _ => ours.RunAsync("RPUSH list old"), ours.Patience, Cancel);

        var ended = await InterruptAsync(Node, ["import", "redis", source.Url], request => Writes(request, "list"), kills: false);

        Assert.Matches("\nInterrupted. The import is incomplete: it has copied at least [01] key.*Run it again", ended.Errors);
        Assert.Equal("*[old]", await ours.RunAsync("LRANGE list 0 -1"));
        await RunAsync("import", "redis", source.Url);
        Assert.Equal("*[new newer]", await ours.RunAsync("LRANGE list 0 -1"));
    }

    public void Dispose() => _scratch.Dispose();

    /// <summary>Runs a command, and signals it while it waits for a request that never reaches the node.</summary>
    internal static async Task<(int Code, string Output, string Errors)> InterruptAsync(
        ClusterNode node, string[] arguments, Func<string, bool> isHeld, bool kills)
    {
        Platform.AllowInterrupts();
        var holding = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var relay = new HttpRelay(node, (request, forward) =>
        {
            if (!isHeld(request)) return forward();
            holding.TrySetResult();
            return new TaskCompletionSource<string>().Task;
        });
        using var gossip = new GossipProcess(arguments, ("GOSSIPCLUSTER_NODE", relay.Url.AbsoluteUri));
        var ending = gossip.EndAsync(Cancel);
        if (await Task.WhenAny(holding.Task, ending) == ending) Assert.Fail($"The command has ended by itself: {await ending}");
        if (kills) Platform.Kill(gossip.Id);
        else Platform.Interrupt(gossip.Id);
        var ended = await ending;
        Assert.Equal(kills ? 137 : ExitCode.Interrupted, ended.Code);
        return ended;
    }

    /// <summary>True for a batch that changes a key.</summary>
    internal static bool Writes(string request, string key) => request.Contains($"\"key\":\"{key}\",\"op\"", StringComparison.Ordinal)
        || request.Contains($"\"key\":\"{key}\",\"delete\"", StringComparison.Ordinal);

    private static Func<string, bool> Second(string start)
    {
        var count = 0;
        return request => request.StartsWith(start, StringComparison.Ordinal) && Interlocked.Increment(ref count) == 2;
    }

    private string[] ImportOf(int value, int keys = Keys)
    {
        var rows = Enumerable.Range(0, keys).Select(key => $"k{key},{value}\n");
        return ["import", _scratch.Save("in.csv", $"key,value\n{string.Concat(rows)}"), "--type", "counters", "--bucket", _bucket];
    }

    private async Task<int[]> ValuesAsync() => [.. (await RunAsync("export", "counters", _bucket))
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line).GetProperty("value").GetInt32())];

    private async Task<string> RunAsync(params string[] arguments)
    {
        var ended = await GossipCli.RunAsync(Node, arguments, Cancel);
        Assert.True(ended.ExitCode == ExitCode.Done, ended.Error);
        return ended.Output;
    }

    private async Task<string> FailAsync(params string[] arguments)
    {
        var ended = await GossipCli.RunAsync(Node, arguments, Cancel);
        Assert.Equal(ExitCode.Failed, ended.ExitCode);
        return ended.Error;
    }
}
