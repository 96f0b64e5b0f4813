using System.Text.Json;
using GossipCluster.Cli.Tests.Transfer;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests.Backup;

/// <summary>The law: a backup shows each Redis key as an export has it.</summary>
public sealed class RedisViewTests(FileTransferTests.OneNode shared) : IClassFixture<FileTransferTests.OneNode>, IDisposable
{
    private const string Keys =
        "SET word abc; SETBIT word 6 1; SET n 5; INCR n; INCRBYFLOAT f 1.5; SET binary \u00ff\u00fe; SETBIT sparse 30000000 1; "
        + "HSET h a 1 b x; HINCRBY h a 2; RPUSH l b a; SADD s y x; ZADD z 2 a inf b; PFADD hll a b; "
        + "XGROUP CREATE jobs workers 0 MKSTREAM; XADD jobs 1 task mail; XADD jobs 2 task mail; XADD jobs 3 a b; XDEL jobs 3; "
        + "XREADGROUP GROUP workers ann STREAMS jobs >";

    private readonly Scratch _scratch = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ClusterNode Node => shared.Cluster[0];

    [Fact]
    public async Task Shown_values_and_differences_are_those_that_clients_see()
    {
        using var redis = await RedisClient.ConnectAsync(Node.RedisPort);
        await Eventually.EqualAsync("+OK; :0", _ => redis.RunAsync("SELECT 16; DEL n"), redis.Patience, Cancel);
        await redis.RunAsync(Keys);
        var folder = _scratch.PathOf("all");
        await RunAsync("backup", "create", folder);
        var exported = (await RunAsync("export", "redis-atomic", "16")).Select(line => JsonElement.Parse(line)).ToDictionary(NameOf);
        await redis.RunAsync("SETBIT word 7 0");

        var shown = await RunAsync("backup", "show", folder, "redis-atomic", "16", "--output", "json");
        var text = await RunAsync("backup", "show", folder, "redis-atomic", "16", "word");
        var changes = await RunAsync("backup", "restore-keys", folder, "redis-atomic", "16", "word", "--dry-run");

        Assert.Equal((11, 11), (exported.Count, shown.Length));
        foreach (var key in shown.Select(line => JsonElement.Parse(line)))
        {
            var expected = exported[NameOf(key)];
            Assert.Equal(expected.TextOf("datatype"), key.TextOf("redis_type"));
            Assert.True(JsonElement.DeepEquals(expected.GetProperty("value"), key.GetProperty("redis_value")), $"{expected} {key}");
        }

        Assert.Equal(["word  \"cbc\""], text);
        Assert.Matches("\"bbc\".*\"cbc\"", string.Join(' ', changes));
    }

    public void Dispose() => _scratch.Dispose();

    private static string NameOf(JsonElement line) => line.TextOf("key");

    private async Task<string[]> RunAsync(params string[] words)
    {
        var result = await GossipCli.RunAsync(Node, words, Cancel);
        Assert.True(result.ExitCode == ExitCode.Done, $"{string.Join(' ', words)}: {result}");
        return result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
