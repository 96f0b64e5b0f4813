using System.Buffers;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Tests.Wire;

/// <summary><c>LargeBufferSpec</c> tests the second attempt, which needs a process with a small heap.</summary>
public sealed class LargeBytesTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(65_536)]
    [InlineData(65_537)]
    public void Small_and_large_arrays_have_the_given_bytes(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);

        Assert.Equal(new byte[length], LargeBytes.New(length));
        Assert.Equal(bytes, LargeBytes.CopyOf(bytes));
        Assert.Equal([.. bytes, 0, 0], LargeBytes.CopyOf(bytes, length + 2));
        Assert.Equal([7, .. bytes], LargeBytes.Join([7], bytes));
        Assert.InRange(LargeBytes.Rent(ArrayPool<byte>.Create(), length).Length, length, 2 * length);
    }

    [Fact]
    public void No_pool_keeps_a_large_array()
    {
        var first = LargeBytes.RentShared(4 << 20);

        LargeBytes.ReturnShared(first);

        Assert.NotSame(first, LargeBytes.RentShared(4 << 20));
        Assert.NotSame(first, ArrayPool<byte>.Shared.Rent(4 << 20));
    }
}
