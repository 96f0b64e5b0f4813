using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;

namespace GossipCluster.Node.Network;

/// <summary>The buffers of connections, on the ordinary heap. Thread-safe.</summary>
/// <remarks>
/// Kestrel's own pool takes them from the pinned heap. Near the limit of the memory that heap cannot grow, although the ordinary one has
/// free space, and so a full node would fail to send a message. The pool also keeps only so much after a burst.
/// </remarks>
internal sealed class SocketBuffers : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int BlockBytes = 4 << 10;

    private readonly long _keptMax = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 128 / BlockBytes;
    private readonly ConcurrentQueue<Block> _free = new();
    private int _freeCount;

    public override int MaxBufferSize => BlockBytes;

    /// <summary>Replaces the pools of a server. On Windows, a socket pins its buffer while it waits, so Kestrel's pools stay.</summary>
    public static void Use(IServiceCollection services)
    {
        if (!OperatingSystem.IsWindows()) services.AddSingleton<IMemoryPoolFactory<byte>, SocketBuffers>();
    }

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        if (!_free.TryDequeue(out var block)) return new Block(this);

        Interlocked.Decrement(ref _freeCount);
        return block;
    }

    protected override void Dispose(bool disposing)
    {
        // The listeners of a server share this pool, and its blocks are ordinary arrays.
    }

    private void Return(Block block)
    {
        if (Volatile.Read(ref _freeCount) >= _keptMax) return;

        Interlocked.Increment(ref _freeCount);
        _free.Enqueue(block);
    }

    private sealed class Block(SocketBuffers pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = GC.AllocateUninitializedArray<byte>(BlockBytes);

        public void Dispose() => pool.Return(this);
    }
}
