using System.Buffers;

namespace GossipCluster.Node.Redis;

/// <summary>Encoded replies, in pieces. Large values are not copied, and no buffer grows with a reply.</summary>
internal sealed class ReplyBytes : IBufferWriter<byte>
{
    /// <summary>Bytes from this size on are referred to, and not copied.</summary>
    public const int PieceBytes = 16 << 10;

    private readonly ArrayBufferWriter<byte> _last = new();
    private readonly List<ReadOnlyMemory<byte>> _pieces = [];

    public long Count { get; private set; }

    /// <summary>The part of <see cref="Count"/> that is in messages for several subscribers.</summary>
    public long SharedCount { get; set; }

    /// <summary>The memory that is reserved for these replies. <see cref="Clear"/> releases it.</summary>
    public List<IDisposable> Reservations { get; } = [];

    public int PieceCount => _pieces.Count + 1;

    public ReadOnlyMemory<byte> this[int piece] => piece < _pieces.Count ? _pieces[piece] : _last.WrittenMemory;

    /// <summary>Appends bytes that never change.</summary>
    public void Append(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < PieceBytes)
        {
            this.Write(bytes.Span);
            return;
        }

        EndPiece();
        _pieces.Add(bytes);
        Count += bytes.Length;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_last.WrittenCount >= PieceBytes) EndPiece();
        return _last.GetMemory(sizeHint);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Advance(int count)
    {
        _last.Advance(count);
        Count += count;
    }

    public void Clear()
    {
        foreach (var reservation in Reservations) reservation.Dispose();
        Reservations.Clear();
        _pieces.Clear();
        _last.ResetWrittenCount();
        Count = 0;
        SharedCount = 0;
    }

    private void EndPiece()
    {
        _pieces.Add(_last.WrittenSpan.ToArray());
        _last.ResetWrittenCount();
    }
}
