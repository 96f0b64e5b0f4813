using GossipCluster.Cli.Tests.Reference;
using GossipCluster.Cli.Transfer.Redis;
using GossipCluster.Commands.Security;

namespace GossipCluster.Cli.Tests.Transfer.Redis;

/// <summary>What arrives in the cluster.</summary>
[Collection(ImportNodeTests.Name)]
public sealed class RedisImportTests(ImportNode node) : RedisImportTest(node)
{
    private const string Binary = "\u00ff\0\r\n\u0080";

    [Fact]
    public async Task Every_type_arrives_with_binary_names_and_expiry_times_in_its_database()
    {
        await Source.FillAsync(
            $"SET text hello; SET  nameless; SET empty ; SET {Binary} {Binary}; SET base64:AA escaped; SET zeros 007; SET real 1.0",
            $"HSET hash a 1 {Binary} {Binary}  ; RPUSH list b a b  {Binary}; SADD set 1 01 {Binary}",
            $"ZADD sorted -inf low inf high 0.1 tenth 1e300 huge 9007199254740993 odd 5e-324 tiny 2 {Binary}",
            "PEXPIREAT text 5000000000123; PEXPIREAT list 6000000000456; SELECT 15; SET text other; SELECT 0");

        Assert.StartsWith("Copied 12 keys: 12 new, 0 replaced.", await ImportAllAsync(12), StringComparison.Ordinal);

        await AssertSameAsync($"DBSIZE; MGET text  empty {Binary} base64:AA zeros real; HMGET hash a  {Binary}; HLEN hash");
        await AssertSameAsync($"LRANGE list 0 -1; SMISMEMBER set 1 01 {Binary} 2; SCARD set; ZRANGE sorted 0 -1; ZMSCORE sorted low high");
        await AssertSameAsync("ZRANGEBYSCORE sorted 0.1 0.1; ZRANGEBYSCORE sorted 1e300 1e300; ZRANGEBYSCORE sorted (0 1e-323");
        await AssertSameAsync("PEXPIRETIME text; PEXPIRETIME list; PEXPIRETIME hash; SELECT 15; DBSIZE; GET text; PEXPIRETIME text");
    }

    [Fact]
    public async Task A_bitmap_arrives_and_a_second_run_undoes_later_writes_of_its_bits()
    {
        await Source.FillAsync("SETBIT b 7 1; SETBIT b 3000000 1");
        await ImportAllAsync(1);
        Assert.Equal(":1; :0", await Ours.RunAsync("SETBIT b 7 0; SETBIT b 4000000 1"));

        await ImportAllAsync(1);

        await AssertSameAsync("SETBIT b 8 1; BITCOUNT b; GET b");
    }

    [Theory]
    [InlineData("SETBIT b 7 1; SETBIT b 15000000 1; SETBIT b 30000000 1")]
    [InlineData("SETBIT b 4095 1; SETBIT b 4096 1; SETBIT b 819199 0")]
    [InlineData("SETBIT b 819200 0")]
    public async Task A_sparse_bitmap_stays_small_and_works_like_any_string(string writes)
    {
        await Source.FillAsync("RPUSH b old");
        await ImportAllAsync(1);
        await Source.FillAsync($"DEL b; {writes}; PEXPIREAT b 5000000000123");

        await ImportAllAsync(1);

        var stored = await Node.Client.GetAsync("/types/redis/buckets/0/datatypes/b", Cancel);
        Assert.InRange(stored.GetRawText().Length, 1, 10_000);
        await AssertSameAsync("STRLEN b; BITCOUNT b; BITPOS b 1; PEXPIRETIME b; SETBIT b 9 1; APPEND b x; GETRANGE b -600 -1; BITCOUNT b");
    }

    [Fact]
    public async Task Database_0_arrives_in_the_atomic_database_16_with_its_streams()
    {
        await Source.FillAsync(
            $"RPUSH jobs a b; SET n 7 PXAT 5000000000123; XADD events 1-1 {Binary} {Binary} a 1; XADD events 5-0 b 2; XDEL events 5-0",
            $"XADD emptied MAXLEN 0 7-7 a 1; {string.Join("; ", Enumerable.Range(1, 2500).Select(i => $"XADD long {i} n {i}"))}");

        await ImportAllAsync(5, null, "--atomic");

        Assert.Equal(":0; +OK", await Ours.RunAsync("DBSIZE; SELECT 16"));
        await AssertSameAsync("DBSIZE; LMOVE jobs done LEFT LEFT; PEXPIRETIME n; XRANGE events - +; XRANGE long - +; TYPE emptied");
        await AssertSameAsync("XADD events 5-* c 3; XADD emptied 7-* c 3");
    }

    [Fact]
    public async Task Consumer_groups_arrive_with_their_pending_entries_and_idle_times()
    {
        await Source.FillAsync(
            string.Join("; ", Enumerable.Range(1, 2500).Select(i => $"XADD s {i} n {i}")),
            $"XGROUP CREATE s g 0; XREADGROUP GROUP g ann COUNT 2400 STREAMS s >; XCLAIM s g {Binary} 0 7 2300 IDLE 9000000 RETRYCOUNT 5",
            $"XDEL s 3; XTRIM s MINID 2; XGROUP CREATE s {Binary} $; XGROUP CREATECONSUMER s g idle; XGROUP CREATE empty g $ MKSTREAM");
        await ImportAllAsync(2, null, "--atomic");
        await Source.FillAsync("XACK s g 2222");

        Assert.Contains("0 new, 1 replaced", await ImportAllAsync(2, null, "--atomic"), StringComparison.Ordinal);

        await Ours.RunAsync("SELECT 16");
        Assert.Matches(@" :9\d{6} :5\]\]$", await Ours.RunAsync("XPENDING s g 7 7 1"));
        await AssertSameAsync("XINFO GROUPS s; XINFO GROUPS empty; XPENDING s g; XAUTOCLAIM s g bob 5000000 0 COUNT 1000");
        await AssertSameAsync("XREADGROUP GROUP g ann STREAMS s s 0 >; XGROUP DELCONSUMER s g ann; XINFO GROUPS s");
    }

    [Fact]
    public async Task Numbers_continue_to_count_and_a_second_run_does_not_add_them_again()
    {
        await Source.FillAsync("INCRBY n 41; INCRBYFLOAT f 1.5; HINCRBY h n 7; ZINCRBY z 2 m");
        await ImportAllAsync(4);
        await Ours.RunAsync("INCR n; INCRBYFLOAT f 1; HINCRBY h n 1; ZINCRBY z 1 m");

        Assert.StartsWith("Copied 4 keys: 0 new, 4 replaced.", await ImportAllAsync(4), StringComparison.Ordinal);

        await AssertSameAsync("INCR n; INCRBYFLOAT f 0.25; HINCRBY h n 1; ZINCRBY z 1 m");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    [InlineData(4000)]
    [InlineData(30_000)]
    public async Task A_HyperLogLog_counts_on_exactly_as_in_Redis(int count)
    {
        static string Add(string key, int count) => $"PFADD {key} {Words(count, i => $"{i}{new string('x', i % 19)}")}".TrimEnd();
        await Source.FillAsync(Add("a", count), Add("b", count / 2), "SET fake HYLL-is-only-how-this-text-begins");

        await ImportAllAsync(3);

        await AssertSameAsync($"PFCOUNT a; {Add("a", count)}; PFCOUNT a; {Add("a", count + 500)}; PFCOUNT a; PFCOUNT a b; GET fake");
        await AssertSameAsync($"PFMERGE c a b; {Add("c", count + 900)}; PFCOUNT c");
    }

    [Fact]
    public async Task A_HyperLogLog_of_Garnet_knows_its_elements_and_damaged_ones_stay_strings()
    {
        // What Garnet 2.2 stores after PFADD key e0 e1 e2, without the unused bytes at the end.
        static string Zeros(int runs) => new('\u00ff', runs);
        var garnet = $"\0\0\0\0LLYH\0\0\0\0\0\0\0\u0080\u0086\0{Zeros(35)}\u00bd\u0004\u00c0{Zeros(12)}\u00e8\u0002\u0095"
            + $"{Zeros(33)}\u00d8\u0001\u00a5{Zeros(45)}";
        await Source.FillAsync($"SET garnet {garnet}; SET cut {garnet[..^1]}; PFADD long a; APPEND long \u007f");

        await ImportAllAsync(3);

        Assert.Equal(":3; :0; :1", await Ours.RunAsync("PFCOUNT garnet; PFADD garnet e0 e1 e2; PFADD garnet e3"));
        await AssertSameAsync("GET cut; GET long");
    }

    [Fact]
    public async Task Collections_that_exceed_a_command_arrive_whole()
    {
        var large = new string('v', 3 << 20);
        await Source.FillAsync(
            $"RPUSH list {Words(5000, i => $"{i % 7}")}", $"SADD set {Words(5000, i => $"m{i}")}",
            $"ZADD sorted {Words(5000, i => $"{i % 9} m{i}")}", $"HSET hash {Words(5000, i => $"f{i} {i}")} a {large} b {large} c {large}",
            "PEXPIREAT set 5000000000000");

        await ImportAllAsync(4);

        await AssertSameAsync($"LRANGE list 0 -1; ZRANGE sorted 0 -1 WITHSCORES; SCARD set; SMISMEMBER set {Words(5000, i => $"m{i}")}");
        await AssertSameAsync($"PEXPIRETIME set; HLEN hash; HMGET hash c {Words(5000, i => $"f{i}")}");
    }

    [Fact]
    public async Task Keys_that_the_cluster_cannot_hold_are_listed_and_those_at_the_limits_arrive()
    {
        var (name, binary, member) = (new string('k', 1024), new string('\u00ff', 762), new string('m', 65_536));
        await Source.FillAsync(
            $"SET {name} 1; SET {binary} 1; SETRANGE largest 4194303 x; SADD set {member}; HSET hash {name} 1 {binary} 2",
            $"SET {name}k 1; SET {binary}k 1; SETRANGE large 4194304 x; HSET field {name}k 1; XADD \u001bstream * a 1",
            $"SADD late {Words(5000, i => $"m{i}")} {member}m; SELECT 16; SET high 1; SELECT 0");
        await Ours.RunAsync("SET late stays");

        var (planned, done) = (await ImportAsync(null, "--dry-run"), await ImportAsync());

        string[] listed =
        [
            $"'{name[..64]}...' in database 0. The name has 1,025 bytes; at most 1,024 are allowed.",
            "The name has 763 bytes; at most 762 are allowed.",
            "'large' in database 0. The value has 4,194,305 bytes; at most 4,194,304 are allowed.",
            "'field' in database 0. The name of a field has 1,025 bytes",
            "'\\u001bstream' in database 0. A stream needs an atomic database. Import with --atomic.",
            "'late' in database 0. A member has 65,537 bytes",
            "'high' in database 16. Only the databases 0 to 15 of a source can be imported. --atomic copies them into the atomic ones.",
        ];
        Assert.All(listed, line => Assert.All([planned, done], output => Assert.Contains(line, output, StringComparison.Ordinal)));
        Assert.EndsWith("Cannot copy 7 keys. Nothing was written.\nexit 3", planned, StringComparison.Ordinal);
        Assert.EndsWith("5 equal, 0 different, 7 not copied.\nexit 3", done, StringComparison.Ordinal);
        Assert.Equal(":6; stays", await Ours.RunAsync("DBSIZE; GET late"));
    }

    [Fact]
    public async Task A_second_run_writes_only_the_differences_and_deletes_only_on_request()
    {
        await Source.FillAsync(
            "MSET same 1 longer 1 shorter 12 gone 1 retyped 1 mortal 1; SET immortal 1 EX 9999; RPUSH list a b; RPUSH turned a b",
            "SADD set a b; HSET hash a 1 b 2; HSET value a 1; ZADD sorted 1 a; PFADD hll a; SELECT 1; SET emptied 1; SELECT 0");
        await ImportAllAsync(15);
        await Source.FillAsync(
            "MSET longer 12 shorter 1 new 1; DEL gone retyped turned; SADD retyped 1; PERSIST immortal; EXPIREAT mortal 5000000000",
            "RPOP list; RPUSH turned b a; SREM set b; HDEL hash b; HSET value a 2; ZADD sorted 2 a; PFADD hll b",
            "SELECT 1; FLUSHDB; SELECT 0");

        var (planned, second) = (await ImportAsync(null, "--dry-run", "--delete"), await ImportAllAsync(14));
        Assert.Equal(":1", await Ours.RunAsync("EXISTS gone"));
        var third = await ImportAllAsync(14, null, "--delete");

        Assert.StartsWith(
            "Would copy 13 keys: 1 new, 12 replaced. Already equal: 1.\nWould delete 2 keys", planned, StringComparison.Ordinal);
        Assert.StartsWith(
            "Copied 13 keys: 1 new, 12 replaced. Already equal: 1.\nThe cluster also has 2 keys", second, StringComparison.Ordinal);
        Assert.StartsWith("Copied 0 keys: 0 new, 0 replaced. Already equal: 14.\nDeleted 2 keys", third, StringComparison.Ordinal);
        await AssertSameAsync("DBSIZE; MGET longer shorter gone; SMEMBERS retyped; TTL immortal; EXPIRETIME mortal; LRANGE list 0 -1");
        await AssertSameAsync("LRANGE turned 0 -1; SMEMBERS set; HGETALL hash; HGETALL value; ZSCORE sorted a; PFCOUNT hll");
        await AssertSameAsync("SELECT 1; DBSIZE");
    }

    [Fact]
    public async Task A_pattern_and_a_database_limit_what_is_copied_and_deleted()
    {
        await Source.FillAsync("SET user:0 a; SELECT 2; MSET user:1 a cart:1 b");
        await Ours.RunAsync("SET user:9 a; SELECT 2; MSET user:9 a cart:9 b");

        await ImportAllAsync(1, $"{Source.Url}/2", "--match=user:*", "--delete");

        Assert.Equal("*[a $-1 $-1 b]; +OK; *[user:9]", await Ours.RunAsync("MGET user:1 cart:1 user:9 cart:9; SELECT 0; KEYS *"));
    }

    [Fact]
    public async Task An_empty_source_deletes_nothing()
    {
        await Ours.RunAsync("SET k 1");

        Assert.EndsWith("Is it the right server?\nexit 1", await ImportAsync(null, "--delete"), StringComparison.Ordinal);

        Assert.Equal("1", await Ours.RunAsync("GET k"));
    }

    [Fact]
    public async Task Keys_without_an_expiry_time_do_not_get_that_of_the_bucket_type()
    {
        await Source.FillAsync("SET text 1; SADD set 1");
        await SetDefaultAsync(3600);
        try
        {
            await ImportAllAsync(2);

            Assert.Equal(":-1; :-1; +OK", await Ours.RunAsync("TTL text; TTL set; SET new 1"));
            Assert.NotEqual(":-1", await Ours.RunAsync("TTL new"));
        }
        finally
        {
            await SetDefaultAsync(0);
        }

        Task SetDefaultAsync(int seconds) =>
            Node.Client.JsonAsync(HttpMethod.Put, "/types/redis/props", $$$"""{"props":{"ttl":{{{seconds}}}}}""", Cancel);
    }

    [Fact]
    public async Task The_command_takes_the_password_from_the_environment_and_writes_progress_and_the_documented_JSON()
    {
        await Source.FillAsync("SET k 1; XADD orders * a 1; ACL SETUSER ann on >s3cret ~* +@all; CONFIG SET requirepass other");

        using var gossip = new GossipProcess(
            ["import", "redis", $"redis://ann@127.0.0.1:{Source.Port}", "--node", Node.Url.AbsoluteUri, "--output", "json"],
            (SourceAddress.PasswordVariable, "s3cret"), (AdminToken.Variable, Node.Token!));
        var (code, output, errors) = await gossip.EndAsync(Cancel);

        Assert.True(code == ExitCode.WithFailures, errors);
        Assert.Contains("Copying database 0: 2 keys\n", errors, StringComparison.Ordinal);
        Assert.Contains("Comparing database 0: 2 keys\n", errors, StringComparison.Ordinal);
        var documented = ReferencePage.ExamplesIn(ReferencePage.Read())["import redis"].Split('\n', StringSplitOptions.TrimEntries)[1..];
        Assert.Equal(documented, output.Split('\n'));
    }
}
