using System.Globalization;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis;

[Collection(RedisNodeTests.Name)]
public sealed class StatisticsTests(RedisNode node)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("keyspace_hits", 2)]
    [InlineData("keyspace_misses", 3)]
    [InlineData("total_commands_processed", 6)]
    public async Task INFO_counts_what_clients_do(string field, long growth)
    {
        using var client = await node.EmptyAsync();
        var before = long.Parse((await RedisNode.InfoAsync(client, field))!, CultureInfo.InvariantCulture);

        await client.RunAsync("SET a 1; GET a; MGET a b c; HMGET b f; DBSIZE");

        Assert.Equal($"{before + growth}", await RedisNode.InfoAsync(client, field));
    }

    [Fact]
    public async Task INFO_counts_errors_by_their_code_and_keys_that_have_expired()
    {
        using var client = await node.EmptyAsync();
        var errors = await NumberAsync("total_error_replies");
        var expired = await NumberAsync("expired_keys");

        await client.RunAsync("SET brief 1 PX 1; SET text a; LPUSH text b");

        Assert.Equal(errors + 1, await NumberAsync("total_error_replies"));
        Assert.StartsWith("count=", await RedisNode.InfoAsync(client, "errorstat_WRONGTYPE"), StringComparison.Ordinal);
        await Eventually.EqualAsync(true, async _ => await NumberAsync("expired_keys") > expired, client.Patience, Cancel);

        async Task<long> NumberAsync(string field) => long.Parse((await RedisNode.InfoAsync(client, field))!, CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task INFO_commandstats_counts_calls_their_time_refusals_and_errors()
    {
        using var client = await node.EmptyAsync();
        await client.RunAsync("SET text a; HLEN k");
        var before = await FiguresAsync();

        await client.RunAsync("HLEN k; hlen k; GET k; HLEN text; HLEN; CLIENT ID");

        var growth = (await FiguresAsync()).Zip(before, (now, then) => now - then).ToArray();
        Assert.True(growth is [3, > 0, _, 1, 1], string.Join(' ', growth));
        Assert.Contains("cmdstat_client|id:calls=", await client.RunAsync("INFO all"), StringComparison.Ordinal);
        Assert.Null(await RedisNode.InfoAsync(client, "cmdstat_hlen"));

        async Task<double[]> FiguresAsync()
        {
            var line = (await client.RunAsync("INFO commandstats")).Split("cmdstat_hlen:")[1].Split('\r')[0];
            return [.. line.Split(',').Select(field => double.Parse(field.Split('=')[1], CultureInfo.InvariantCulture))];
        }
    }

    [Fact]
    public async Task INFO_counts_the_keys_of_each_database()
    {
        using var client = await node.EmptyAsync();

        await client.RunAsync("SELECT 3; MSET a 1 b 1 c 1; EXPIRE a 999; DEL b");

        await Eventually.EqualAsync(
            "keys=2,expires=1", async _ => (await RedisNode.InfoAsync(client, "db3"))?.Split(",avg")[0], client.Patience, Cancel);
    }

    [Fact]
    public async Task Unsupported_commands_are_counted_by_name()
    {
        using var client = await node.EmptyAsync();
        using var http = new HttpClient { BaseAddress = node.Node.Url };

        await client.RunAsync("xsetid k 1; XSETID k 1; CLUSTER NODES; secret7; AUHT secret7");

        var page = await http.GetStringAsync("/cluster/redis", Cancel);
        Assert.Contains("\"command\":\"XSETID\",\"count\":2,", page, StringComparison.Ordinal);
        Assert.DoesNotMatch("CLUSTER|SECRET7|secret7", page);
    }

    [Theory]
    [InlineData("redis.call('secret8',KEYS[1])", "Unknown Redis command called from script")]
    [InlineData("redis.call('get','secret8')", "A script can use only one key")]
    public async Task What_scripts_need_in_vain_is_counted_without_their_data(string script, string reason)
    {
        using var client = await node.EmptyAsync();
        using var http = new HttpClient { BaseAddress = node.Node.Url };

        await client.RunAsync($"EVAL {script} 1 k");

        var page = await http.GetStringAsync("/cluster/redis", Cancel);
        Assert.Contains(reason, page, StringComparison.Ordinal);
        Assert.DoesNotContain("secret8", page, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void The_number_of_refused_names_is_limited()
    {
        var statistics = new RedisStatistics(TimeProvider.System);

        for (var i = 0; i < 26 * 26; i++)
            statistics.CountIfUnsupported($"{(char)('a' + (i / 26))}{(char)('a' + (i % 26))}", "CROSSSLOT No");

        Assert.Equal(RedisStatistics.RefusedNamesMax, statistics.Refused().Length);
    }
}
