using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace GossipCluster.Node.Network;

/// <summary>A connection between two nodes, as a sequence of messages. Each message is preceded by its length in four bytes, as in Akka's own transport.</summary>
/// <param name="input">What arrives.</param>
/// <param name="output">What leaves.</param>
/// <param name="messageBytesMax">A peer that announces a larger message loses its connection.</param>
/// <param name="abort">Closes the socket. It may be called several times.</param>
internal sealed class MessagePipe(PipeReader input, PipeWriter output, int messageBytesMax, Action abort)
{
    public const int BufferBytes = 64 << 10;

    /// <summary>How many bytes may wait for a peer that does not read. By default, links have at most 2 MiB in flight.</summary>
    public const int BacklogBytesMax = 32 << 20;

    private const int LengthBytes = 4;
    private static readonly TimeSpan ClosePatience = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();

    // What was sent while the socket was full.
    private ArrayBufferWriter<byte>? _backlog;
    private bool _isFlushing;
    private bool _isClosing;

    /// <summary>Completes when nothing more is sent.</summary>
    public Task Closed => _closed.Task;

    /// <summary>Sends a copy of a message, and never blocks. False if the connection is closed or too many bytes are waiting.</summary>
    public bool TrySend(ReadOnlySpan<byte> message)
    {
        lock (_gate)
        {
            if (_isClosing || _backlog?.WrittenCount > BacklogBytesMax) return false;
            IBufferWriter<byte> to = output;
            if (_isFlushing) to = _backlog ??= new();
            Write(to, message);
            if (_isFlushing) return true;
            _isFlushing = true;
        }

        _ = FlushAsync();
        return true;
    }

    /// <summary>The next message; null if the connection has ended. For one caller at a time.</summary>
    public ValueTask<byte[]?> ReceiveAsync() => ReceiveAsync(static message => message.ToArray());

    /// <summary>The same, but the caller decides where the message is copied to.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<T?> ReceiveAsync<T>(Func<ReadOnlySequence<byte>, T> copy)
        where T : class
    {
        try
        {
            while (true)
            {
                var read = await input.ReadAsync();
                if (TryTake(read.Buffer, copy) is { } message) return message;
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
        await Task.WhenAny(Closed, Task.Delay(ClosePatience));
        abort();
    }

    /// <summary>Closes the connection at once.</summary>
    public void Abort()
    {
        StopSending();
        abort();
    }

    private static bool IsBroken(Exception error) => error is IOException or InvalidOperationException or OperationCanceledException or InvalidDataException;

    private static void Write(IBufferWriter<byte> to, ReadOnlySpan<byte> message)
    {
        var room = to.GetSpan(LengthBytes + message.Length);
        BinaryPrimitives.WriteInt32LittleEndian(room, message.Length);
        message.CopyTo(room[LengthBytes..]);
        to.Advance(LengthBytes + message.Length);
    }

    private void StopSending()
    {
        lock (_gate)
        {
            _isClosing = true;
            if (!_isFlushing) _closed.TrySetResult();
        }
    }

    private T? TryTake<T>(in ReadOnlySequence<byte> arrived, Func<ReadOnlySequence<byte>, T> copy)
        where T : class
    {
        var reader = new SequenceReader<byte>(arrived);
        var hasLength = reader.TryReadLittleEndian(out int length);
        if (length < 0 || length > messageBytesMax) throw new InvalidDataException("A message is larger than akka.remote.dot-netty.tcp.maximum-frame-size.");
        if (!hasLength || !reader.TryReadExact(length, out var body))
        {
            input.AdvanceTo(arrived.Start, arrived.End);
            return null;
        }

        var message = copy(body);
        input.AdvanceTo(body.End);
        return message;
    }

    private async Task FlushAsync()
    {
        try
        {
            while (!(await output.FlushAsync()).IsCompleted)
            {
                if (!TakeBacklog()) return;
            }
        }
        catch (Exception broken) when (IsBroken(broken))
        {
            // The reader notices the end too, and reports it.
        }

        Abort();
        _closed.TrySetResult();
    }

    private bool TakeBacklog()
    {
        lock (_gate)
        {
            if (_backlog is not null) output.Write(_backlog.WrittenSpan);
            else if (_isClosing) _closed.TrySetResult();
            (_isFlushing, _backlog) = (_backlog is not null, null);
            return _isFlushing;
        }
    }
}
