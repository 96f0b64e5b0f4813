using System.Text;
using GossipCluster.Actors.Scripts;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Redis;

namespace GossipCluster.Actors.Tests.Scripts;

/// <summary>The limits of scripts. Their results are compared with Redis in the tests of the node.</summary>
public sealed class LuaEngineTests
{
    private const long SmallHeapBytes = 128 << 20;
    private const string Long = "local s = ('a'):rep(4e6) ";

    // Takes as many megabytes as its argument says, and then waits for the reply to a command.
    private const string Hold = "local t = {} for i = 1, ARGV[1] do t[i] = ('x'):rep(1e6) end redis.call('ping') return #t";

    [Slow]
    [Theory]
    [InlineData("while true do end")]
    [InlineData("while true do pcall(function() while true do end end) end")]
    [InlineData("local function f() while true do end end table.sort({1, 2}, function() while true do xpcall(f, f) end end)")]
    [InlineData("loadstring('while true do end')()")]
    [InlineData("coroutine.wrap(function() while true do coroutine.resume(coroutine.create(function() while true do end end)) end end)()")]
    [InlineData("string.find(('a'):rep(99), ('a*'):rep(20) .. 'b')")]
    [InlineData(Long + "s:find(('a'):rep(2e6) .. 'b', 1, true)")]
    [InlineData(Long + "while true do s:find('b') end")]
    [InlineData(Long + "while true do s:find('%d') end")]
    [InlineData(Long + "while true do s:find('^a*') end")]
    [InlineData(Long + "s:find('%bab')")]
    [InlineData(Long + "while true do s:upper() end")]
    [InlineData(Long + "while true do tonumber(s) end")]
    [InlineData(Long + "while true do cjson.encode(s) end")]
    [InlineData(Long + "while true do redis.sha1hex(s) end")]
    [InlineData(Long + "while true do local _ = s .. 1 end")]
    [InlineData(Long + "local t = s:sub(2) .. 'b' while s ~= t do end")]
    [InlineData("local t = {} while true do table.insert(t, 1, 1) end")]
    [InlineData("while true do loadstring(('a=1 '):rep(1e4)) end")]
    public void The_work_of_instructions_and_functions_counts_as_steps(string script)
    {
        using var run = Start(new LuaEngine(heapBytesMax: 1 << 30) { StepsMax = 10_000_000 }, script);

        var aborted = Assert.Throws<ScriptAbortedException>(() => Finish(run));

        Assert.Contains("its limit of 10000000 steps", aborted.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_move_beyond_the_budget_is_refused_before_it_begins()
    {
        using var run = Start(LuaEngine.Shared, "table.insert({}, -1e9, 1)");

        // A busy machine adds pauses, but they come between instructions, and the script has only a few hundred.
        var aborted = Assert.Throws<ScriptAbortedException>(() =>
        {
            for (var pauses = 0; pauses < 100; pauses++) run.Advance(null);
        });

        Assert.Contains("its limit of 100000000 steps", aborted.Message, StringComparison.Ordinal);
    }

    [Slow]
    [Fact]
    public void A_script_takes_the_same_steps_in_every_run()
    {
        const string Script = "local t = {} for i = 1, 10000 do t[i] = i * 7919 % 10007 end table.sort(t) return t[1]";

        var steps = Enumerable.Range(0, 3).Select(_ =>
        {
            using var run = Start(new LuaEngine(SmallHeapBytes), Script);
            Finish(run);
            return run.Steps;
        });

        Assert.InRange(Assert.Single(steps.Distinct()), 1_000_000, 10_000_000);
    }

    [Fact]
    public void A_search_that_cannot_be_counted_ends_too()
    {
        LongTests.Require();
        using var run = Start(LuaEngine.Shared, "local t = {} for i = 1, 1e6 do t[1 + i * 2 ^ -52] = i end");

        var aborted = Assert.Throws<ScriptAbortedException>(() => Finish(run));

        Assert.Contains("processor time", aborted.Message, StringComparison.Ordinal);
    }

    [Slow]
    [Theory]
    [InlineData(128, 12, "its limit of 8 MiB of memory.*DOTNET_GCHeapHardLimit")]
    [InlineData(8192, 70, "its limit of 64 MiB of memory")]
    public void The_memory_of_a_script_follows_the_limit_of_the_node(long heapMebibytes, int megabytes, string limit)
    {
        var engine = new LuaEngine(heapMebibytes << 20);
        using var half = Start(engine, Hold, $"{megabytes / 2}");
        using var whole = Start(engine, Hold, $"{megabytes}");

        Assert.Equal(RedisReply.Of(megabytes / 2), Finish(half));
        Assert.Matches(limit, Assert.Throws<ScriptAbortedException>(() => Finish(whole)).Message);
    }

    [Fact]
    public void Scripts_on_all_shards_share_one_limit_and_give_their_memory_back()
    {
        var engine = new LuaEngine(SmallHeapBytes);
        List<IScriptRun> runs = [];

        var aborted = Assert.Throws<ScriptAbortedException>(() =>
        {
            while (runs.Count < 64)
            {
                runs.Add(Start(engine, Hold, "1"));
                RunToCommand(runs[^1]);
            }
        });

        Assert.Contains("common 16 MiB", aborted.Message, StringComparison.Ordinal);
        Assert.InRange(engine.Memory.TakenBytes, SmallHeapBytes / 16, SmallHeapBytes / 8);
        runs.ForEach(run => run.Dispose());
        Assert.Equal(0, engine.Memory.TakenBytes);
    }

    [Fact]
    public void Garbage_does_not_count_as_memory()
    {
        const string Script = "local kept, s = {}, ('x'):rep(1e6) for i = 1, 100 do kept[i % 5] = s .. i end return 1";
        using var run = Start(new LuaEngine(SmallHeapBytes), Script);

        Assert.Equal(RedisReply.Of(1), Finish(run));
    }

    [Fact]
    public void Arguments_and_replies_are_refused_before_they_take_memory()
    {
        var engine = new LuaEngine(SmallHeapBytes);
        using var run = Start(engine, Hold, "0");
        RunToCommand(run);
        var before = engine.Memory.TakenBytes;

        Assert.Throws<ScriptAbortedException>(() => Start(engine, Hold, new string('1', 9 << 20)));
        Assert.Throws<ScriptAbortedException>(() => run.Advance(new RedisReply.Bulk(new byte[9 << 20])));

        Assert.Equal(before, engine.Memory.TakenBytes);
    }

    [Theory]
    [InlineData("007", "7")]
    [InlineData("-0", "-0")]
    [InlineData("1.5", "1.5")]
    [InlineData("999999999999999", "999999999999999")]
    [InlineData("9007199254740993", "9007199254740992")]
    [InlineData("100000000000000000", "1e+17")]
    [InlineData("inf", "inf")]
    public void A_number_in_a_command_is_written_as_a_float_with_17_digits(string argument, string expected)
    {
        using var run = Start(LuaEngine.Shared, "redis.call('echo', tonumber(ARGV[1]))", argument);

        var step = run.Advance(null);
        while (step is { Command: null, Result: null }) step = run.Advance(null);

        Assert.Equal(expected, Encoding.ASCII.GetString(step.Command![1].Span));
    }

    private static IScriptRun Start(LuaEngine engine, string script, string argument = "") =>
        engine.Start(Encoding.ASCII.GetBytes(script), [], [Encoding.ASCII.GetBytes(argument)], seed: 1);

    private static void RunToCommand(IScriptRun run)
    {
        var step = run.Advance(null);
        while (step.Command is null) step = run.Advance(null);
    }

    private static RedisReply Finish(IScriptRun run)
    {
        var step = run.Advance(null);
        while (step.Result is null) step = run.Advance(step.Command is null ? null : RedisReply.Ok);
        return step.Result;
    }
}
