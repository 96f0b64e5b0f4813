using GossipCluster.Actors.Links;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Tests.Links;

public sealed class ReassemblyTests
{
    private const int MessageBytesMax = 80 << 20;
    private readonly ReassemblyRoom _room = new(4L * MessageBytesMax);

    [Fact]
    public void A_message_that_is_only_announced_takes_no_memory()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var peer = 0; peer < 100; peer++) Assert.False(new Reassembly(MessageBytesMax, _room).Take(Fragment(MessageBytesMax, 0, 100), out _, out _));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20 << 20);
    }

    [Fact]
    public void All_peers_share_the_memory_for_unfinished_messages()
    {
        var small = new ReassemblyRoom(1 << 20);
        var first = new Reassembly(MessageBytesMax, small);
        var second = new Reassembly(MessageBytesMax, small);
        first.Take(Fragment(2 << 20, 0, 900 << 10), out _, out _);

        // There is no room for the second message until the first one is dropped.
        Assert.False(second.Take(Fragment(200 << 10, 0, 200 << 10), out _, out _));
        first.Clear();
        Assert.True(second.Take(Fragment(200 << 10, 0, 200 << 10), out _, out var body));
        Assert.Equal(200 << 10, body.Length);
    }

    [Fact]
    public void A_message_without_room_leaves_its_first_bytes_once()
    {
        var reassembly = new Reassembly(MessageBytesMax, new ReassemblyRoom(100 << 10));

        reassembly.Take(Fragment(1 << 20, 0, 60 << 10), out _, out _);
        Assert.True(reassembly.RefusedStart.IsEmpty);
        reassembly.Take(Fragment(1 << 20, 60 << 10, 60 << 10), out _, out _);
        Assert.Equal(32, reassembly.RefusedStart.Length);
        reassembly.Take(Fragment(1 << 20, 120 << 10, 60 << 10), out _, out _);
        Assert.True(reassembly.RefusedStart.IsEmpty);
    }

    private static byte[] Fragment(int total, int offset, int length)
    {
        var writer = new WireWriter();
        writer.WriteVarint(2);
        writer.WriteByte(7);
        writer.WriteCount(total);
        writer.WriteCount(offset);
        writer.WriteBytes(new byte[length]);
        return writer.ToArray();
    }
}
