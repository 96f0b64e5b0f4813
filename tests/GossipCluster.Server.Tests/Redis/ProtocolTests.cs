using System.Text;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Connections, transactions, channels and limits, on a real node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ProtocolTests(RedisNode node)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("SET k 1; INCR k; PING; GET k; MGET k j; DEL k j", "+OK; :2; +PONG; 2; *[2 $-1]; :1")]
    [InlineData("SET k 0; SELECT 1; GET k; SET k 1; FLUSHDB; SELECT 0; GET k; DBSIZE", "+OK; +OK; $-1; +OK; +OK; +OK; 0; :1")]
    [InlineData("SET \u00ff\0 \r\n\u00fe; SET  empty; KEYS ?\0; GET \u00ff\0; GET ", "+OK; +OK; *[\u00ff\0]; \r\n\u00fe; empty")]
    [InlineData("MULTI; HSET k f 1; HINCRBY k f 1; GET k; EXEC", "+OK; +QUEUED; +QUEUED; +QUEUED; *[:1 :2 -WRONGTYPE Operation against a key holding the wrong kind of value]")]
    [InlineData("MULTI; SET k 1; DISCARD; MULTI; PING; EXEC; EXISTS k", "+OK; +QUEUED; +OK; +OK; +QUEUED; *[+PONG]; :0")]
    [InlineData("PFADD a x y; PFADD b y z; PFADD b z; PFCOUNT a b; PFMERGE a b; PFCOUNT a", ":1; :1; :0; :3; +OK; :3")]
    [InlineData("CLIENT SETNAME me; CLIENT GETNAME; COMMAND INFO get; QUIT; PING", "+OK; me; *[*[get :2 *[] :1 :1 :1 *[] *[] *[] *[]]]; +OK; (closed)")]
    public async Task Replies_come_in_the_order_of_the_commands(string commands, string replies)
    {
        using var client = await node.EmptyAsync();

        Assert.Equal(replies, await client.RunAsync(commands));
    }

    [Theory]
    [InlineData("MSETNX a 1 b 1", "Use SETNX for each key")]
    [InlineData("SORT a BY weight_*", "only one key")]
    [InlineData("SORT a STORE b", "only one key")]
    [InlineData("FCALL x 0", "Use EVAL")]
    [InlineData("WATCH a b; MULTI; SET a 1; EXEC", "WATCH failed: CROSSSLOT")]
    [InlineData("WATCH a; MULTI; SET a 1; SET b 1; EXEC", "-CROSSSLOT")]
    [InlineData("WATCH a; SELECT 1; MULTI; SET a 1; EXEC", "-CROSSSLOT")]
    [InlineData("MULTI; RPUSH a 1; BLPOP a b 0; EXEC", "only one key")]
    [InlineData("BLPOP a -1", "timeout is negative")]
    [InlineData("LMPOP 9223372036854775807 a LEFT", "syntax error")]
    [InlineData("SELECT 32", "out of range")]
    [InlineData("NO\r\n+OK", "unknown command 'NO +OK'")]
    [InlineData("CLIENT A\rB\nC", "unknown subcommand 'A B C'")]
    [InlineData("EXPIRE k 1 A\r\n+OK", "Unsupported option A +OK")]
    [InlineData("SRANDMEMBER k -9223372036854775808", "out of range")]
    [InlineData("SETRANGE k 9223372036854775807 x", "maximum allowed size")]
    public async Task A_refusal_says_why_and_changes_nothing(string commands, string reason)
    {
        using var client = await node.EmptyAsync();

        Assert.Contains(reason, await client.RunAsync(commands), StringComparison.Ordinal);
        Assert.Equal(":0", await client.RunAsync("DBSIZE"));
    }

    [Theory]
    [InlineData("*1\r\n$-5\r\n", "invalid bulk length")]
    [InlineData("*1\r\n:1\r\n", "expected '$'")]
    [InlineData("*1\r\n$1\r\nPING\r\n", "longer than announced")]
    [InlineData("*2000000000\r\n", "Too many bytes in a command")]
    [InlineData("*1\r\n$2000000000\r\n", "Too many bytes in a command")]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\n\r\nSET k v\r\n", "not for HTTP")]
    public async Task Bytes_that_are_no_command_end_the_connection_after_the_earlier_replies(string bytes, string reason)
    {
        using var client = await RedisClient.ConnectAsync(node.Port);

        await client.SendAsync("PING\r\n" + bytes);

        Assert.Equal("+PONG", await client.ReadAsync());
        Assert.Contains(reason, await client.ReadAsync(), StringComparison.Ordinal);
        Assert.Equal(RedisClient.Closed, await client.ReadAsync());
    }

    [Fact]
    public async Task No_command_with_any_arguments_ends_the_connection()
    {
        string[] words = ["k", "j", "", "0", "1", "-1", "2", "9223372036854775807", "*", "[", "\u00ff", "GET", "INFO", "MATCH", "COUNT", "SETNAME", "CHANNELS", "NUMSUB"];
        var random = new Random(1);
        using var client = await node.EmptyAsync();
        foreach (var name in RedisCommand.All.Keys.Where(name => name is not ("QUIT" or "MULTI") && !name.EndsWith("SUBSCRIBE", StringComparison.Ordinal)).Order(StringComparer.Ordinal))
        {
            var commands = string.Join("; ", Enumerable.Range(0, 60).Select(i => string.Join(' ', [name, .. random.GetItems(words, i % 5)])));

            // Blocking pops do not block in a transaction.
            if (name[0] == 'B') commands = $"MULTI; {commands}; EXEC";
            Assert.True((await client.RunAsync(commands + "; PING")).EndsWith("+PONG", StringComparison.Ordinal), commands);
        }
    }

    [Fact]
    public async Task A_client_may_send_a_long_pipeline_before_it_reads()
    {
        using var client = await node.EmptyAsync();

        var replies = await client.RunAsync(string.Join("; ", Enumerable.Range(0, 30_000).Select(i => $"INCR k{i % 10}")));

        Assert.Equal(Enumerable.Range(0, 30_000).Select(i => $":{(i / 10) + 1}"), replies.Split("; "));
    }

    [Fact]
    public async Task A_key_that_is_refused_does_not_shift_the_replies_of_other_keys()
    {
        using var client = await node.EmptyAsync();
        var tooLong = new string('k', 1025);

        Assert.Matches("^:1; -ERR The key has 1025 [^+]*; :5$", await client.RunAsync($"INCR a; INCR {tooLong}; INCRBY b 5"));
        Assert.StartsWith("-ERR The key has 1025 ", await client.RunAsync($"GET {tooLong}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_can_have_more_keys_than_run_at_once()
    {
        using var client = await node.EmptyAsync();
        var numbers = Enumerable.Range(0, RedisLimits.BatchCommandsMax + 10).ToArray();

        await client.RunAsync("MSET " + string.Join(' ', numbers.Select(i => $"k{i} {i}")));

        Assert.Equal($"*[{string.Join(' ', numbers)}]", await client.RunAsync("MGET " + string.Join(' ', numbers.Select(i => $"k{i}"))));
    }

    [Fact]
    public async Task A_pipeline_can_read_more_of_a_key_than_fits_into_one_message()
    {
        using var client = await node.EmptyAsync();
        await client.RunAsync("SETRANGE k 199999 x");

        var replies = await client.RunAsync(string.Join("; ", Enumerable.Repeat("GET k", 200)));

        Assert.All(replies.Split("; "), reply => Assert.Equal(200_000, reply.Length));
    }

    [Fact]
    public async Task Commands_that_wait_for_memory_keep_their_order()
    {
        using var client = await node.EmptyAsync();
        var keys = Enumerable.Range(0, 60).ToArray();

        var replies = await client.RunAsync(
            string.Join("; ", keys.Select(i => $"SETRANGE k{i} 199999 x; STRLEN k{i}; SET k{i} {i}; GET k{i}")));
        var transaction = await client.RunAsync("MULTI; INCR t; SETRANGE t 4000000 x; APPEND t y; EXEC");

        Assert.Equal(string.Join("; ", keys.Select(i => $":200000; :200000; +OK; {i}")), replies);
        Assert.EndsWith("*[:1 :4000001 :4000002]", transaction, StringComparison.Ordinal);
        Assert.Equal("1", await client.RunAsync("GETRANGE t 0 0"));
    }

    [Fact]
    public async Task A_scan_returns_every_key_once()
    {
        using var client = await node.EmptyAsync();
        await client.RunAsync(string.Join("; ", Enumerable.Range(0, 100).Select(i => i % 2 == 0 ? $"SET k{i} v" : $"SADD k{i} v")));
        var (cursor, keys) = ("0", new List<string>());

        do
        {
            var reply = (await client.RunAsync($"SCAN {cursor} TYPE set")).Split(['*', '[', ']', ' '], StringSplitOptions.RemoveEmptyEntries);
            cursor = reply[0];
            keys.AddRange(reply[1..]);
        }
        while (cursor != "0");

        Assert.Equal(Enumerable.Range(0, 50).Select(i => $"k{(2 * i) + 1}").Order(StringComparer.Ordinal), keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_subscriber_gets_messages_until_it_unsubscribes()
    {
        using var publisher = await RedisClient.ConnectAsync(node.Port);
        using var subscriber = await RedisClient.ConnectAsync(node.Port);
        Assert.Equal("*[subscribe news :1]; *[psubscribe n* :2]", await subscriber.RunAsync("SUBSCRIBE news; PSUBSCRIBE n*"));

        Assert.Equal(":2; :0", await publisher.RunAsync("PUBLISH news hello; PUBLISH other hello"));

        Assert.Equal("*[message news hello]", await subscriber.ReadAsync());
        Assert.Equal("*[pmessage n* news hello]", await subscriber.ReadAsync());
        Assert.StartsWith("-ERR Can't execute 'get'", await subscriber.RunAsync("GET k"), StringComparison.Ordinal);
        Assert.Equal("*[unsubscribe news :1]; *[punsubscribe n* :0]", await subscriber.RunAsync("UNSUBSCRIBE; PUNSUBSCRIBE"));
        Assert.Equal(":0", await publisher.RunAsync("PUBLISH news again"));
    }

    [Fact]
    public async Task A_subscriber_that_does_not_read_is_disconnected_and_counted()
    {
        using var publisher = await RedisClient.ConnectAsync(node.Port);
        using var subscriber = await RedisClient.ConnectAsync(node.Port);
        await subscriber.RunAsync("SUBSCRIBE slow");
        var (command, sent) = ($"PUBLISH slow {new string('x', RedisLimits.MessageBytesMax)}", 0L);

        while (await publisher.RunAsync(command) == ":1") Assert.InRange(sent += RedisLimits.MessageBytesMax, 0, 4L * RedisLimits.OutputBytesMax);

        using var http = new HttpClient();
        await Eventually.EqualAsync(
            true, async cancel => (await http.GetStringAsync(new Uri(node.Node.Url, "/metrics"), cancel)).Contains("bytes for a slow subscriber", StringComparison.Ordinal), publisher.Patience, Cancel);
    }

    [Fact]
    public async Task The_policy_for_full_memory_follows_the_bucket_type()
    {
        using var client = await node.EmptyAsync();
        using var http = new HttpClient { BaseAddress = node.Node.Url };
        await client.RunAsync("SET k v");

        foreach (var (evict, policy) in new[] { ("true", "volatile-ttl"), ("false", "noeviction") })
        {
            using var body = new StringContent($$$"""{"props":{"evict":{{{evict}}}}}""", Encoding.UTF8, "application/json");
            (await http.PutAsync("/types/redis/props", body, Cancel)).EnsureSuccessStatusCode();

            Assert.Equal($"*[maxmemory-policy {policy}]", await client.RunAsync("CONFIG GET maxmemory-policy"));
        }
    }

    [Fact]
    public async Task HTTP_clients_read_and_write_the_same_data()
    {
        using var client = await node.EmptyAsync();
        using var http = new HttpClient { BaseAddress = new Uri(node.Node.Url, "/types/redis/buckets/0/datatypes/") };
        await client.RunAsync("RPUSH list a \u00ff; ZADD scores 1.5 a inf b");
        using var body = new StringContent("""{"update":{"value_list":{"prepend":["first"]}}}""", Encoding.UTF8, "application/json");

        (await http.PostAsync("list", body, Cancel)).EnsureSuccessStatusCode();

        Assert.Equal("*[first a \u00ff]", await client.RunAsync("LRANGE list 0 -1"));
        Assert.Contains("""{"value_list":["first","a",{"base64":"/w=="}]}""", await http.GetStringAsync("list", Cancel), StringComparison.Ordinal);
        Assert.Contains("""{"value_sortedset":[["a",1.5],["b","inf"]]}""", await http.GetStringAsync("scores", Cancel), StringComparison.Ordinal);
    }
}
