using GossipCluster.Actors.Scripts;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Redis;

namespace GossipCluster.Actors.Tests.Scripts;

/// <summary>Requests whose write can fail after its effect, so that the client gets none of their replies.</summary>
public sealed class RemovalGuardTests
{
    private const string Read = "local k = KEYS[1] local v = redis.call('get', k) ";
    private const string Take = Read + "redis.call('del', k) ";

    private readonly Replica _replica = new(new ReplicaId(NodeName.Of("a"), 1), new ReplicaOptions { Features = new(LuaEngine.Shared) });

    [Theory]
    [InlineData("70", Take + "return tonumber(v)")]
    [InlineData("1", Take + "return tonumber(v)")]
    [InlineData("70", Read + "redis.call('set', k, 0) return v")]
    [InlineData("[70]", Take + "return cjson.decode(v)")]
    [InlineData("job", Take + "return 'got ' .. v")]
    [InlineData("job", Take + "return {ok = v}")]
    [InlineData("job", Take + "return {err = v}")]
    [InlineData("job", Take + "redis.call('publish', 'c', v:upper())")]
    public void A_script_cannot_return_what_it_removes_in_another_form(string value, string script)
    {
        Run(["SET", value]);

        var replies = Run(Eval(script));

        Assert.Contains("returns what it removes", Assert.IsType<RedisReply.Failure>(replies[0]).Text, StringComparison.Ordinal);
        Assert.True(HasValue(value));
    }

    [Theory]
    [InlineData("1", Read + "if v == ARGV[1] then return redis.call('del', k) end", "1")]
    [InlineData("ann", Read + "if v == ARGV[1] then redis.call('del', k) return 'released' end", "ann")]
    [InlineData("70", Read + "return redis.call('set', k, v + 1)", "")]
    [InlineData("70", Take + "return true", "")]
    [InlineData("70", Read + "redis.call('set', k, v - 1) return {1, v - 1}", "")]
    public void A_script_can_remove_what_its_client_knows_or_does_not_ask_for(string value, string script, string argument)
    {
        Run(["SET", value]);

        Assert.IsType<RedisReply.Aggregate>(Assert.Single(Run(Eval(script, argument))));
        Assert.False(HasValue(value));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_pipeline_delivers_what_it_has_read_before_it_removes(bool readsInScript, bool removesInScript)
    {
        Run(["SET", "job"]);
        var read = readsInScript ? Eval(Read + "return v") : ["GET"];
        var remove = removesInScript ? Eval("return redis.call('del', KEYS[1])") : ["DEL"];

        Assert.Single(Run(read, remove));
        Assert.True(HasValue("job"));

        Run(remove);
        Assert.False(HasValue("job"));
    }

    [Fact]
    public void A_pipeline_that_has_read_nothing_stays_one_write() =>
        Assert.Equal(4, Run(["GET"], ["SET", "a"], ["SET", "b"], ["GET"]).Count);

    [Fact]
    public void A_refused_script_does_not_stop_the_commands_before_it() =>
        Assert.Equal(RedisReply.Ok, Run(["SET", "job"], Eval(Take + "return v"))[0]);

    private static string[] Eval(string script, string argument = "") =>
        ["EVAL.WRITE", $"{(int)(ScriptRights.Grow | ScriptRights.Publish)}", script, "1", "k", argument];

    private bool HasValue(string value) =>
        Run(["GET"]) is [RedisReply.Bulk found] && found.Bytes.Span.SequenceEqual(Operation.Utf8(value)[0].Span);

    private IReadOnlyList<RedisReply> Run(params string[][] commands)
    {
        var run = new RunCommands([.. commands.Select(Operation.Utf8)], OnlyReads: false, R: 1, Seed: 1, IsAtomic: false);
        var now = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);
        var context = new WriteContext(now, MayRemove: true, TimeToLive: new(TimeToLive.Never)) { NeedsMoreThanMajority = true };
        return _replica.Stage(DataType.Map, Key.Of("redis", "0", "k"), run, context).Replies!;
    }
}
