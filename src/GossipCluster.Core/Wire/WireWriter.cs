using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace GossipCluster.Core.Wire;

/// <summary>Writes a binary form into one growing buffer. The owner keeps and clears the writer, so that repeated use allocates nothing.</summary>
public sealed class WireWriter : IBufferWriter<byte>
{
    private const int KeptBytesMax = 16 << 10;

    private readonly ArrayPool<byte>? _pool;
    private byte[] _buffer;
    private int _length;

    /// <summary>Creates a writer with room for <paramref name="capacity"/> bytes before the buffer first grows.</summary>
    public WireWriter(int capacity = 256) => _buffer = LargeBytes.New(capacity);

    /// <summary>Creates a writer with buffers from a pool. Its bytes are valid until the next write, or <see cref="Release"/>.</summary>
    public WireWriter(int capacity, ArrayPool<byte> pool) => (_pool, _buffer) = (pool, LargeBytes.Rent(pool, capacity));

    /// <summary>The bytes written since the last <see cref="Clear"/>. Valid until the next write.</summary>
    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, _length);

    /// <summary>The number of bytes written since the last <see cref="Clear"/>.</summary>
    public int Length => _length;

    /// <summary>The size of the buffer.</summary>
    internal int Capacity => _buffer.Length;

    /// <summary>The number of bytes that a value takes as a varint, 1 to 10.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int VarintSize(ulong value) => (BitOperations.Log2(value | 1) / 7) + 1;

    /// <summary>Discards the written bytes and keeps the buffer.</summary>
    public void Clear() => _length = 0;

    /// <summary>Discards the bytes that were written after the writer had this <see cref="Length"/>.</summary>
    public void Truncate(int length) => _length = length;

    /// <summary>Discards the written bytes, and the buffer if it is large or from a pool. For a writer that is not needed soon.</summary>
    public void Release()
    {
        if (_pool is not null) Replace([]);
        else if (_buffer.Length > KeptBytesMax) _buffer = new byte[256];
        _length = 0;
    }

    /// <summary>Copies the written bytes to a new array.</summary>
    public byte[] ToArray() => LargeBytes.CopyOf(Written);

    /// <summary>The bytes from a position on, without a copy. Valid until the next <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> From(int position) => _buffer.AsMemory(position.._length);

    /// <summary>Returns the written bytes and ends the use of the writer. It copies nothing if the capacity was exact.</summary>
    public byte[] Finish() => _length == _buffer.Length ? _buffer : ToArray();

    /// <summary>Starts bytes whose length is not known yet. Pass the result to <see cref="EndPrefixed"/>.</summary>
    public int BeginPrefixed()
    {
        WriteByte(0);
        return _length;
    }

    /// <summary>Puts the length before the bytes, as <see cref="WritePrefixed"/> does, and returns it. More than 127 bytes have to move for that.</summary>
    public int EndPrefixed(int start)
    {
        var count = _length - start;
        var more = VarintSize((ulong)count) - 1;
        Grow(more);
        if (more > 0) _buffer.AsSpan(start, count).CopyTo(_buffer.AsSpan(start + more));
        _length = start - 1;
        WriteCount(count);
        _length += count;
        return count;
    }

    /// <summary>Writes one byte.</summary>
    public void WriteByte(byte value)
    {
        Grow(1);
        _buffer[_length++] = value;
    }

    /// <summary>Writes an unsigned varint: little-endian base 128.</summary>
    public void WriteVarint(ulong value)
    {
        Grow(10);
        var buffer = _buffer;
        var length = _length;
        while (value >= 0x80)
        {
            buffer[length++] = (byte)(value | 0x80);
            value >>= 7;
        }

        buffer[length++] = (byte)value;
        _length = length;
    }

    /// <summary>Writes a count or a length, which is never negative.</summary>
    public void WriteCount(int value) => WriteVarint((ulong)value);

    /// <summary>Writes a zigzag varint: any <see cref="long"/>, with small magnitudes in few bytes.</summary>
    public void WriteSigned(long value) => WriteVarint((ulong)((value << 1) ^ (value >> 63)));

    /// <summary>Writes eight bytes, little-endian.</summary>
    public void WriteUInt64(ulong value)
    {
        Grow(sizeof(ulong));
        BinaryPrimitives.WriteUInt64LittleEndian(_buffer.AsSpan(_length), value);
        _length += sizeof(ulong);
    }

    /// <summary>Writes bytes unchanged, without a length.</summary>
    public void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        Grow(bytes.Length);
        bytes.CopyTo(_buffer.AsSpan(_length));
        _length += bytes.Length;
    }

    /// <summary>Writes a varint length and the bytes.</summary>
    public void WritePrefixed(ReadOnlySpan<byte> bytes)
    {
        WriteCount(bytes.Length);
        WriteBytes(bytes);
    }

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, _buffer.Length - _length);
        _length += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Grow(Math.Max(sizeHint, 1));
        return _buffer.AsMemory(_length);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Grow(Math.Max(sizeHint, 1));
        return _buffer.AsSpan(_length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Grow(int more)
    {
        if (_buffer.Length - _length < more) Enlarge(more);
    }

    private void Enlarge(int more)
    {
        var capacity = Math.Max(checked(_length + more), _buffer.Length * 2);
        var larger = _pool is null ? LargeBytes.New(capacity) : LargeBytes.Rent(_pool, capacity);

        // Also the bytes beyond the length: EndPrefixed writes in front of them.
        _buffer.CopyTo(larger, 0);
        Replace(larger);
    }

    private void Replace(byte[] buffer)
    {
        if (_pool is not null)
        {
            // A reader that comes too late then fails at once, and not only when the pool has handed the buffer out again.
            _buffer.AsSpan(0, _length).Clear();
            _pool.Return(_buffer);
        }

        _buffer = buffer;
    }
}
