using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Atomic databases on several processes.</summary>
public sealed class AtomicClusterSpec : ClusterTest
{
    private const string Take = "MULTI; LMOVE todo doing LEFT RIGHT; INCR taken; EXEC";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ClusterPlan Plan = new() { Redis = true, Extra = ["--partitions", "4"] };

    [Fact]
    public async Task A_worker_gets_each_job_once_and_no_error_while_each_other_node_is_killed()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ClusterPlan.EveryNode });
        var next = 1;
        foreach (var (place, victim) in cluster.Index())
        {
            using var worker = await ConnectAsync(cluster[(place + 1) % 3]);
            var failure = KillAndRestartAsync(victim);
            for (; !failure.IsCompleted; next++)
                Assert.EndsWith($"*[{next} :{next}]", await worker.RunAsync($"RPUSH todo {next}; {Take}"), StringComparison.Ordinal);
            await failure;
        }

        async Task KillAndRestartAsync(ClusterNode node)
        {
            var first = next;
            await Eventually.EqualAsync(true, _ => Task.FromResult(Volatile.Read(ref next) > first + 20), Patience, Cancel);
            await node.KillAsync();
            await node.RestartAsync();
            await cluster.WaitRingCompleteAsync(Patience, Cancel);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(16)]
    public async Task Large_replies_and_errors_that_look_like_a_request_for_room_arrive_through_every_node(int database)
    {
        TakesLong();
        var cluster = await StartCompleteAsync(2, Plan);
        var value = new string('x', 500_000);
        foreach (var node in cluster)
        {
            using var client = await RedisClient.ConnectAsync(node.RedisPort);
            await Eventually.EqualAsync("+OK; +OK", _ => client.RunAsync($"SELECT {database}; SET k {value}"), Patience, Cancel);

            Assert.Equal(value, await client.CallAsync("EVAL", "return redis.call('GET', KEYS[1])", "1", "k"));
            Assert.Equal("-LARGE 5", await client.CallAsync("EVAL", "return {err='LARGE 5'}", "1", "k"));
            Assert.Equal("-LARGE order", await client.CallAsync("EVAL", "return {err='LARGE order'}", "1", "k"));
            Assert.EndsWith($"*[{value} {value}]", await client.RunAsync("MULTI; GET k; GET k; EXEC"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_move_that_begins_as_the_majority_falls_silent_is_refused_for_certain_or_goes_on_waiting()
    {
        TakesLong();
        var cluster = await StartCompleteAsync(3, Plan with { Processes = ["n2", "n3"] });
        using var worker = await ConnectAsync(cluster[0]);
        using var producer = await ConnectAsync(cluster[0]);
        foreach (var node in cluster.Skip(1)) await node.PauseAsync();

        var move = worker.RunAsync("BLMOVE todo doing LEFT RIGHT 0");
        await Eventually.EqualAsync(true, _ => IsAnsweredOrBlockedAsync(), Patience, Cancel);
        foreach (var node in cluster.Skip(1)) await node.ResumeAsync();
        await Eventually.EqualAsync(":0", _ => producer.RunAsync("EXISTS todo"), Patience, Cancel);
        await producer.RunAsync("RPUSH todo job");

        Assert.Matches(@"^(job \*\[job\]|-TRYAGAIN .* \*\[\])$", $"{await move} {await producer.RunAsync("LRANGE doing 0 -1")}");

        async Task<bool> IsAnsweredOrBlockedAsync() => move.IsCompleted || await RedisNode.InfoAsync(producer, "blocked_clients") == "1";
    }

    [Fact]
    public async Task The_databases_of_the_second_port_are_the_atomic_ones()
    {
        TakesLong();
        using var ports = PortRange.Take();
        var cluster = await StartCompleteAsync(1, Plan with { Extra = [.. Plan.Extra, "--redis-atomic", $"127.0.0.1:{ports.First}"] });
        using var first = await ConnectAsync(cluster[0]);
        using var second = await RedisClient.ConnectAsync(ports.First);

        Assert.Equal("+OK; +OK; +OK; +OK", await second.RunAsync("SET a 1; RENAME a b; SELECT 15; SET b 2"));
        Assert.Equal("1; +OK; 2; +OK; $-1", await first.RunAsync("GET b; SELECT 31; GET b; SELECT 0; GET b"));
        Assert.Equal("-ERR DB index is out of range", await second.RunAsync("SELECT 16"));
        Assert.Equal(":1; :1; 2", await second.RunAsync("COPY b 3 DB 15; EVAL return(redis.call('copy',3,'d','db',15)) 0; GET d"));
        Assert.Equal(":1", await second.RunAsync("COPY b d DB 31 REPLACE"));
        Assert.Matches("^-CROSSSLOT .*; -ERR DB index is out of range$", await second.RunAsync("COPY b e DB 0; COPY b e DB 32"));
    }

    private static async Task<RedisClient> ConnectAsync(ClusterNode node)
    {
        var client = await RedisClient.ConnectAsync(node.RedisPort);
        await Eventually.EqualAsync("+OK; :0", _ => client.RunAsync("SELECT 16; EXISTS none"), Patience, Cancel);
        return client;
    }
}
