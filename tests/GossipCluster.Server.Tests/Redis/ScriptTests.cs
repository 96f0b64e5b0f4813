using System.Text;
using GossipCluster.Actors.Scripts;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Redis;
using GossipCluster.Redis;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Lua scripts on one node.</summary>
[Collection(RedisNodeTests.Name)]
public sealed class ScriptTests(RedisNode node)
{
    private const string Set = "redis.call('set', KEYS[1], 'changed')";

    /// <summary>Each script reaches its limit with little work. LuaEngineTests has those that compute until they reach it.</summary>
    [Theory]
    [InlineData("table.insert({}, -1e9, 1)")]
    [InlineData("for i = 1, 1e5 do end while true do pcall(table.insert, {}, -1e9, 1) end")]
    [InlineData("pcall(string.rep, 'x', 1e9)")]
    [InlineData("local t, s = {}, ('x'):rep(1e6) for i = 1, 99 do t[i] = s .. i end")]
    [InlineData("redis.call('del', KEYS[1]) for i = 1, 3 do redis.pcall('hset', KEYS[1], i, ('x'):rep(3e6)) end")]
    [InlineData("redis.call('set', KEYS[1], ('x'):rep(1e4)) while true do redis.pcall('get', KEYS[1]) end")]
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
    [InlineData("rawset(_51range, 1, 1)", "cannot use the name")]
    [InlineData("_ENV = {}", "cannot use the name")]
    [InlineData("getmetatable(_G).__index = {}", "readonly")]
    [InlineData("for _, library in pairs(_G) do if library == math then library.pi = 3 end end", "readonly")]
    [InlineData("assert(loadstring('end return function()'))", "expected")]
    [InlineData("return io", "nonexistent global")]
    [InlineData("return os", "nonexistent global")]
    [InlineData("return host", "nonexistent global")]
    [InlineData(@"assert(loadstring('\27Lua'))", "unexpected symbol")]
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
    [InlineData("pcall(collectgarbage)")]
    [InlineData("pcall(string.dump, function() end)")]
    [InlineData("pcall(cjson.new)")]
    [InlineData("pcall(redis.set_repl, redis.REPL_NONE)")]
    [InlineData("pcall(struct.pack, 'i16', 1)")]
    [InlineData("pcall(cjson.encode, {1, [2 ^ 40] = 1})")]
    [InlineData("loadstring('local goto = 1')")]
    [InlineData("loadstring('return 0, -0')")]
    [InlineData("pcall(function(zero) return {[zero] = 1, [-zero] = 2} end, 0)")]
    [InlineData("coroutine.resume(coroutine.create(function() for i = 2, 1, 0 do end end))")]
    public async Task A_script_cannot_catch_the_refusal_of_what_works_in_Redis(string script)
    {
        using var client = await node.EmptyAsync();

        var replies = await client.RunAsync($"{Eval($"{Set} {script}")}; EXISTS k");

        Assert.Matches("^-ERR Scripts cannot use .* Nothing was changed.; :0$", replies);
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
}
