using System.Text.Json;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>What the databases 16 to 31 do where Redis is no model. <see cref="RedisOracleTests"/> compares the rest with Redis.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class AtomicDatabaseTests(RedisNode node)
{
    private const string Remedy = "16 to 31";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("LMOVE a b LEFT LEFT")]
    [InlineData("RENAME a b")]
    [InlineData("LSET a 0 x")]
    [InlineData("XADD a * f v")]
    [InlineData("MSETNX a 1 b 1")]
    [InlineData("WATCH a b")]
    [InlineData("SORT a STORE b")]
    [InlineData("EVAL return(1) 2 a b")]
    [InlineData("EVAL return(redis.call('get','other')) 1 a")]
    [InlineData("EVAL return(redis.call('xlen',KEYS[1])) 1 a")]
    public async Task A_plain_database_names_the_remedy_and_tells_the_doctor(string command)
    {
        using var client = await node.EmptyAsync();
        var name = command.Split(' ')[0];
        var before = await RefusalsOfAsync(name);

        Assert.Matches($"^-.*{Remedy}", await client.RunAsync(command));
        Assert.Equal((before.Count + 1, true), await RefusalsOfAsync(name));
    }

    [Theory]
    [InlineData("MOVE a 17", "-ERR MOVE is refused.")]
    [InlineData("COPY a b DB 17", "-CROSSSLOT")]
    [InlineData("SELECT 32", "-ERR DB index is out of range")]
    [InlineData("X.LAST a", "-ERR unknown command")]
    public async Task What_no_partition_can_do_alone_is_refused(string command, string reply)
    {
        using var client = await node.EmptyAtomicAsync();

        Assert.StartsWith(reply, await client.RunAsync(command), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_database_has_its_own_keys_and_FLUSHALL_empties_all()
    {
        using var client = await node.EmptyAtomicAsync();
        await client.RunAsync("SET k 16; SELECT 31; SET k 31; SELECT 0; SET k 0");

        Assert.Equal("0; +OK; 16; *[k]; +OK; 31", await client.RunAsync("GET k; SELECT 16; GET k; KEYS *; SELECT 31; GET k"));
        Assert.Equal("+OK; :0; +OK; :0", await client.RunAsync("FLUSHALL; DBSIZE; SELECT 16; DBSIZE"));
    }

    [Theory]
    [InlineData("while true do end")]
    [InlineData("redis.pcall('set', ('k'):rep(2000), 1)")]
    [InlineData("redis.pcall('sadd', 'set', ('m'):rep(70000))")]
    [InlineData("redis.pcall('hset', 'hash', ('f'):rep(2000), 1)")]
    [InlineData("redis.pcall('setrange', 'text', 5e6, 'x')")]
    [InlineData("for i = 1, 99 do redis.call('set', i, ('x'):rep(1e6)) end")]
    public async Task A_script_that_is_stopped_changes_none_of_its_keys(string rest)
    {
        using var client = await node.EmptyAtomicAsync();
        await client.RunAsync("RPUSH todo job");
        var text = $"redis.call('lmove','todo','doing','left','left') {rest}";

        await client.SendAsync($"*3\r\n$4\r\nEVAL\r\n${text.Length}\r\n{text}\r\n$1\r\n0\r\n");

        Assert.Matches("^-.*(changed|stopped)", await client.ReadAsync());
        Assert.Equal("*[todo]; *[job]", await client.RunAsync("KEYS *; LRANGE todo 0 -1"));
    }

    [Fact]
    public async Task A_transaction_that_writes_too_much_changes_nothing()
    {
        using var client = await node.EmptyAtomicAsync();
        var writes = string.Join("; ", Enumerable.Range(0, 12).Select(key => $"SETRANGE k{key} 4000000 x"));

        Assert.Matches("QUEUED; -.*more than \\d+ bytes.*; :0$", await client.RunAsync($"MULTI; {writes}; EXEC; DBSIZE"));
    }

    [Fact]
    public async Task A_write_over_HTTP_aborts_a_transaction_that_watches_its_key()
    {
        using var client = await node.EmptyAtomicAsync();
        await client.RunAsync("INCR n; WATCH n");

        var maps = new Client.MapType(node.Node.Client, "redis-atomic");
        await maps.UpdateAsync("16", "n", Client.Operation.Map().Counter("value"), cancel: Cancel);

        Assert.Equal("+OK; +QUEUED; *-1; 2", await client.RunAsync("MULTI; SET n 0; EXEC; GET n"));
    }

    [Fact]
    public async Task A_transaction_with_too_many_commands_changes_nothing()
    {
        using var client = await node.EmptyAtomicAsync();
        var commands = Enumerable.Range(0, RedisLimits.AtomicTransactionCommandsMax + 1).Select(i => $"INCR k{i}");

        Assert.Matches("-EXECABORT [^;]*; :0$", await client.RunAsync($"MULTI; {string.Join("; ", commands)}; EXEC; DBSIZE"));
    }

    [Fact]
    public async Task A_key_that_is_too_large_to_copy_stays()
    {
        using var client = await node.EmptyAtomicAsync();
        for (var field = 0; field < 4; field++) await client.RunAsync($"HSET large f{field} {new string('x', 4_000_000)}");

        Assert.Matches("^-ERR The key has \\d+ bytes.*; \\*\\[large\\]$", await client.RunAsync("COPY large other; KEYS *"));
        Assert.Equal("+OK; *[other]; :4", await client.RunAsync("RENAME large other; KEYS *; HLEN other"));
    }

    [Fact]
    public async Task Waiting_workers_get_one_job_each_and_every_reader_gets_an_entry()
    {
        using var producer = await node.EmptyAtomicAsync();
        using var first = await BlockAsync(producer, "BLMOVE todo doing LEFT RIGHT 0", place: 1);
        using var second = await BlockAsync(producer, "BRPOPLPUSH todo doing 0", place: 2);
        using var reader = await BlockAsync(producer, "XREAD BLOCK 0 STREAMS events $", place: 3);
        using var other = await BlockAsync(producer, "XREAD BLOCK 0 STREAMS none events 0 0", place: 4);

        await producer.RunAsync("MULTI; RPUSH todo 1 2 3; XADD events 1-1 f v; EXEC");

        Assert.Equal(("1", "3"), (await first.ReadAsync(), await second.ReadAsync()));
        Assert.Equal("*[*[events *[*[1-1 *[f v]]]]]", await reader.ReadAsync());
        Assert.Equal("*[*[events *[*[1-1 *[f v]]]]]", await other.ReadAsync());
        Assert.Equal("*[2]; *[3 1]", await producer.RunAsync("LRANGE todo 0 -1; LRANGE doing 0 -1"));
    }

    [Fact]
    public async Task Waiting_moves_run_with_the_push_and_before_the_next_command()
    {
        using var producer = await node.EmptyAtomicAsync();
        await producer.RunAsync("SET text x");
        using var wrong = await BlockAsync(producer, "BRPOPLPUSH one text 0", place: 1);
        using var first = await BlockAsync(producer, "BLMOVE one two RIGHT LEFT 0", place: 2);
        using var second = await BlockAsync(producer, "BLMOVE two three RIGHT LEFT 0", place: 3);

        Assert.Equal(":1; :0; *[job]", await producer.RunAsync("RPUSH one job; EXISTS one two; LRANGE three 0 -1"));

        Assert.StartsWith("-WRONGTYPE", await wrong.ReadAsync(), StringComparison.Ordinal);
        Assert.Equal(("job", "job"), (await first.ReadAsync(), await second.ReadAsync()));
    }

    [Fact]
    public async Task A_waiting_move_sees_no_element_that_a_transaction_takes_back_and_no_other_type()
    {
        using var producer = await node.EmptyAtomicAsync();
        using var worker = await BlockAsync(producer, "BLMOVE todo doing LEFT RIGHT 0", place: 1);

        await producer.RunAsync("MULTI; RPUSH todo gone; DEL todo; EXEC; SET todo text; DEL todo; RPUSH todo job");

        Assert.Equal("job", await worker.ReadAsync());
    }

    [Theory]
    [InlineData(500_000)]
    [InlineData(4_000_000)]
    public async Task A_waiting_move_gets_a_large_element(int length)
    {
        using var producer = await node.EmptyAtomicAsync();
        using var worker = await BlockAsync(producer, "BLMOVE todo doing LEFT RIGHT 0", place: 1);
        using var second = await BlockAsync(producer, "BLMOVE todo doing LEFT RIGHT 0", place: 2);

        Assert.Equal(":2", await producer.RunAsync($"RPUSH todo {new string('x', length)} small"));

        string[] jobs = [await worker.ReadAsync(), await second.ReadAsync()];
        Assert.Equal(["small".Length, length], jobs.Select(job => job.Length).Order());
        Assert.Equal(":0; :2", await producer.RunAsync("LLEN todo; LLEN doing"));
    }

    [Fact]
    public async Task A_move_to_a_key_whose_name_is_too_long_does_not_wait()
    {
        using var client = await node.EmptyAtomicAsync();

        var reply = await client.RunAsync($"BLMOVE todo {new string('x', 2000)} LEFT RIGHT 0");

        Assert.Equal("-ERR The key has 2000 bytes; at most 1024 are allowed. Nothing was changed.", reply);
    }

    [Fact]
    public async Task Rough_trimming_removes_blocks_of_100_entries_or_all()
    {
        using var client = await node.EmptyAtomicAsync();
        await client.RunAsync(string.Join("; ", Enumerable.Repeat("XADD s MAXLEN ~ 155 * f v", 400)));

        Assert.Equal(":200; :100; :100", await client.RunAsync("XLEN s; XTRIM s MAXLEN ~ 1; XTRIM s MAXLEN ~ 0"));
    }

    [Fact]
    public async Task A_worker_that_has_left_takes_no_job()
    {
        using var producer = await node.EmptyAtomicAsync();
        (await BlockAsync(producer, "BLMOVE todo doing LEFT RIGHT 0", place: 1)).Dispose();
        await WaitBlockedAsync(producer, 0);

        Assert.Equal(":1; job", await producer.RunAsync("RPUSH todo job; LPOP todo"));
    }

    [Fact]
    public async Task CLIENT_LIST_shows_the_name_database_and_command_of_each_client()
    {
        using var client = await node.EmptyAtomicAsync();
        using var worker = await BlockAsync(client, "CLIENT SETNAME worker-1\r\nBLPOP todo 0", place: 1);

        Assert.Matches(@"id=\d+ addr=127\.0\.0\.1:\d+ .*name=worker-1 .*flags=b db=16 .*cmd=blpop", await client.RunAsync("CLIENT LIST"));
    }

    private static Task WaitBlockedAsync(RedisClient observer, int count) =>
        Eventually.EqualAsync($"{count}", _ => RedisNode.InfoAsync(observer, "blocked_clients"), observer.Patience, Cancel);

    private async Task<RedisClient> BlockAsync(RedisClient observer, string command, int place)
    {
        var client = await RedisClient.ConnectAsync(node.Port);
        await client.RunAsync("SELECT 16");
        await client.SendAsync($"{command}\r\n");
        await WaitBlockedAsync(observer, place);
        return client;
    }

    private async Task<(long Count, bool NeedsAtomic)> RefusalsOfAsync(string name)
    {
        using var http = new HttpClient { BaseAddress = node.Node.Url };
        using var json = JsonDocument.Parse(await http.GetStringAsync(new Uri("/cluster/redis", UriKind.Relative), Cancel));
        return json.RootElement.GetProperty("refused").EnumerateArray()
            .Where(command => command.GetProperty("command").GetString() == name)
            .Select(command => (command.GetProperty("count").GetInt64(), NeedsAtomic(command)))
            .SingleOrDefault();

        static bool NeedsAtomic(JsonElement command) => command.TryGetProperty("needs_atomic", out var needs) && needs.GetBoolean();
    }
}
