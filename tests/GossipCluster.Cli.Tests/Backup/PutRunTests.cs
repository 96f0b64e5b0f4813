using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary><c>backup show --put</c> on one node.</summary>
public sealed class PutRunTests(FileTransferTests.OneNode shared) : IClassFixture<FileTransferTests.OneNode>, IDisposable
{
    private readonly Scratch _scratch = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ClusterNode Node => shared.Cluster[0];

    [Theory]
    [InlineData("maps", "inc maps b k visits likes --by 5", "inc maps b k visits")]
    [InlineData("counters", "inc counters b k --by 5", "inc counters b k")]
    [InlineData("limits", "inc limits b k --by 5", "inc limits b k --by -1")]
    [InlineData("lists", "append lists b k x y", "append lists b k z")]
    public async Task A_deleted_key_returns_once_and_a_changed_one_only_with_replace(string type, string create, string change)
    {
        LongTests.Require();
        await RunAsync(ExitCode.Done, create.Split(' '));
        var old = await ValueAsync();
        await RunAsync(ExitCode.Done, "backup", "create", _scratch.PathOf("all"));
        string[] put = ["backup", "show", _scratch.PathOf("all"), type, "b", "k", "--put"];
        await RunAsync(ExitCode.Done, "delete", type, "b", "k");

        await RunAsync(ExitCode.Done, put);
        await RunAsync(ExitCode.Done, put);
        Assert.Equal(old, await ValueAsync());

        await RunAsync(ExitCode.Done, change.Split(' '));
        var changed = await ValueAsync();
        Assert.Contains("add --replace", (await RunAsync(ExitCode.WithFailures, put)).Error, StringComparison.Ordinal);
        Assert.Equal(changed, await ValueAsync());

        await RunAsync(ExitCode.Done, [.. put, "--replace"]);
        Assert.Equal(old, await ValueAsync());

        async Task<string> ValueAsync() => (await Node.Client.ReadJsonAsync(new(type, "b", "k"), cancel: Cancel)).Value.GetRawText();
    }

    [Fact]
    public async Task Deleted_Redis_keys_return_with_their_counts_and_entries()
    {
        LongTests.Require();
        const string Reads = "GET n; HGET h n; LINDEX l 1; XLEN s";
        using var redis = await RedisClient.ConnectAsync(Node.RedisPort);
        await Eventually.EqualAsync("+OK; +OK", _ => redis.RunAsync("SELECT 16; SET n 5"), redis.Patience, Cancel);
        await redis.RunAsync("INCR n; HINCRBY h n 2; RPUSH l a b; XADD s 1-1 f v");
        var old = await redis.RunAsync(Reads);
        await RunAsync(ExitCode.Done, "backup", "create", _scratch.PathOf("all"));
        await redis.RunAsync("DEL n h l s");

        await RunAsync(ExitCode.Done, "backup", "show", _scratch.PathOf("all"), "redis-atomic", "16", "--put");
        await RunAsync(ExitCode.Done, "backup", "show", _scratch.PathOf("all"), "redis-atomic", "16", "--put");

        Assert.Equal(old, await redis.RunAsync(Reads));
    }

    [Fact]
    public async Task A_prefix_applies_to_the_bytes_of_a_binary_Redis_name()
    {
        LongTests.Require();
        using var redis = await RedisClient.ConnectAsync(Node.RedisPort);
        await Eventually.EqualAsync("+OK; +OK", _ => redis.RunAsync("SELECT 17; SET bread 1"), redis.Patience, Cancel);
        await redis.RunAsync("EVAL redis.call('SET',string.char(255),1) 0");
        await RunAsync(ExitCode.Done, "backup", "create", _scratch.PathOf("all"));
        Assert.Equal(":2; +OK", await redis.RunAsync("DBSIZE; FLUSHDB"));

        await RunAsync(ExitCode.Done, "backup", "show", _scratch.PathOf("all"), "redis-atomic", "17", "--prefix", "b", "--put");

        Assert.Equal(":1", await redis.RunAsync("DBSIZE"));
    }

    public void Dispose() => _scratch.Dispose();

    private async Task<CliResult> RunAsync(int expected, params string[] words)
    {
        var result = await GossipCli.RunAsync(Node, words, Cancel);
        Assert.True(result.ExitCode == expected, $"{string.Join(' ', words)}: {result}");
        return result;
    }
}
