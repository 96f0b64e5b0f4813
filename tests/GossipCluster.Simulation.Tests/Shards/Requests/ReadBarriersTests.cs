using System.Text;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Redis;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>Redis commands see every acknowledged write (docs/design.md#why-there-is-no-leader).</summary>
public sealed class ReadBarriersTests
{
    private static readonly Key Members = Key.Of("redis", "0", "members");

    [Theory]
    [InlineData(Mutant.None, 1)]
    [InlineData(Mutant.NoBarrier, 0)]
    [InlineData(Mutant.ReadsWhatItHas, 0)]
    public void A_replica_fetches_an_acknowledged_write_before_it_runs_a_command(Mutant mutant, long expected)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        world.Hold<PeerMessage.Copies>(to: world[2]);
        Assert.Equal(1, Await(world, world.Command(world[0], Members, "SADD a")));

        Assert.Equal(expected, Await(world, world.Command(world[2], Members, "SCARD")));
    }

    /// <summary>Why a SET waits for its barrier. A check after its copies have left would come too late for this reader.</summary>
    [Theory]
    [InlineData(Mutant.None, "10")]
    [InlineData(Mutant.NoBarrier, "15")]
    public void A_SET_never_merges_with_an_increment_that_was_acknowledged_before(Mutant mutant, string expected)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        world.Hold<PeerMessage.Copies>(to: world[2]);
        Assert.Equal(5, Await(world, world.Command(world[0], Members, "INCRBY 5")));
        world.Hold<PeerMessage.ReplicatedAll>(to: world[2]);

        var set = world.Command(world[2], Members, "SET 10");
        world.Settle();
        world.Crash(world[2]);
        var read = world.Command(world[0], Members, "GET");
        world.Settle();

        Assert.IsNotType<WriteReply.Written>(set.Reply);
        var value = Assert.IsType<RedisReply.Bulk>(Assert.Single(Assert.IsType<WriteReply.Written>(read.Reply).Replies!));
        Assert.Equal(expected, Encoding.ASCII.GetString(value.Bytes.Span));
    }

    [Fact]
    public void A_read_that_waits_for_its_barrier_counts_as_a_request_and_follows_a_change_of_the_ring()
    {
        var world = new Scenario(Mutant.None, nodes: 4, n: 3);
        Await(world, world.Command(world[0], Members, "SADD a"));
        var answers = world.Hold<CoordinationMessage.BarrierReply>(to: world[2]);
        var read = world.Command(world[2], Members, "SCARD");
        world.Pass(0.01);
        world[2].Do(shard => Assert.True(shard.HasRequests));

        world.Change(ring => ring.Without(world[2].Name));
        answers.Close();
        answers.Deliver();

        Assert.Equal(1, Await(world, read));
        world[2].Do(shard => Assert.False(shard.HasRequests));
    }

    [Theory]
    [InlineData(Mutant.None, 1)]
    [InlineData(Mutant.OldBarrier, 0)]
    public void A_command_does_not_use_an_answer_that_is_older_than_itself(Mutant mutant, long expected)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        world.Hold<PeerMessage.Copies>(to: world[2]);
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
        var read = new RunCommands([Operation.Utf8("SCARD")], OnlyReads: true, R: 2, Seed: 1);
        var command = new WriteCommand(Members, DataType.Map, read, new WriteQuorum(3, 2, 2, 0, 0)) { TimeToLive = null };

        world[0].Do(shard => Array.ForEach(requests, request => shard.Write(request, command, new ReplicaAddress(3, 0), trace: null)));
        world.Pass(0.01);
        Assert.Equal(1, questions.Count);
        questions.Deliver();
        world.Pass(0.01);

        Assert.All(requests, request => Assert.IsType<WriteReply.Written>(request.Reply));
    }

    [Theory]
    [InlineData(Mutant.None, 1)]
    [InlineData(Mutant.ClocksAlike, 0)]
    public void The_partitions_of_a_turn_share_one_question_whose_answer_lists_only_what_differs(Mutant mutant, long expected)
    {
        var world = new Scenario(partitions: 8, mutant: mutant);
        var copies = world.Hold<PeerMessage.Copies>(to: world[2]);
        Assert.Equal(1, Await(world, world.Command(world[0], Members, "SADD a")));
        var answers = world.Hold<BarriersReply>();
        var single = world.Hold<CoordinationMessage.BarrierReply>();

        var requests = CountInOneTurn(world, world[2]);
        world.Pass(0.01);
        Assert.Equal((0, expected), (single.Count, ((BarriersReply)Assert.Single(answers.Contents)).Clocks.Count));
        answers.Deliver();
        world.Pass(0.1);

        Assert.Equal(1, copies.Count);
        Assert.Equal(expected, requests.Sum(request => CountIn(request.Reply)));
    }

    [Fact]
    public void A_peer_with_other_shards_is_asked_for_each_partition()
    {
        var world = new Scenario(partitions: 8);
        world.Hold<PeerMessage.Copies>(to: world[2]);
        Await(world, world.Command(world[0], Members, "SADD a"));
        var shared = world.Hold<BarriersRequest>();
        var requests = CountInOneTurn(world, world[2]);
        world.Pass(0.01);

        var refusal = new BarriersReply(((BarriersRequest)Assert.Single(shared.Contents)).Call, OwnsAll: false, Behind: true, []);
        world[2].Do(shard => shard.Receive(world[0].Name, new ReplicaAddress(3, 0), refusal, TimeSpan.Zero, trace: null));
        world.Pass(0.04);

        Assert.Equal(1, shared.Count);
        Assert.Equal(1, requests.Sum(request => CountIn(request.Reply)));
    }

    [Fact]
    public void A_read_does_not_wait_for_the_disk_and_shows_nothing_that_is_not_durable()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, sendsEarly: false);
        world[0].DiskFault = DiskFault.Hangs;
        var write = world.Command(world[0], Members, "SADD a");
        world.Settle();

        Assert.Equal(0, Await(world, world.Command(world[0], Members, "SCARD")));
        Assert.Null(write.Reply);
    }

    [Fact]
    public void A_read_goes_to_another_primary_if_the_own_disk_does_not_write_what_the_quorum_has()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3, sendsEarly: true);
        world[0].DiskFault = DiskFault.Hangs;
        world.Command(world[0], Members, "SADD a");
        world.Settle();

        var read = world.Command(world[0], Members, "SCARD");
        world.Pass(0.5);

        Assert.Equal(1, CountIn(read.Reply));
    }

    [Fact]
    public void A_read_that_no_other_primary_takes_waits_for_a_slow_disk()
    {
        var world = new Scenario(Mutant.None, nodes: 3, n: 3);
        world[0].DiskFault = DiskFault.IsSlow;
        world.Command(world[0], Members, "SADD a");
        world.Settle();
        var forwards = world.Hold<CoordinationMessage.Forward>();
        var read = world.Command(world[0], Members, "SCARD");

        foreach (var peer in (SimNode[])[world[1], world[2]])
        {
            world.Pass(0.1);
            var refusal = new CoordinationMessage.NotTaken(((CoordinationMessage)forwards.Contents.First()).Call, RefusalReason.NotSynced);
            world[0].Do(shard => shard.Receive(peer.Name, new ReplicaAddress(3, 0), refusal, TimeSpan.Zero, trace: null));
        }

        Assert.Equal(2, forwards.Count);
        Assert.Equal(1, Await(world, read));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)] // It is no primary, and forwards the read to the full one.
    public void A_primary_whose_disk_is_full_leaves_a_read_to_another_one_at_once(int client)
    {
        var world = new Scenario(nodes: 4);
        world[0].Do(shard => shard.SeeDisk(takesWrites: false, "The disk is full."));
        world[0].DiskFault = DiskFault.Hangs;
        Await(world, world.Command(world[1], Members, "SADD a"));

        var read = world.Command(world[client], Members, "SCARD");
        world.Pass(0.02);

        Assert.Equal(1, CountIn(read.Reply));
    }

    /// <summary>Counts the members of the set, and of 30 sets that do not exist.</summary>
    private static List<SimRequest> CountInOneTurn(Scenario world, SimNode node)
    {
        var read = new RunCommands([Operation.Utf8("SCARD")], OnlyReads: true, R: 2, Seed: 1);
        List<SimRequest> requests = [];
        node.Do(shard =>
        {
            foreach (var key in Enumerable.Range(0, 30).Select(number => Key.Of("redis", "0", $"k{number}")).Append(Members))
            {
                var command = new WriteCommand(key, DataType.Map, read, new WriteQuorum(3, 2, 2, 0, 0)) { TimeToLive = null };
                requests.Add(new SimRequest());
                shard.Write(requests[^1], command, new ReplicaAddress(3, world.Ring.PartitionOf(key.Hash)), trace: null);
            }
        });
        return requests;
    }

    private static long Await(Scenario world, ClientOp op)
    {
        world.SettleUntil(() => op.Reply is not null);
        return CountIn(op.Reply);
    }

    private static long CountIn(object? reply) =>
        Assert.IsType<RedisReply.Whole>(Assert.Single(Assert.IsType<WriteReply.Written>(reply).Replies!)).Value;
}
