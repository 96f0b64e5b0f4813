using System.Text;
using GossipCluster.Actors.Scripts;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Lua scripts on one node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ScriptTests(RedisNode node)
{
    private const string Set = "redis.call('set', KEYS[1], 'changed')";

    private static readonly string[] Expressions =
    [
        "1.9, -1.9, true, false, 'a', {ok = 'fine'}, {err = 'MY error'}, {{{{1}}}}, {double = 1.5}, {map = {a = 1}}, nil, 2",
        "KEYS[1], ARGV[1], #ARGV[1], redis.call('set', KEYS[1], ARGV[1]), redis.call('mget', KEYS[1]), redis.pcall('incr', KEYS[1])",
        "redis.call('unlink', KEYS[1]), redis.call('get', KEYS[1]), redis.call('incrby', KEYS[1], 10 / 2), redis.call('del', KEYS[1])",
        "redis.call('zadd', KEYS[1], 1.5, 0.1), redis.call('zrange', KEYS[1], 0, -1, 'withscores'), pcall(redis.call, 'get', KEYS[1])",
        "redis.setresp(3) or 0, redis.call('zrange', KEYS[1], 0, -1, 'withscores')",
        "redis.call('del', KEYS[1]), redis.call('rpush', KEYS[1], 10, 9, -1.5, '9.0'), redis.call('sort', KEYS[1], 'desc')",
        "redis.call('msetnx', KEYS[1], 1), redis.call('del', KEYS[1]), redis.call('msetnx', KEYS[1], 2), redis.call('get', KEYS[1])",
        "#redis.call('time'), redis.sha1hex('a'), redis.error_reply('bad'), redis.status_reply('good'), redis.replicate_commands()",
        "'a' .. 10 / 2 .. 'b' .. 2 ^ 53, 1 .. 2, tostring(1e15), tostring(4000000000 * 4000000000), '' .. 0x10 + 1e-2, 1 % 0 ~= 0",
        @"'1..2', ""\""..3\-"", [==[..]]4]==], --[[ ' ]] 5 .. '', '', '\\', '\065'",
        "string.format('%d %s %5.1f %x%%', 7.9, 8, '1.25', 255), ('abcd'):sub(1.5, 5 / 2), string.len(100), ('ab'):rep(2), ('a'):rep(-1)",
        "math.max('10', 9), math.min(3, 1, 2), math.pow(2, 3), math.floor('2.5'), tonumber('ff', 16), tonumber('x') == nil, unpack({1, 2})",
        "bit.band(-1, 255, 15), bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-256, 4), bit.rol(-2, 1), bit.tohex(bit.bswap(1))",
        "(function(t) table.insert(t, 1, 9) table.insert(t, 0) table.remove(t, 2) table.sort(t) return table.concat(t, 1) end)({3, 2})",
        "(function(t) table.sort(t, function(a, b) return redis.call('time') and a > b end) return t end)({3, 9, 1, 3, 7, 2, 8})",
        "tostring('10000000000' * '10000000000'), '1' % '0' ~= 0, '7' - 2, 2 + '1', (pcall(function() return '1' + 'x' end))",
        @"cjson.encode({1, 2.5, 'a/\n\1', {}, {a = false}, cjson.null}), cjson.encode({[3] = 1}), (pcall(cjson.encode, {[99] = 1}))",
        """cjson.decode([[ {"a" : [1e2, "\u00e9\ud83d\ude00\t", false, [], true]} ]]).a, cjson.decode('null') == cjson.null""",
        "pcall(cjson.decode, '[1,]'), pcall(cjson.decode, '{1:2}'), pcall(cjson.decode, '1 2'), (pcall(cjson.decode, ''))",
        "cmsgpack.pack(1, -33, 300, -2 ^ 40, 0.5, 0.1, ('x'):rep(40), {a = {true, false}}, {[2] = 1}, nil)",
        "cmsgpack.unpack(cmsgpack.pack({a = {-1, 2 ^ 40, ('x'):rep(300)}})).a, cmsgpack.unpack_one(cmsgpack.pack(1, 'a', 3), 1)",
        "cmsgpack.pack(127, 128, 255, 256, 65535, 65536, 2 ^ 32, -32, -128, -129, -32768, -32769, -2 ^ 31, -2 ^ 31 - 1, ('x'):rep(256))",
        @"pcall(cmsgpack.unpack, '\146\1'), pcall(cmsgpack.unpack, '\193'), (pcall(cmsgpack.unpack, '\163ab'))",
        "cjson.encode_number_precision(3), cjson.encode(1 / 3), cjson.encode_number_precision(14), (pcall(cjson.encode_max_depth, 0))",
        "cjson.decode_max_depth(1), pcall(cjson.decode, '[[]]'), cjson.decode_max_depth(1000), cjson.encode_max_depth()",
        "cjson.encode_invalid_numbers('null'), cjson.encode(1 / 0), cjson.encode_invalid_numbers('off'), cjson.encode_keep_buffer()",
        "{cjson.encode_sparse_array(true)}, cjson.encode({[99] = 1}), cjson.encode_sparse_array(false)",
        "struct.pack('>bBhHi3I<lLxfdsc2c0', -1, 257, -2, 3, -4, 5.5, -6, 2 ^ 40, 0.5, 0.1, 'a', 'bcd', 7), struct.size('!4bdc3h')",
        "{struct.unpack('dLc0s>h', struct.pack('dLc0s>h', 9, 3, 'abc', 'de', -2))}, struct.unpack('!bi', struct.pack('!bbi', 1, 2, 3), 2)",
        "pcall(struct.unpack, 'i', 'a'), pcall(struct.pack, 'c3', 'a'), pcall(struct.pack, 'q', 1), (pcall(struct.size, 's'))",
        "loadstring('return KEYS[1] .. 4 / 2 .. select(1, ...) --')(7), loadstring('(') == nil",
        "setmetatable({}, {__index = function(_, k) return k end}).x, xpcall(function() error({7}) end, function(e) return e[1] end)",
        "{('a.b'):find('.', 1, true)}, {('abab'):find('a', -2)}, {('abc'):gsub('.', {a = 1}, 2)}, {('ab'):gsub('.', string.upper)}",
    ];

    private static readonly string[] PatternParts =
        [.. "a b* .- . %d+ (%a) (.-) () [^a]? [%d(]* []a] %b() %f[%w] (a*(b)) %( $ ^ (.)%1".Split(' ')];

    [Fact]
    public async Task Scripts_get_the_replies_of_Redis()
    {
        using var ports = PortRange.Take();
        string[] options = ["--bind", "127.0.0.1", "--port", $"{ports.First}", "--save", "", "--logfile", Platform.NullDevice];
        using var server = Platform.Start("redis-server", options);
        try
        {
            using var ours = await node.EmptyAsync();
            await Eventually.EqualAsync("PONG", _ => PingAsync(), ours.Patience, TestContext.Current.CancellationToken);
            using var redis = await RedisClient.ConnectAsync(ports.First);
            var random = new Random(1);
            foreach (var expression in Expressions.Concat(Enumerable.Range(0, 300).Select(_ => RandomMatch(random))))
            {
                var command = Eval($"return {{{expression}}}", "1 k \0\u00ff\u0080");
                var (expected, actual) = (await redis.RunAsync(command), await ours.RunAsync(command));
                Assert.True(expected == actual, $"{expression}\nRedis: {expected}\nhere:  {actual}");
            }
        }
        finally
        {
            server.Kill();
        }

        async Task<string> PingAsync() => (await Tools.RunAsync("redis-cli", "-p", $"{ports.First}", "PING")).Trim();
    }

    [Theory]
    [InlineData("while true do pcall(function() while true do end end) end")]
    [InlineData("local function f() while true do end end table.sort({1, 2}, function() while true do xpcall(f, f) end end)")]
    [InlineData("string.find(('a'):rep(99), ('a*'):rep(20) .. 'b')")]
    [InlineData("string.find(('a'):rep(4e6), ('a'):rep(2e6) .. 'b', 1, true)")]
    [InlineData("pcall(string.rep, 'x', 1e12)")]
    [InlineData("local t, s = {}, ('x'):rep(1e6) for i = 1, 99 do t[i] = s .. i end")]
    [InlineData("local s = ('x'):rep(4e6) while true do redis.sha1hex(s) end")]
    [InlineData("loadstring('while true do end')()")]
    [InlineData("redis.call('del', KEYS[1]) for i = 1, 3 do redis.pcall('hset', KEYS[1], i, ('x'):rep(3e6)) end")]
    [InlineData("table.insert({}, -1e15, 1)")]
    [InlineData("while true do redis.pcall('get', KEYS[1]) end")]
    [InlineData("local t = {} for i = 1, 9 do t[i] = t end return t")]
    public async Task A_script_that_exceeds_a_budget_changes_nothing_and_its_pipeline_goes_on(string script)
    {
        using var client = await node.EmptyAsync();

        var replies = await client.RunAsync($"INCR k; {Eval($"{Set} {script}")}; {Eval("return redis.call('incr', KEYS[1])")}");

        Assert.Matches("^:1; -ERR The script exceeded .* Nothing was changed.; :2$", replies);
    }

    [Theory]
    [InlineData("x = 1", "readonly")]
    [InlineData("rawset(string, 'x', 1)", "readonly")]
    [InlineData("table.insert(_G, 1)", "readonly")]
    [InlineData("setmetatable(redis, nil)", "readonly")]
    [InlineData("getmetatable('').__index = {}", "readonly")]
    [InlineData("rawset(__joint, 1, 1)", "readonly")]
    [InlineData("return io", "nonexistent global")]
    [InlineData("return os", "nonexistent global")]
    [InlineData("return load", "nonexistent global")]
    [InlineData("return loadstring('return io')()", "nonexistent global")]
    [InlineData("assert(loadstring(('a'):rep(7e4)))", "at most 65536 bytes")]
    [InlineData("return debug", "nonexistent global")]
    [InlineData("return (", "Error compiling")]
    [InlineData("redis.call('eval.write', KEYS[1], 3, '', 0)", "Unknown Redis command")]
    [InlineData("redis.call('get')", "Wrong number")]
    [InlineData(Set + " redis.pcall('get', 'other')", "only one key")]
    [InlineData(Set + " redis.call('del', KEYS[1], 'other')", "only one key")]
    [InlineData("#!lua flags=no-write\n" + Set, "Unexpected flag")]
    [InlineData("#!lua flags=no-writes\n" + Set, "read-only")]
    public async Task A_script_cannot_reach_beyond_its_key(string script, string error)
    {
        using var client = await node.EmptyAsync();

        Assert.Matches($"^-ERR .*{error}.*; :0$", await client.RunAsync($"{Eval(script)}; EXISTS k"));
    }

    [Theory]
    [InlineData("2 a b", "one key")]
    [InlineData("2 a", "greater")]
    [InlineData("-1", "negative")]
    public async Task A_wrong_number_of_keys_is_refused(string keys, string error)
    {
        using var client = await node.EmptyAsync();

        Assert.Matches($"^-.*{error}", await client.RunAsync(Eval("return 1", keys)));
    }

    [Theory]
    [InlineData("cjson.encode")]
    [InlineData("cmsgpack.pack")]
    public async Task Fields_are_encoded_in_one_order_so_that_a_script_finds_its_member_again(string encode)
    {
        using var client = await node.EmptyAsync();

        var reply = await client.RunAsync(Eval($"return ({encode}({{h=1, c=1, a=1, f=1, b=1, g=1, e=1, d=1}}):gsub('[^a-h]', ''))"));

        Assert.Equal("abcdefgh", reply);
    }

    [Fact]
    public async Task Settings_of_cjson_end_with_their_script()
    {
        using var client = await node.EmptyAsync();

        var replies = await client.RunAsync($"{Eval("return cjson.encode_max_depth(1)")}; {Eval("return cjson.encode({{1}})")}");

        Assert.Equal(":1; [[1]]", replies);
    }

    [Fact]
    public async Task An_error_keeps_earlier_changes_but_an_aborted_script_discards_its_transaction()
    {
        using var client = await node.EmptyAsync();

        Assert.Matches("^-ERR user_script:1: no .*; changed$", await client.RunAsync($"{Eval($"{Set} error('no')")}; GET k"));
        Assert.Matches("-ERR A script .*; changed$", await client.RunAsync($"MULTI; DEL k; {Eval("redis.call('get', 1)")}; EXEC; GET k"));
    }

    [Fact]
    public async Task Scores_of_an_aborted_script_are_forgotten()
    {
        using var client = await node.EmptyAsync();
        const string Add = "redis.call('zadd', KEYS[1], ARGV[1], 'm') local all = redis.call('zrange', KEYS[1], 0, 0, 'withscores')";
        await client.RunAsync($"ZADD k {string.Join(' ', Enumerable.Range(10, 500).Select(i => $"{i} {i}"))}");

        await client.RunAsync(Eval($"{Add} redis.call('get', 'other')", "1 k 1"));

        Assert.Equal("*[m 2]", await client.RunAsync(Eval($"{Add} return all", "1 k 2")));
    }

    [Fact]
    public async Task Scripts_whose_results_need_more_room_take_effect_once()
    {
        using var client = await node.EmptyAsync();
        var large = Eval("redis.call('incr', KEYS[1]) return ('x'):rep(4e6)");

        var replies = await client.RunAsync($"{large}; {large}; {string.Join("; ", Enumerable.Repeat("GET j", 200))}; GET k");

        Assert.Equal((8_000_000, '2'), (replies.Count(letter => letter == 'x'), replies[^1]));
    }

    [Fact]
    public async Task Only_a_script_that_is_not_aborted_publishes()
    {
        using var client = await node.EmptyAsync();
        using var subscriber = await RedisClient.ConnectAsync(node.Port);
        const string Publish = "redis.call('publish', 'c', ARGV[1])";
        await subscriber.RunAsync("SUBSCRIBE c");

        await client.RunAsync($"{Eval($"{Publish} redis.call('get', 1)", "1 k a")}; {Eval(Publish, "1 k b")}");
        await client.RunAsync($"MULTI; {Eval(Publish, "0 c")}; EXEC");

        Assert.Equal(("*[message c b]", "*[message c c]"), (await subscriber.ReadAsync(), await subscriber.ReadAsync()));
    }

    [Fact]
    public async Task A_script_is_known_by_its_hash_until_the_cache_is_flushed()
    {
        using var client = await node.EmptyAsync();
        var sha1 = await client.RunAsync("SCRIPT LOAD return(7)");

        var replies = await client.RunAsync($"EVALSHA {sha1} 0; SCRIPT EXISTS {sha1} x; SCRIPT FLUSH; EVALSHA {sha1} 0; SCRIPT LOAD (");

        Assert.Matches(@"^:7; \*\[:1 :0]; \+OK; -NOSCRIPT .*; -ERR Error compiling", replies);
    }

    [Fact]
    public void A_full_cache_keeps_the_scripts_that_are_used()
    {
        var cache = new ScriptCache();
        cache.Add("used"u8);

        for (var i = 0; i < 300; i++)
        {
            cache.Add(Encoding.ASCII.GetBytes($"{i}".PadRight(ScriptCache.ScriptBytesMax)));
            Assert.NotNull(cache.Find(LuaEngine.Sha1Of("used"u8)));
        }

        Assert.InRange(cache.Count, 100, 129);
    }

    /// <summary>The client separates words by spaces, so the script gets tabs.</summary>
    private static string Eval(string script, string rest = "1 k") => $"EVAL {script.Replace(' ', '\t')} {rest}";

    private static string RandomMatch(Random random)
    {
        var pattern = (random.Next(4) == 0 ? PatternParts[^1] : "") + string.Concat(random.GetItems(PatternParts[..^1], random.Next(4)));
        var both = $"'{random.GetString("aab1()", random.Next(9))}', '{pattern}'";
        return $"{{string.find({both})}}, {{string.match({both}, 2)}}, {{string.gsub({both}, '<%1%0%%>')}}, {{string.gmatch({both})()}}";
    }
}
