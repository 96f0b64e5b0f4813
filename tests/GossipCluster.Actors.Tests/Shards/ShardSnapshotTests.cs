using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit.Xunit;
using GossipCluster.Actors.Shards;
using GossipCluster.Actors.Storage;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Shards;

public sealed class ShardSnapshotTests : TestKit
{
    private static readonly NodeName Self = NodeName.Of("n1");
    private static readonly ReplicaAddress Address = new(3, 0);
    private static readonly Key Large = Key.Of("sets", "b", "large");
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(1)]
    [InlineData(1 << 20)]
    public async Task A_snapshot_that_pauses_inside_a_large_key_reaches_the_storage_whole_and_in_order(int chunkBytesMax)
    {
        var (replica, restored) = (new Replica(new ReplicaId(Self, 1), new ReplicaOptions { SliceBytes = 1_000 }), new Replica(new ReplicaId(Self, 2)));
        var add = Operation.AddToSet([.. Enumerable.Range(0, 6_000).Select(number => $"{number}")]);
        replica.Stage(DataType.Set, Large, add, new WriteContext(DateTimeOffset.UnixEpoch));
        replica.Commit(replica.Seal());
        Assert.InRange(replica.Snapshots.InSlices(chunkBytesMax).Count(record => record is null), 10, 100);
        var digest = replica.DigestOf(Large);
        var shard = Sys.ActorOf(ShardActor.CreateProps(Self, 0, 1, new ShardOptions(), storage: TestActor, links: ActorRefs.Nobody));
        shard.Tell(new ShardProtocol.Adopt(ImmutableDictionary<ReplicaAddress, Replica>.Empty.Add(Address, replica), ImmutableDictionary<string, ReadOnlyMemory<byte>>.Empty, 0));
        await ExpectMsgAsync<StorageProtocol.ShardStarted>(Patience);

        shard.Tell(new StorageProtocol.SnapshotWanted(Address, 7, chunkBytesMax));
        for (var (index, isLast) = (0, false); !isLast; index++)
        {
            var chunk = await ExpectMsgAsync<StorageProtocol.SnapshotChunk>(Patience);
            Assert.Equal(index, chunk.Index);
            Assert.NotEmpty(chunk.Records);
            foreach (var record in chunk.Records)
            {
                Assert.True(restored.Stage(record, out var error), error.ToString());
                restored.Commit(restored.Seal());
            }

            isLast = chunk.IsLast;
            shard.Tell(new StorageProtocol.SnapshotChunkSaved(Address, 7, index));
        }

        Assert.Equal(digest, restored.DigestOf(Large));
    }
}
