using System.Collections.Immutable;
using GossipCluster.Cli.Palettes;
using GossipCluster.Cli.Transfer;
using GossipCluster.Commands.Data;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Transfer;

public sealed class DeleteCommandTests(FileTransferTests.OneNode shared) : IClassFixture<FileTransferTests.OneNode>, IAsyncLifetime
{
    private static readonly string[] Names = ["a1", "a2", "b"];

    private readonly string _bucket = $"b{Guid.NewGuid():n}";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ClusterNode Node => shared.Cluster[0];

    public async ValueTask InitializeAsync()
    {
        foreach (var name in Names) await Node.Client.Counters.IncrementAsync(_bucket, name, cancel: Cancel);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task It_counts_and_deletes_a_prefix_and_then_the_bucket()
    {
        await Node.Client.Counters.IncrementAsync($"{_bucket}2", "a1", cancel: Cancel);
        var scope = $"2 keys with the prefix 'a' in counters/{_bucket}.\n";

        Assert.Equal(new CliResult(0, $"Would delete {scope}", string.Empty), await DeleteAsync("--prefix", "a", "--dry-run", "--yes"));
        Assert.Equal(new CliResult(0, $"Deleted {scope}", $"Found {scope}"), await DeleteAsync("--prefix", "a", "--yes"));
        Assert.Equal(["b"], await KeysAsync(_bucket));
        Assert.Equal(
            $$"""{"type":"counters","bucket":"{{_bucket}}","keys":1,"dry_run":false}""",
            (await DeleteAsync("--all", "--yes", "--output", "json")).Output.Trim());

        Assert.Equal(new CliResult(0, $"Deleted 0 keys in counters/{_bucket}.\n", string.Empty), await DeleteAsync("--all"));
        Assert.Equal(["a1"], await KeysAsync($"{_bucket}2"));
    }

    [Fact]
    public async Task It_counts_and_deletes_the_documents_that_meet_a_condition()
    {
        foreach (var name in Names) await Node.Client.Documents.PutAsync(_bucket, name, new { name }, cancel: Cancel);
        string[] command = ["delete", "documents", _bucket, "--where", """{"length(/name)":2}"""];
        var scope = $"2 keys that meet the condition in documents/{_bucket}.\n";

        Assert.Equal($"Would delete {scope}", (await GossipCli.RunAsync(Node, [.. command, "--dry-run"], Cancel)).Output);
        Assert.Equal($"Deleted {scope}", (await GossipCli.RunAsync(Node, [.. command, "--yes"], Cancel)).Output);
        Assert.Equal(["b"], await Node.Client.KeysAsync("documents", _bucket, Cancel).ToListAsync(Cancel));
    }

    [Theory]
    [InlineData("--where must be a JSON object", "--where", "", "--yes")]
    [InlineData("exactly one of")]
    [InlineData("exactly one of", "--yes")]
    [InlineData("KEY must not be empty", "", "--yes")]
    [InlineData("KEY must not be empty", "", "--all", "--yes")]
    [InlineData("--prefix must not be empty", "--prefix", "", "--yes")]
    [InlineData("--prefix", "--yes", "--prefix")]
    [InlineData("needs a value", "--prefix", "--dry-run", "--yes")]
    [InlineData("exactly one of", "--prefix", "", "--all", "--yes")]
    [InlineData("exactly one of", "b", "--all", "--yes")]
    [InlineData("--dry-run works only with", "b", "--dry-run")]
    [InlineData("--if-match works only with", "--all", "--yes", "--if-match", "1")]
    [InlineData("Found 3 keys(?s).*add --yes", "--all")]
    public async Task A_missing_or_empty_word_never_means_all_keys(string error, params string[] arguments)
    {
        using var gossip = new GossipProcess(["delete", "counters", _bucket, .. arguments], ("GOSSIPCLUSTER_NODE", Node.Url.AbsoluteUri));

        var ended = await gossip.EndAsync(Cancel);

        Assert.Matches(error, ended.Errors);
        Assert.Equal(ExitCode.Usage, ended.Code);
        Assert.Equal(Names, await KeysAsync(_bucket));
    }

    [Theory]
    [InlineData("yes", 0)]
    [InlineData("", 3)]
    [InlineData("no", 3)]
    public async Task On_a_terminal_only_yes_deletes(string answer, int left)
    {
        var one = DataPalette.Create().Commands.Single(command => command.Name == "delete");
        var given = ImmutableDictionary<string, ImmutableArray<string>>.Empty
            .Add("TYPE", ["counters"]).Add("BUCKET", [_bucket]).Add("--all", []);
        var run = new CommandRun(Node.Client, new ConsoleOutput(), isJson: false, given);
        var delete = DeleteCommand.Extend(one, (_, _) => Task.FromResult<string?>(answer));

        var failure = await Record.ExceptionAsync(() => delete.Handler(run, Cancel));

        Assert.Equal(left == 0 ? null : "Nothing was deleted.", failure?.Message);
        Assert.Equal(left, (await KeysAsync(_bucket)).Count);
    }

    [Fact]
    public async Task The_prefix_of_Redis_keys_applies_to_their_bytes()
    {
        using var redis = await RedisClient.ConnectAsync(Node.RedisPort);
        await Eventually.EqualAsync("+OK; +OK; +OK", _ => redis.RunAsync("SET b 0; SELECT 3; SET \u00ff 1"), redis.Patience, Cancel);
        await redis.RunAsync("RPUSH b\u00ff 2; HSET bb f 3; SET c 4");

        await GossipCli.RunAsync(Node, ["delete", "redis", "3", "--prefix", "b", "--yes"], Cancel);
        Assert.Equal(":0; :2", await redis.RunAsync("EXISTS b\u00ff bb; EXISTS \u00ff c"));

        await GossipCli.RunAsync(Node, ["delete", "redis", "3", "--all", "--yes"], Cancel);
        Assert.Equal(":0; +OK; 0", await redis.RunAsync("EXISTS \u00ff c; SELECT 0; GET b"));
    }

    [Theory]
    [InlineData("delete redis 16 --all --yes")]
    [InlineData("export redis 16")]
    [InlineData("keys redis 16")]
    [InlineData("set redis 16 k value=1")]
    [InlineData("types set redis w=all --bucket 16")]
    public async Task An_atomic_database_under_the_plain_type_is_an_error_that_names_its_type(string command)
    {
        var result = await GossipCli.RunAsync(Node, command.Split(' '), Cancel);

        Assert.Equal(ExitCode.NotFound, result.ExitCode);
        Assert.Contains("write: redis-atomic 16", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--context must not be empty", "delete", "counters", "BUCKET", "a1", "--context", "")]
    [InlineData("named twice", "inc", "maps", "BUCKET", "k", "n", "n")]
    [InlineData("cannot be a .gz file", "export", "counters", "BUCKET", "--file", "keys.jsonl.gz")]
    public async Task Words_that_would_do_something_else_than_they_say_are_refused(string error, params string[] words)
    {
        var result = await GossipCli.RunAsync(Node, [.. words.Select(word => word == "BUCKET" ? _bucket : word)], Cancel);

        Assert.Equal(ExitCode.Usage, result.ExitCode);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
        Assert.Equal(Names, await KeysAsync(_bucket));
    }

    [Fact]
    public async Task Limits_are_deleted_too()
    {
        await Node.Client.Limits.TakeAsync(_bucket, "tea", 3, initial: 10, cancel: Cancel);

        await GossipCli.RunAsync(Node, ["delete", "limits", _bucket, "--all", "--yes"], Cancel);

        Assert.Empty(await Node.Client.KeysAsync("limits", _bucket, Cancel).ToListAsync(Cancel));
    }

    private Task<CliResult> DeleteAsync(params string[] arguments) =>
        GossipCli.RunAsync(Node, ["delete", "counters", _bucket, .. arguments], Cancel);

    private async Task<List<string>> KeysAsync(string bucket) =>
        [.. (await Node.Client.KeysAsync("counters", bucket, Cancel).ToListAsync(Cancel)).Order(StringComparer.Ordinal)];
}
