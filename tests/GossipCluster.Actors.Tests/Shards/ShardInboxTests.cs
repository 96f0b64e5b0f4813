using Akka.Event;
using GossipCluster.Actors.Links;
using GossipCluster.Actors.Memory;
using GossipCluster.Actors.Shards;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Actors.Tests.Shards;

public sealed class ShardInboxTests
{
    private const int MiB = 1 << 20;

    /// <summary>The message is malformed, so the shard counts it if it has read it.</summary>
    [Theory]
    [InlineData(70, 4 * MiB, true)]
    [InlineData(75, 4 * MiB, false)]
    [InlineData(70, 16 * MiB, true)]
    [InlineData(88, MiB, true)]
    [InlineData(99, 64 << 10, true)]
    public void A_large_message_is_read_only_if_its_copies_fit_into_the_memory(int usedMiB, int bytes, bool isRead)
    {
        var outbox = new Outbox();
        var shard = ShardActor.CreateShard(NodeName.Of("n1"), 0, 1, new ShardOptions(), outbox, TimeProvider.System, NoLogger.Instance);
        var heap = new HeapUse(() => new HeapUse.FullCollection(1, usedMiB * MiB, LimitBytes: 100 * MiB));
        var envelopes = new[] { MessageKind.Replica, MessageKind.Coordination, MessageKind.Audit }
            .Select(kind => new LinkProtocol.Envelope(kind, new ReplicaAddress(3, 0), new byte[bytes]));

        new ShardInbox(shard, outbox, heap).Receive(new(NodeName.Of("n2"), [.. envelopes], ClockAhead: TimeSpan.Zero, new PooledBytes()));

        Assert.Equal(isRead ? 3 : 0, shard.Malformed);
    }
}
