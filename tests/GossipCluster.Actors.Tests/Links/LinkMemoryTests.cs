using GossipCluster.Actors.Links;
using GossipCluster.Actors.Memory;

namespace GossipCluster.Actors.Tests.Links;

public sealed class LinkMemoryTests
{
    private const int MiB = 1 << 20;

    [Theory]
    [InlineData(10, 51)]
    [InlineData(50, 11)]
    [InlineData(70, 3)]
    [InlineData(90, 1)]
    public void The_queue_to_a_stalled_peer_stops_growing_when_memory_runs_short(int usedMiB, int queuedMiB)
    {
        var memory = new LinkMemory(HeapWith(usedMiB));
        var queue = new SendQueue(Lane.Foreground, 64 * MiB);

        while (queue.Add(RunOf(MiB), memory.QueueBytesMaxFor(MiB))) memory.Report(queue.Bytes);

        Assert.Equal(queuedMiB * MiB, queue.Bytes);
        Assert.Equal(MiB, queue.BytesDropped);
    }

    [Fact]
    public void Small_messages_wait_behind_a_large_one_until_memory_is_full()
    {
        var heap = HeapWith(50);
        var memory = new LinkMemory(heap);

        memory.Report(20 * MiB);
        Assert.Equal(long.MaxValue, memory.QueueBytesMaxFor(100));

        memory.Report(40 * MiB);
        Assert.Equal(LinkMemory.ShortQueueBytes, memory.QueueBytesMaxFor(100));

        memory.Report(0);
        Assert.Equal(50 * MiB, heap.Use.UsedBytes);
    }

    [Fact]
    public void A_large_message_is_not_put_together_if_it_would_fill_the_memory()
    {
        var room = new ReassemblyRoom(1 << 30, new LinkMemory(HeapWith(70)));

        Assert.False(room.TryTake(20 * MiB));
        Assert.True(room.TryTake(10 * MiB));
    }

    [Theory]
    [InlineData(88, true)]
    [InlineData(94, false)]
    public void A_full_node_takes_a_message_of_a_megabyte_while_it_has_room_to_read_it(int usedMiB, bool isTaken)
    {
        var room = new ReassemblyRoom(1 << 30, new LinkMemory(HeapWith(usedMiB)));

        Assert.Equal(isTaken, room.TryTake(MiB / 2));
        Assert.True(room.TryTake(64 << 10));
    }

    private static HeapUse HeapWith(int usedMiB) => new(() => new HeapUse.FullCollection(1, usedMiB * MiB, LimitBytes: 100 * MiB));

    private static PooledBytes RunOf(int bytes) => PooledBytes.CopyOf(new(new byte[bytes]));
}
