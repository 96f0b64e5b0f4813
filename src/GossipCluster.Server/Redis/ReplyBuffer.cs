using GossipCluster.Node.Http.Data;
using GossipCluster.Redis;
using Microsoft.AspNetCore.Connections;

namespace GossipCluster.Node.Redis;

/// <summary>The replies and messages that a client has not read yet. Thread-safe.</summary>
/// <remarks>Many clients send a whole pipeline before they read anything. If the node waited for them to read, both would wait forever.</remarks>
internal sealed class ReplyBuffer(ConnectionContext connection, RedisMemory memory, TimeProvider clock)
{
    private const int SmallBytes = 64 << 10;

    private readonly Lock _gate = new();
    private ReplyBytes _waiting = new();
    private ReplyBytes _sending = new();
    private TaskCompletionSource? _drained;
    private ClientBuffers.Holder? _holder;
    private bool _hasMessages;
    private bool _isSending;
    private bool _isClosed;

    public bool IsResp3 { get; set; }

    public bool IsClosed => _isClosed;

    /// <summary>True if the client must read before its next command runs.</summary>
    public bool IsFull =>
        Bytes is > SmallBytes and var bytes && (bytes > RedisLimits.OutputBytesMax || memory.Clients.IsOver || memory.IsShort);

    /// <summary>What the client has not read.</summary>
    public long Bytes => _waiting.Count + _sending.Count;

    public void Add(RedisReply reply)
    {
        lock (_gate)
        {
            if (_isClosed) return;

            new RespWriter(_waiting, IsResp3).Write(reply);
            Count();
        }
    }

    /// <summary>Until the scope is disposed, other threads add nothing, and nothing that is added is sent.</summary>
    public Lock.Scope AddTogether() => _gate.EnterScope();

    /// <summary>Adds a published message. <paramref name="shared"/> counts its text, if that is not copied.</summary>
    public void AddMessage(RedisReply message, ClientBuffers.SharedMessage? shared)
    {
        lock (_gate)
        {
            if (_isClosed) return;

            _hasMessages = true;
            if (shared is not null) _waiting.Reservations.Add(shared.AddOwner());
            _waiting.SharedCount += shared?.Bytes ?? 0;
            Add(message);
        }
    }

    /// <summary>Sends what was added, and then disposes the reservation of its memory.</summary>
    public void ReleaseWhenSent(IDisposable reservation)
    {
        lock (_gate)
        {
            if (_isClosed) reservation.Dispose();
            else _waiting.Reservations.Add(reservation);
        }

        Flush();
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
        if (Bytes > SmallBytes && memory.Clients.IsOver) memory.Clients.DisconnectStalled();

        Task drained;
        lock (_gate) drained = _isSending ? (_drained ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task : Task.CompletedTask;
        await drained.WaitAsync(RedisLimits.UnreadTimeMax, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (drained.IsCompleted) return;
        RedisLimits.Count(RedisLimits.UnreadReplies);
        Abort();
    }

    /// <summary>Ends the connection without sending the rest.</summary>
    public void Abort()
    {
        lock (_gate)
        {
            _isClosed = true;
            _waiting.Clear();
            Count();
        }

        connection.Abort();
    }

    private async Task SendAsync()
    {
        while (TakeWaiting())
        {
            try
            {
                for (var piece = 0; piece < _sending.PieceCount; piece++)
                {
                    // In steps, because the connection copies what it gets.
                    for (var rest = _sending[piece]; !rest.IsEmpty && !_isClosed; rest = rest[Math.Min(rest.Length, SmallBytes)..])
                    {
                        if ((await connection.Transport.Output.WriteAsync(rest[..Math.Min(rest.Length, SmallBytes)])).IsCompleted) Abort();
                        _holder?.NoteProgress();
                    }
                }
            }
            catch (Exception error) when (error is IOException or OperationCanceledException or InvalidOperationException)
            {
                Abort();
            }
        }
    }

    /// <summary>Reports a large output to the node. Requires the gate.</summary>
    private void Count()
    {
        if (Bytes <= SmallBytes)
        {
            _holder?.Set(0);
            return;
        }

        _holder ??= memory.Clients.Open(Abort);
        _holder.IsSubscriber = _hasMessages;
        _holder.Set(Bytes, _waiting.SharedCount + _sending.SharedCount);
    }

    private bool TakeWaiting()
    {
        lock (_gate)
        {
            _sending.Clear();
            (_sending, _waiting) = (_waiting, _sending);
            Count();
            if (_sending.Count > 0) return true;
            _sending.Clear();
            _hasMessages = false;
            _drained?.SetResult();
            (_isSending, _drained) = (false, null);
            return false;
        }
    }
}
