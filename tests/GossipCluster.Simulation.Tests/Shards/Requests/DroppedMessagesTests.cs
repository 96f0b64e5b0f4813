using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Core.Wire;
using GossipCluster.Redis;

namespace GossipCluster.Simulation.Tests.Shards.Requests;

/// <summary>A read does not wait for a message that its node has dropped for lack of memory.</summary>
public sealed class DroppedMessagesTests
{
    private static readonly Key Members = Key.Of("redis", "0", "members");
    private static readonly ReplicaAddress Replica = new(3, 0);

    private readonly Scenario _world = new();

    private SimNode Behind => _world[2];

    [Fact]
    public void A_command_goes_to_another_primary_when_the_changes_that_it_waits_for_are_dropped()
    {
        var read = ReadThatWaitsForChanges();

        Behind.Do(shard => shard.LoseChanges(Replica));
        _world.Settle();

        Assert.True(read.Reply is WriteReply.Written { Replies: [RedisReply.Whole { Value: 1 }] });
        Assert.True(_world.Now - read.SentAt < HostedReplica.PullTimeout);
    }

    [Fact]
    public void A_command_is_refused_when_the_answer_of_that_primary_is_dropped_too()
    {
        var read = ReadThatWaitsForChanges();
        var answers = HoldValues();
        Behind.Do(shard => shard.LoseChanges(Replica));
        _world.SettleUntil(() => answers.Count > 0);

        Drop(answers);

        Assert.True(Assert.IsType<WriteReply.Unavailable>(read.Reply).IsMemoryFull);
    }

    [Fact]
    public void A_read_is_refused_when_the_state_of_its_key_is_dropped()
    {
        MissChanges();
        _world.WriteBy(_world[0], Scenario.KeyOf(0), new Core.Data.Types.Operation.Increment(1));
        var answers = HoldValues();
        var read = _world.BeginRead(Behind, Scenario.KeyOf(0));
        _world.SettleUntil(() => answers.Count > 0);

        Drop(answers);

        Assert.Equal(WriteReplies.NoMemoryForValue, Assert.IsType<ReadReply.Unavailable>(read.Reply).Sentence);
    }

    private ClientOp ReadThatWaitsForChanges()
    {
        MissChanges();
        var write = _world.Command(_world[0], Members, "SADD tea");
        _world.SettleUntil(() => write.Reply is not null);

        var read = _world.Command(Behind, Members, "SCARD");
        _world.Settle();
        Assert.Null(read.Reply);
        return read;
    }

    private void MissChanges() => _world.HoldIf(message =>
        message.To == Behind.Name && message.Content is PeerMessage.Copies or PeerMessage.SyncPart or PeerMessage.Repair);

    private HeldMessages HoldValues() => _world.HoldIf(message =>
        message.To == Behind.Name && message.Content is CoordinationMessage.StateRead or CoordinationMessage.TypedReplies);

    private void Drop(HeldMessages answers)
    {
        var call = answers.Contents.Cast<CallMessage>().First().Call;
        Behind.Do(shard => shard.LoseAnswer(call));
    }
}
