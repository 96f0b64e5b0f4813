using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>Redis commands see every acknowledged write (docs/design.md#0043).</summary>
public sealed class ReadBarriersTests
{
    private static readonly Key Members = Key.Of("redis", "0", "members");

    [Theory]
    [InlineData(Mutant.None, 1)]
    [InlineData(Mutant.NoBarrier, 0)]
    public void A_replica_fetches_an_acknowledged_write_before_it_runs_a_command(Mutant mutant, long expected)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        world.Hold<PeerMessage.Replicate>(to: world[2]);
        Assert.Equal(1, Await(world, world.Command(world[0], Members, "SADD a")));

        Assert.Equal(expected, Await(world, world.Command(world[2], Members, "SCARD")));
    }

    [Theory]
    [InlineData(Mutant.None, 1)]
    [InlineData(Mutant.OldBarrier, 0)]
    public void A_command_does_not_use_an_answer_that_is_older_than_itself(Mutant mutant, long expected)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        world.Hold<PeerMessage.Replicate>(to: world[2]);
        var answers = world.Hold<CoordinationMessage.BarrierReply>(to: world[2]);
        var earlier = world.Command(world[2], Members, "SCARD");
        world.Settle();
        Assert.Equal(1, Await(world, world.Command(world[0], Members, "SADD a")));
        answers.Close();

        var later = world.Command(world[2], Members, "SCARD");
        answers.Deliver();

        Assert.Equal((0, expected), (Await(world, earlier), Await(world, later)));
    }

    [Fact]
    public void The_commands_of_a_turn_share_one_question()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        var questions = world.Hold<CoordinationMessage.BarrierRequest>();
        SimRequest[] requests = [new(), new(), new()];
        var read = new Operation.RunCommands([Operation.Utf8("SCARD")], OnlyReads: true, R: 2, Seed: 1);
        var command = new WriteCommand(Members, DataType.Map, read, new WriteQuorum(3, 2, 2, 0, 0)) { TimeToLive = null };

        world[0].Do(shard => Array.ForEach(requests, request => shard.Write(request, command, new ReplicaAddress(3, 0), trace: null)));
        world.Pass(0.01);
        Assert.Equal(1, questions.Count);
        questions.Deliver();
        world.Pass(0.01);

        Assert.All(requests, request => Assert.IsType<WriteReply.Written>(request.Reply));
    }

    [Fact]
    public void A_read_does_not_wait_for_the_disk_and_shows_nothing_that_is_not_durable()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        world[0].DiskFault = DiskFault.Hangs;
        var write = world.Command(world[0], Members, "SADD a");
        world.Settle();

        Assert.Equal(0, Await(world, world.Command(world[0], Members, "SCARD")));
        Assert.Null(write.Reply);
    }

    private static long Await(Scenario world, ClientOp op)
    {
        world.SettleUntil(() => op.Reply is not null);
        return Assert.IsType<RedisReply.Whole>(Assert.Single(Assert.IsType<WriteReply.Written>(op.Reply).Replies!)).Value;
    }
}
