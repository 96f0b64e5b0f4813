using System.Globalization;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

[Collection(RedisNodeTests.Name)]
public sealed class KeyInspectionTests(RedisNode node)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task MEMORY_USAGE_follows_the_value(bool isAtomic)
    {
        using var client = await (isAtomic ? node.EmptyAtomicAsync() : node.EmptyAsync());

        await client.RunAsync($"SET k {new string('x', 50_000)}");

        var bytes = long.Parse((await client.RunAsync("MEMORY USAGE k"))[1..], CultureInfo.InvariantCulture);
        Assert.InRange(bytes, 50_000, 52_000);
        Assert.Equal(":1; $-1", await client.RunAsync("DEL k; memory usage k samples 0"));
    }

    [Theory]
    [InlineData("MEMORY USAGE", "-ERR wrong number of arguments for 'memory|usage'")]
    [InlineData("MEMORY USAGE k SAMPLES", "-ERR syntax error")]
    [InlineData("MEMORY USAGE k SAMPLES -1", "-ERR syntax error")]
    [InlineData("MEMORY USAGE k other", "-ERR syntax error")]
    [InlineData("MEMORY DOCTOR", "-ERR MEMORY is refused without USAGE")]
    [InlineData("MEMORY.USAGE k", "-ERR unknown command")]
    [InlineData("OBJECT ENCODING k", "-ERR OBJECT is refused without FREQ")]
    [InlineData("OBJECT FREQ never-used", ":0")]
    [InlineData("MEMORY HELP", "*[+MEMORY USAGE")]
    [InlineData("OBJECT HELP", "*[+OBJECT FREQ")]
    [InlineData("READONLY", "+OK")]
    public async Task Other_forms_get_a_clear_reply(string command, string start)
    {
        using var client = await node.EmptyAsync();

        Assert.StartsWith(start, await client.RunAsync(command), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(16)]
    public async Task Redis_cli_finds_the_big_key_and_the_hot_key(int database)
    {
        Platform.Require("redis-cli");
        using var client = await (database == 0 ? node.EmptyAsync() : node.EmptyAtomicAsync());
        await client.RunAsync($"SET inspected:big {new string('x', 50_000)}; SET inspected:hot 1; SET inspected:other 1");

        Assert.Matches(@"Biggest string found \W+inspected:big\W+ has 5\d{4} bytes", await CliAsync("--memkeys"));
        await Eventually.TrueAsync(
            async _ =>
            {
                for (var i = 0; i < 50; i++) await client.RunAsync("GET inspected:hot");
                var output = await CliAsync("--hotkeys");
                var hottest = output.Split('\n').FirstOrDefault(line => line.StartsWith("hot key found", StringComparison.Ordinal));
                return hottest?.Contains("inspected:hot", StringComparison.Ordinal) == true ? null : output;
            },
            client.Patience,
            TestContext.Current.CancellationToken);

        Task<string> CliAsync(string option) => Tools.RunAsync("redis-cli", "-p", $"{node.Port}", "-n", $"{database}", option);
    }
}
