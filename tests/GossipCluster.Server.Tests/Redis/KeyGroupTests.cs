using System.Text;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Node.Redis;
using GossipCluster.Redis;

namespace GossipCluster.Node.Tests.Redis;

public sealed class KeyGroupTests
{
    [Fact]
    public void The_calls_of_a_key_become_one_operation_in_their_order()
    {
        var groups = KeyGroup.ByKey([Call("INCR", "a"), Call("GET", "b"), Call("DEL", "a"), Call("TTL", "b"), Call("GET", "a")]);

        Assert.Equal(
            [("a", false, "INCR DEL GET"), ("b", true, "GET TTL")],
            groups.Select(group => (group.Key, group.OnlyReads, NamesOf(group))));
    }

    [Fact]
    public void A_call_that_needs_room_runs_again_with_the_later_calls_of_its_key()
    {
        List<KeyCall> calls = [Call("INCR", "a"), Call("GET", "a"), Call("DEL", "a")];
        calls[1].Room = 256;
        RedisReply[] replies = [RedisReply.Ok, RedisReply.Of(1), new RedisReply.RoomNeeded(800)];

        KeyGroup.ByKey(calls)[0].Complete(new WriteReply.Written(2, DotSet.Empty, null) { Result = new RedisReplies(replies) });

        Assert.Equal((RedisReply.Of(1), 2), (calls[0].Reply, calls[0].Copies));
        Assert.Equal([true, false, false], calls.Select(call => call.IsDone));
        Assert.Equal((800L, 900L), (calls[1].Needed, calls[1].Room));
        var again = KeyGroup.ByKey([calls[1]])[0];
        Assert.Equal(("GET", 900L), (NamesOf(again), ((RunCommands)again.ToOperation(r: 1)).Room));
    }

    [Theory]
    [InlineData("GET", "TRYAGAIN No quorum.")]
    [InlineData("INCR", "UNCERTAIN The command may have taken effect: No quorum.")]
    public void Without_a_quorum_only_reads_may_be_repeated(string last, string error)
    {
        List<KeyCall> calls = [Call("GET", "a"), Call(last, "a")];

        KeyGroup.ByKey(calls)[0].Complete(new WriteReply.Unsatisfied("No quorum."));

        Assert.All(calls, call => Assert.Equal(new RedisReply.Failure(error), call.Reply));
    }

    [Theory]
    [InlineData("SET NX", Deciding.Never)]
    [InlineData("SET v EX 1 XX", Deciding.Never)]
    [InlineData("DELEX", Deciding.Never)]
    [InlineData("SET v GET", Deciding.IfPossible)]
    [InlineData("RPOP", Deciding.IfPossible)]
    [InlineData("SET v EX 1 nx GET", Deciding.Always)]
    [InlineData("SET v IFEQ w", Deciding.Always)]
    [InlineData("DELEX IFNE v", Deciding.Always)]
    [InlineData("HSETNX f v", Deciding.Always)]
    public void A_group_decides_if_one_of_its_calls_does(string command, Deciding deciding) =>
        Assert.Equal(deciding, KeyGroup.ByKey([Call(command, "a"), Call("GET", "a")])[0].Deciding);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_refused_decision_fails_other_calls_only_in_a_transaction(bool isInTransaction)
    {
        List<KeyCall> calls = [Call("INCR", "a"), Call("SETNX v", "a"), Call("GETDEL", "a")];
        calls.ForEach(call => call.IsInTransaction = isInTransaction);

        KeyGroup.ByKey(calls)[0].Complete(new WriteReply.Unavailable("No majority.", TimeSpan.Zero));

        Assert.Equal([isInTransaction, true, isInTransaction], calls.Select(call => call.IsDone));
    }

    private static KeyCall Call(string command, string key) =>
        new(command.Split(' ')[0], Encoding.UTF8.GetBytes(key), [.. command.Split(' ').Skip(1).Select(Encoding.UTF8.GetBytes)]);

    private static string NamesOf(KeyGroup group) =>
        string.Join(
            ' ', ((RunCommands)group.ToOperation(r: 1)).Commands.Select(words => Encoding.ASCII.GetString(words[0].Span)));
}
