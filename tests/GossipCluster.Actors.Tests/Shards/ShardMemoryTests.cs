using Akka.Event;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Shards;

public sealed class ShardMemoryTests
{
    [Fact]
    public void Keys_that_a_collection_has_seen_during_the_start_do_not_count_twice()
    {
        const long LiveBytes = 599_999;
        var self = NodeName.Of("n1");
        var replica = new Replica(new ReplicaId(self, 1));
        var key = Key.Of("counters", "b", "k");
        replica.Stage(DataType.Counter, key, new Operation.Increment(1), new WriteContext(DateTimeOffset.UnixEpoch));
        replica.Commit(replica.Seal());
        var shard = ShardActor.CreateShard(self, 0, 1, new ShardOptions(), new Outbox(), TimeProvider.System, NoLogger.Instance);
        shard.Adopt([KeyValuePair.Create(new ReplicaAddress(3, 0), replica)], position: 1, facts: []);
        var heap = new HeapUse(() => new HeapUse.FullCollection(GC.CollectionCount(2), LiveBytes, LimitBytes: 1_000_000));

        new ShardMemory(shard, heap, NoLogger.Instance).Report();

        Assert.Equal(LiveBytes, heap.Use.UsedBytes);
    }
}
