using System.Buffers;
using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>A frame or a run of messages, in a buffer from a pool.</summary>
/// <remarks>
/// The creator is its first owner, and a message that contains it passes that ownership on. Each owner calls <see cref="Release"/>
/// once, and keeps no part of the bytes. An owner that fails or drops the bytes may leave them to the garbage collector.
/// </remarks>
/// <param name="capacity">Room for so many bytes before the buffer first grows.</param>
public sealed class PooledBytes(int capacity = 4 << 10)
{
    // Keeps a 32nd of the heap, and 32 MiB at most. The shared pool would also keep the buffers of the largest messages.
    private static readonly ArrayPool<byte> Pool = ArrayPool<byte>.Create(
        maxArrayLength: (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 1024, 128 << 10, 1 << 20), maxArraysPerBucket: 16);

    private readonly WireWriter _writer = new(capacity, Pool);
    private int _owners = 1;

    /// <summary>Adds bytes. Only a sole owner writes, and the buffer may then move.</summary>
    public WireWriter Writer => Volatile.Read(ref _owners) > 0 ? _writer : throw new ObjectDisposedException(nameof(PooledBytes));

    /// <summary>The bytes.</summary>
    public ReadOnlyMemory<byte> Memory => Writer.From(0);

    /// <summary>Copies bytes into a buffer from the pool.</summary>
    public static PooledBytes CopyOf(ReadOnlySequence<byte> bytes)
    {
        var copy = new PooledBytes((int)bytes.Length);
        foreach (var part in bytes) copy.Writer.WriteBytes(part.Span);
        return copy;
    }

    /// <summary>Adds an owner.</summary>
    public PooledBytes Share()
    {
        ObjectDisposedException.ThrowIf(Interlocked.Increment(ref _owners) <= 1, this);
        return this;
    }

    /// <summary>Ends one ownership. The last one returns the buffer.</summary>
    public void Release()
    {
        var owners = Interlocked.Decrement(ref _owners);
        ObjectDisposedException.ThrowIf(owners < 0, this);
        if (owners == 0) _writer.Release();
    }
}
