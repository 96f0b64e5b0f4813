using System.Net;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Queues that have grown long, and scripts that compute up to their limit.</summary>
public sealed class BacklogTests(PatientRedisNode node) : IClassFixture<PatientRedisNode>
{
    private const string Fill =
        "for i = ARGV[1] + 1, ARGV[1] + 1000 do redis.call('HSET', 'job:' .. i, 'data', '{}') redis.call('LPUSH', 'waiting', i) end";

    private const string Drain = """
        for _, id in ipairs(redis.call('LRANGE', 'waiting', 0, -1)) do
          if not redis.call('HGET', 'job:' .. id, 'parent') and redis.call('EXISTS', 'job:' .. id .. ':lock') == 0 then
            redis.call('DEL', 'job:' .. id)
          end
        end
        return redis.call('DEL', 'waiting')
        """;

    [Fact]
    public async Task One_script_empties_a_queue_with_several_commands_for_each_job()
    {
        LongTests.Require();
        using var client = await node.EmptyAtomicAsync();
        for (var first = 0; first < 30_000; first += 1000) await client.CallAsync("EVAL", Fill, "0", $"{first}");

        Assert.Equal(":1", await client.CallAsync("EVAL", Drain, "0"));

        Assert.Equal(":0", await client.RunAsync("DBSIZE"));
    }

    [Fact]
    public async Task An_endless_script_earns_no_work_by_using_its_keys_again()
    {
        using var client = await node.EmptyAtomicAsync();
        await client.RunAsync("SET k 1");

        var reply = await client.CallAsync("EVAL", "while true do redis.call('INCR', 'k') end", "0");

        Assert.EndsWith("Nothing was changed.", reply, StringComparison.Ordinal);
        Assert.Equal("1", await client.RunAsync("GET k"));
    }

    [Fact]
    public async Task A_transaction_whose_scripts_compute_too_much_changes_nothing()
    {
        using var client = await node.EmptyAtomicAsync();
        var scripts = string.Join("; ", Enumerable.Repeat("EVAL for\vi=1,2e7\vdo\vend 0", 40));

        Assert.Matches("QUEUED; -.*more than \\d+ bytes.*; :0$", await client.RunAsync($"MULTI; SET a 1; {scripts}; EXEC; DBSIZE"));
    }

    [Theory]
    [InlineData(0, "redis")]
    [InlineData(16, "redis-atomic")]
    public async Task A_list_that_no_message_can_hold_is_used_in_parts_and_refused_as_a_whole(int database, string type)
    {
        LongTests.Require();
        using var client = await (database == 0 ? node.EmptyAsync() : node.EmptyAtomicAsync());
        var padding = new string('x', 2_000_000);
        for (var job = 0; job < 40; job++) await client.CallAsync("RPUSH", "mail", $"{job}{padding}");
        using var http = new HttpClient { BaseAddress = node.Node.Url };

        using var whole = await http.GetAsync(
            new Uri($"types/{type}/buckets/{database}/datatypes/mail", UriKind.Relative), TestContext.Current.CancellationToken);

        Assert.Equal(HttpStatusCode.UnprocessableEntity, whole.StatusCode);
        Assert.Equal(":1; :38", await client.RunAsync($"LREM mail 1 0{padding}; LPOS mail 39{padding}"));
        Assert.Equal("+OK; :0", await client.RunAsync("LTRIM mail 1 0; EXISTS mail"));
    }
}
