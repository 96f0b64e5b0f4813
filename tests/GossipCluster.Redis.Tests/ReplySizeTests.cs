using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Wire;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests;

public sealed class ReplySizeTests
{
    private static readonly string Large = new('x', 2000);

    [Theory]
    [InlineData("SET", "GET")]
    [InlineData("SET", "GETDEL")]
    [InlineData("SET", "GETSET v")]
    [InlineData("SET", "APPEND v")]
    [InlineData("SET", "SETRANGE 0 v")]
    [InlineData("RPUSH", "LPOP")]
    [InlineData("SADD", "SPOP")]
    [InlineData("ZADD 1", "ZPOPMIN")]
    public void A_command_that_needs_more_room_changes_nothing_and_ends_the_request(string fill, string command)
    {
        var replica = New(0);
        replica.Run($"{fill} {Large}");
        var before = replica.Value(RedisKey.Key);

        Assert.Equal("OK; 1; LARGE", replica.Run($"REPLY.ROOM 1000; EXISTS; {command}; DEL"));

        Assert.Equal(before, replica.Value(RedisKey.Key));
        Assert.DoesNotContain("LARGE", replica.Run($"REPLY.ROOM 20000; {command}"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_transaction_that_needs_more_room_changes_nothing()
    {
        var replica = New(0);
        replica.Run($"SET {Large}");

        Assert.Equal("TooLarge", replica.Run("MULTI; REPLY.ROOM 1000; EXPIRE 100; GET"));

        Assert.Equal("-1", replica.Run("TTL"));
        Assert.Equal("OK; 1; 1", New(1).Run("MULTI; REPLY.ROOM 1000; INCR; GET", isPrimary: false));
    }

    [Theory]
    [InlineData("EXISTS; GET; DEL", "OK; 1; LARGE")]
    [InlineData("MULTI; GET", "TooLarge")]
    public void The_room_of_a_request_is_its_first_command_for_other_nodes(string commands, string replies)
    {
        var (replica, request) = (New(0), RedisKey.Parse(commands) with { Room = 1000 });
        replica.Run($"SET {Large}");
        var withCommand = request with { Room = 0, Commands = [Operation.Utf8("REPLY.ROOM", "1000"), .. request.Commands] };
        var (sent, expected) = (new WireWriter(), new WireWriter());

        OperationWire.Write(sent, request);
        OperationWire.Write(expected, withCommand);

        Assert.Equal(expected.ToArray(), sent.ToArray());
        Assert.All([request, withCommand], run =>
            Assert.Equal(replies, RedisKey.Text(replica.Stage(DataType.Map, RedisKey.Key, run, RedisKey.ContextOf(at: 0)))));
    }

    [Fact]
    public void A_reply_that_repeats_a_member_is_refused_while_it_is_built()
    {
        var replica = New(0);
        replica.Run($"HSET base64:{new string('x', 700)} {new string('x', 1 << 20)}");
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal("ERR", replica.Run("HRANDFIELD -100000 WITHVALUES"));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 << 20);
    }
}
