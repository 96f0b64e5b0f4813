using GossipCluster.Core.Wire;

namespace GossipCluster.Actors.Links;

/// <summary>The messages that wait for one node in one lane. Bounded in bytes.</summary>
internal sealed class SendQueue(Lane lane, int bytesMax)
{
    private const int SharedBytesMax = 32 << 10;

    private readonly Queue<PooledBytes> _runs = new();
    private PooledBytes? _last;

    // What is left of the first run.
    private ReadOnlyMemory<byte> _front;

    // A message that is too large for one frame, and how much of it was sent in fragments.
    private ReadOnlyMemory<byte> _large;
    private byte _largeKind;
    private int _largeOffset;

    // The lowest bit is the lane: the receiver puts together one message per lane at a time.
    private ulong _stream = (ulong)lane;

    public long Bytes { get; private set; }

    /// <summary>Bytes dropped since the start, because the queue was full or the node unreachable.</summary>
    public long BytesDropped { get; private set; }

    /// <summary>Takes over a run of at least one message. False if it is dropped.</summary>
    /// <param name="messageRun">The run.</param>
    /// <param name="bytesMaxNow">A lower limit, while memory is short.</param>
    public bool Add(PooledBytes messageRun, long bytesMaxNow = long.MaxValue)
    {
        var length = messageRun.Memory.Length;
        if (Bytes > 0 && Bytes + length > Math.Min(bytesMax, bytesMaxNow))
        {
            BytesDropped += length;
            return false;
        }

        Bytes += length;

        // A buffer has at least 4 KiB, so small runs that wait share one. The first run is being read, and must not grow.
        if (_runs.Count > 1 && _last!.Writer.Length + length <= SharedBytesMax)
        {
            _last.Writer.WriteBytes(messageRun.Memory.Span);
            messageRun.Release();
        }
        else _runs.Enqueue(_last = messageRun);

        return true;
    }

    public void Clear()
    {
        BytesDropped += Bytes;
        _runs.Clear();
        _front = _large = default;
        Bytes = 0;
    }

    /// <summary>Moves messages to the frame until it has <paramref name="frameBytesMax"/> bytes or nothing waits.</summary>
    public void Fill(WireWriter frame, int frameBytesMax)
    {
        while (frame.Length < frameBytesMax && Bytes > 0)
        {
            if (_large.IsEmpty && !TakeEnvelope(frame, frameBytesMax)) return;
            if (!_large.IsEmpty && !TakeFragment(frame, frameBytesMax)) return;
            if (_front.IsEmpty && _large.IsEmpty) _runs.Dequeue().Release();
        }
    }

    /// <summary>Moves the next message to the frame, or begins to send it in fragments. False if it does not fit.</summary>
    private bool TakeEnvelope(WireWriter frame, int frameBytesMax)
    {
        if (_front.IsEmpty) _front = _runs.Peek().Memory;
        var before = _front;
        if (!MessageRun.TryNext(ref _front, out var kind, out var body))
            throw new InvalidOperationException("This node wrote a malformed message.");
        var bytes = before.Length - _front.Length;
        if (bytes > frameBytesMax / 2)
        {
            (_large, _largeKind, _largeOffset, _stream) = (body, kind, 0, _stream + 2);
            Bytes -= bytes - body.Length;
            return true;
        }

        if (frame.Length + bytes > frameBytesMax)
        {
            _front = before;
            return false;
        }

        frame.WriteBytes(before.Span[..bytes]);
        Bytes -= bytes;
        return true;
    }

    private bool TakeFragment(WireWriter frame, int frameBytesMax)
    {
        const int head = 48;
        var room = frameBytesMax - frame.Length - head;
        if (room < 1024) return false;
        var part = _large.Slice(_largeOffset, Math.Min(room, _large.Length - _largeOffset));
        var start = WireWriter.VarintSize(_stream) + 1 + WireWriter.VarintSize((ulong)_large.Length) + WireWriter.VarintSize((ulong)_largeOffset);
        frame.WriteByte(MessageRun.Fragment);
        frame.WriteCount(start + part.Length);
        frame.WriteVarint(_stream);
        frame.WriteByte(_largeKind);
        frame.WriteCount(_large.Length);
        frame.WriteCount(_largeOffset);
        frame.WriteBytes(part.Span);
        _largeOffset += part.Length;
        Bytes -= part.Length;
        if (_largeOffset == _large.Length) _large = default;
        return true;
    }
}
