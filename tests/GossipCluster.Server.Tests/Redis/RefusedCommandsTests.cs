using GossipCluster.Node.Redis;
using GossipCluster.Redis;

namespace GossipCluster.Node.Tests.Redis;

public sealed class RefusedCommandsTests
{
    [Theory]
    [InlineData("json.set", "ERR JSON.SET is refused. A Redis key cannot hold a document.")]
    [InlineData("FT._LIST", "ERR FT._LIST is refused. Redis keys have no indexes")]
    [InlineData("FCALL", "ERR FCALL is refused. Nodes store no functions.")]
    [InlineData("DUMP", "ERR DUMP is refused. A node cannot write")]
    [InlineData("RESTORE", "ERR RESTORE is refused. A node cannot read")]
    [InlineData("JSON", "ERR unknown command")]
    [InlineData("GEO.FIND", "ERR unknown command")]
    public void A_refusal_gives_its_reason(string command, string error) => Assert.All([false, true], isAtomic =>
    {
        var refusal = Assert.Throws<RedisCommandException>(() => RedisCommand.Find(new Arguments([RedisText.WordOf(command)]), isAtomic));

        Assert.StartsWith(error, refusal.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void The_reference_names_each_command_that_a_transaction_refuses()
    {
        var refused = RedisCommand.All.Values.Concat(AtomicCommands.All.Values)
            .Where(command => command is { HasPlan: false, FollowsKeys: false } && !command.AlsoRuns.HasFlag(ClientState.InTransaction))
            .Select(command => command.Name)
            .Concat(PlannedCommand.All.Where(command => command.Stores).Select(command => command.Name))
            .Select(name => name.EndsWith("SUBSCRIBE", StringComparison.Ordinal) ? "subscriptions" : $"`{name}`");

        Assert.All(refused, name => Assert.Contains(name, RedisCommand.All["MULTI"].Difference, StringComparison.Ordinal));
    }
}
