using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace GossipCluster.Node.Network;

/// <summary>A connection between two nodes, as a sequence of messages. Each message is preceded by its length in four bytes, as in Akka's own transport.</summary>
internal sealed class MessagePipe
{
    public const int BufferBytes = 64 << 10;

    /// <summary>How many bytes may wait for a peer that does not read: as many frames of the largest size as links may have in flight.</summary>
    public const long WaitingBytesMax = 64 << 20;

    private const int LengthBytes = 4;
    private static readonly TimeSpan ClosePatience = TimeSpan.FromSeconds(2);

    // The sender's thread writes to the socket, unless the socket is full.
    private static readonly PipeOptions Inline = new(readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0, resumeWriterThreshold: 0, useSynchronizationContext: false);

    private readonly Pipe _outgoing = new(Inline);
    private readonly Lock _gate = new();
    private readonly PipeReader _input;
    private readonly int _messageBytesMax;
    private readonly Action _abort;
    private readonly Task _writing;
    private long _waiting;
    private bool _isClosing;

    /// <param name="input">What arrives.</param>
    /// <param name="output">What leaves.</param>
    /// <param name="messageBytesMax">A peer that announces a larger message loses its connection.</param>
    /// <param name="abort">Closes the socket. It may be called several times.</param>
    public MessagePipe(PipeReader input, PipeWriter output, int messageBytesMax, Action abort)
    {
        (_input, _messageBytesMax, _abort) = (input, messageBytesMax, abort);
        _writing = WriteAsync(output);
    }

    /// <summary>Completes when nothing more can be sent.</summary>
    public Task Closed => _writing;

    /// <summary>Sends a copy of the message, and never blocks. False if the connection is closed or too many bytes are waiting.</summary>
    public bool TrySend(ReadOnlySpan<byte> message)
    {
        lock (_gate)
        {
            if (_isClosing || Interlocked.Read(ref _waiting) > WaitingBytesMax) return false;
            Interlocked.Add(ref _waiting, LengthBytes + message.Length);
            var span = _outgoing.Writer.GetSpan(LengthBytes + message.Length);
            BinaryPrimitives.WriteInt32LittleEndian(span, message.Length);
            message.CopyTo(span[LengthBytes..]);
            _outgoing.Writer.Advance(LengthBytes + message.Length);
            var flushed = _outgoing.Writer.FlushAsync();
            return flushed.IsCompletedSuccessfully;
        }
    }

    /// <summary>The next message; null if the connection has ended. For one caller at a time.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<byte[]?> ReceiveAsync()
    {
        try
        {
            while (true)
            {
                var read = await _input.ReadAsync();
                if (TryTake(read.Buffer) is { } message) return message;
                if (read.IsCompleted) return null;
            }
        }
        catch (Exception broken) when (IsBroken(broken))
        {
            return null;
        }
    }

    /// <summary>Sends what waits, and closes the connection.</summary>
    public async Task CloseAsync()
    {
        StopSending();
        await Task.WhenAny(_writing, Task.Delay(ClosePatience));
        _abort();
    }

    /// <summary>Closes the connection at once.</summary>
    public void Abort()
    {
        _abort();
        StopSending();
    }

    private static bool IsBroken(Exception error) => error is IOException or InvalidOperationException or OperationCanceledException or InvalidDataException;

    private void StopSending()
    {
        lock (_gate)
        {
            if (_isClosing) return;
            _isClosing = true;
        }

        _outgoing.Writer.Complete();
    }

    private byte[]? TryTake(in ReadOnlySequence<byte> arrived)
    {
        var reader = new SequenceReader<byte>(arrived);
        var hasLength = reader.TryReadLittleEndian(out int length);
        if (length < 0 || length > _messageBytesMax) throw new InvalidDataException("A message is larger than akka.remote.dot-netty.tcp.maximum-frame-size.");
        if (!hasLength || !reader.TryReadExact(length, out var body))
        {
            _input.AdvanceTo(arrived.Start, arrived.End);
            return null;
        }

        var message = body.ToArray();
        _input.AdvanceTo(body.End);
        return message;
    }

    private async Task WriteAsync(PipeWriter output)
    {
        try
        {
            while (true)
            {
                var read = await _outgoing.Reader.ReadAsync();
                var bytes = read.Buffer.Length;
                foreach (var segment in read.Buffer) output.Write(segment.Span);
                _outgoing.Reader.AdvanceTo(read.Buffer.End);
                if ((await output.FlushAsync()).IsCompleted || read.IsCompleted) return;
                Interlocked.Add(ref _waiting, -bytes);
            }
        }
        catch (Exception broken) when (IsBroken(broken))
        {
            _abort();
        }
        finally
        {
            StopSending();
        }
    }
}
