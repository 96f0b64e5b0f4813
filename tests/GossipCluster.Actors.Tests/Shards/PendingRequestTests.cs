using Akka.Actor;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Tests.Shards;

public sealed class PendingRequestTests
{
    [Fact]
    public async Task The_reply_to_an_abandoned_write_says_that_it_may_have_been_applied()
    {
        var command = IncrementOf(Key.Of("counters", "b", "k"));
        var pending = new PendingWrite(command, new ReplicaAddress(3, 7));

        pending.Abandon();

        Assert.Contains("may have been applied", Assert.IsType<WriteReply.Unsatisfied>(await pending.Task).Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shard_gets_and_abandons_only_its_own_part_of_several_writes()
    {
        var ring = Ring.Of([new RingMember(NodeName.Of("a"))]);
        var keys = Enumerable.Range(0, 100).Select(number => Key.Of("counters", "b", $"{number}"))
            .ToLookup(key => ring.PartitionOf(key.Hash) % 3);
        Mailbox[] shards = [new(), new(), new()];
        var pending = new PendingWrites([IncrementOf(keys[0].First()), IncrementOf(keys[1].First())], ring, [.. shards]);

        pending.Send();
        Assert.Empty(shards[2].Requests);
        Assert.Single(shards[0].Requests).Abandon();
        Assert.False(pending.Task.IsCompleted);
        Assert.Single(shards[1].Requests).Abandon();

        Assert.All(await pending.Task, reply => Assert.IsType<WriteReply.Unsatisfied>(reply));
    }

    private static WriteCommand IncrementOf(Key key) =>
        new(key, DataType.Counter, new Operation.Increment(1), new WriteQuorum(3, 2, 2, 0, 0)) { TimeToLive = null };

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "MA0097", Justification = "Akka defines how actor references compare.")]
    private sealed class Mailbox : MinimalActorRef
    {
        public List<IPendingRequest> Requests { get; } = [];

        public override ActorPath Path => Nobody.Instance.Path;

        public override IActorRefProvider Provider => Nobody.Instance.Provider;

        protected override void TellInternal(object message, IActorRef sender) => Requests.Add((IPendingRequest)message);
    }
}
