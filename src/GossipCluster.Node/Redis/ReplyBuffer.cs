using System.Buffers;
using GossipCluster.Core.Data.Redis;
using GossipCluster.Node.Http.Data;
using Microsoft.AspNetCore.Connections;

namespace GossipCluster.Node.Redis;

/// <summary>The replies and messages that a client has not read yet. Thread-safe.</summary>
/// <remarks>Many clients send a whole pipeline before they read anything. If the node waited for them to read, both would wait forever.</remarks>
internal sealed class ReplyBuffer(ConnectionContext connection, MemoryRoom memory, TimeProvider clock)
{
    private const int SmallBytes = 64 << 10;

    private readonly Lock _gate = new();
    private ArrayBufferWriter<byte> _waiting = new();
    private ArrayBufferWriter<byte> _sending = new();
    private TaskCompletionSource? _drained;
    private bool _isSending;
    private bool _isClosed;

    public bool IsResp3 { get; set; }

    public bool IsClosed => _isClosed;

    public bool IsFull => _waiting.WrittenCount + _sending.WrittenCount is > SmallBytes and var bytes && (bytes > RedisLimits.OutputBytesMax || !memory.Has(0));

    public void Add(RedisReply reply)
    {
        lock (_gate)
        {
            if (!_isClosed) new RespWriter(_waiting, IsResp3).Write(reply);
        }
    }

    /// <summary>Starts to send what was added.</summary>
    public void Flush()
    {
        lock (_gate)
        {
            if (_isSending || _isClosed) return;
            _isSending = true;
        }

        _ = SendAsync();
    }

    /// <summary>Sends everything, and waits for it. Ends the connection if the client does not read it in time.</summary>
    public async Task DrainAsync()
    {
        Flush();
        Task drained;
        lock (_gate) drained = _isSending ? (_drained ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task : Task.CompletedTask;
        await drained.WaitAsync(RedisLimits.UnreadTimeMax, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (drained.IsCompleted) return;
        RedisLimits.Count("time for unread replies");
        Abort();
    }

    /// <summary>Ends the connection without sending the rest.</summary>
    public void Abort()
    {
        lock (_gate) _isClosed = true;
        connection.Abort();
    }

    private async Task SendAsync()
    {
        while (TakeWaiting())
        {
            try
            {
                if ((await connection.Transport.Output.WriteAsync(_sending.WrittenMemory)).IsCompleted) Abort();
            }
            catch (Exception error) when (error is IOException or OperationCanceledException or InvalidOperationException)
            {
                Abort();
            }
        }
    }

    private bool TakeWaiting()
    {
        lock (_gate)
        {
            _sending.ResetWrittenCount();
            (_sending, _waiting) = (_waiting, _sending.Capacity > SmallBytes ? new() : _sending);
            if (_sending.WrittenCount > 0 && !_isClosed) return true;
            _drained?.SetResult();
            (_isSending, _drained) = (false, null);
            return false;
        }
    }
}
