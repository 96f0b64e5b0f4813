using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Redis;
using static GossipCluster.Core.Tests.TestReplicas;

namespace GossipCluster.Redis.Tests.Bitmaps;

public sealed class BitCommandsTests
{
    private const int LastBit = 33_554_431;

    [Fact]
    public void A_sparse_bitmap_stores_only_its_written_chunks()
    {
        var replica = New(0);

        replica.Run($"SETBIT 7 1; SETBIT {LastBit} 1");

        Assert.Equal($"4194304; 2; {LastBit}; 8", replica.Run("STRLEN; BITCOUNT; BITPOS 1 1; BITPOS 0 7 -1 BIT"));
        Assert.InRange(replica.Durable.TreeOf(RedisKey.Key).ByteCount, 1, 1024);
    }

    [Fact]
    public void A_bit_of_a_large_string_is_read_and_written_without_a_copy_of_the_rest()
    {
        var replica = New(0);
        replica.Run($"SET {new string('a', 4_000_000)}");
        replica.Run("SETBIT 800000 1");

        var before = GC.GetAllocatedBytesForCurrentThread();
        var replies = replica.Run("SETBIT 6 1; SETBIT 31999998 1; GETBIT 6; STRLEN; GETRANGE -2 -1; INCR");

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 400_000);
        Assert.Equal("0; 0; 1; 4000000; ac; ERR", replies);
    }

    [Theory]
    [InlineData("SETBIT 33554432 1")]
    [InlineData("SETBIT 4294967295 0")]
    [InlineData("SETBIT 9223372036854775807 1")]
    [InlineData("BITFIELD SET u8 0 1 SET u8 33554425 1")]
    [InlineData("BITFIELD INCRBY i64 #288230376151711744 1")]
    public void A_write_beyond_the_longest_string_changes_nothing(string command) =>
        Assert.Equal("ERR; 0; 0", New(0).Run($"{command}; EXISTS; GETBIT 4294967295"));

    [Fact]
    public void Reading_a_sparse_bitmap_and_writing_many_chunks_need_room_first()
    {
        var replica = New(0);
        replica.Run($"SETBIT {LastBit} 1");
        var steps = string.Join(' ', Enumerable.Range(0, 100).Select(chunk => $"SET u1 {chunk * 4096} 1"));

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal("OK; LARGE", replica.Run("REPLY.ROOM 65536; GET"));
        Assert.Equal("OK; LARGE", replica.Run($"REPLY.ROOM 65536; BITFIELD {steps}"));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000_000);
        Assert.Equal("1", replica.Run("BITCOUNT"));
    }

    [Fact]
    public void A_bitmap_with_an_expiry_is_no_lock()
    {
        var replica = New(0);

        replica.Run("SETBIT 1 1; EXPIRE 10; SETBIT 2 1");

        Assert.False(ExpiryRecord.HasLockMark(replica.Durable.TreeOf(RedisKey.Key)));
    }

    [Theory]
    [InlineData("9999", 1)]
    [InlineData("-001", 1)]
    [InlineData("00x1", 1)]
    [InlineData("00001", 1)]
    [InlineData("0001", 0)]
    [InlineData("0001", 513)]
    public void An_invalid_chunk_from_a_client_of_HTTP_is_ignored(string index, int length)
    {
        const string Generation = "0123456789abcdef";
        var replica = New(0);
        (string Name, string Text)[] fields =
            [("head", Generation), ($"{Generation}.0000", "a"), ($"{Generation}.{index}", new string('b', length))];

        foreach (var (name, text) in fields)
        {
            var field = Operation.UpdateField(DataType.Register, name, Operation.AssignText(text));
            replica.Stage(DataType.Map, RedisKey.Key, Operation.UpdateField(DataType.Map, "bits", field), RedisKey.ContextOf(0));
        }

        Assert.Equal("a; 3", replica.Run("GET; BITCOUNT"));
        var decoded = RedisValue.Of((DataValue.Map)replica.Read(RedisKey.Key)!);
        Assert.Equal("a"u8.ToArray(), Assert.IsType<RedisValue.Text>(decoded).Bytes.ToArray());
    }
}
