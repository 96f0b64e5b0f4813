using System.Buffers;
using System.IO.Pipelines;

namespace GossipCluster.Node.Redis;

/// <summary>The commands of one client. It reads ahead, so that the node knows whether a command is the last of a pipeline.</summary>
internal sealed class CommandInput(PipeReader pipe, RedisMemory memory, TimeProvider clock, CancellationToken stopping)
{
    private readonly RespReader _reader = new();
    private ReadOnlySequence<byte> _arrived;
    private ValueTask<ReadResult>? _next;
    private bool _isInsideCommand;
    private long _held;

    /// <summary>The size of the last command.</summary>
    public long CommandBytes => _reader.Bytes;

    /// <summary>The memory of a large command that has begun to arrive.</summary>
    public long HeldBytes => _held;

    /// <summary>True if bytes have arrived after the last command. A stop also ends the read, but no further command runs then.</summary>
    public bool HasMore => (_next is not { IsCompleted: false } || _isInsideCommand) && !stopping.IsCancellationRequested;

    /// <summary>True if the client sends nothing after the bytes that have arrived.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Waits for bytes. Pass them to <see cref="Take"/>, and call <see cref="Next"/> until it returns null.</summary>
    /// <exception cref="TimeoutException">The client has stopped in the middle of a large command, whose memory others need.</exception>
    public ValueTask<ReadResult> WaitAsync()
    {
        if (_held == 0 || _next is not { IsCompleted: false } running)
        {
            (var next, _next) = (_next, null);
            return next ?? pipe.ReadAsync(stopping);
        }

        var waiting = running.AsTask();
        _next = new ValueTask<ReadResult>(waiting);
        return new ValueTask<ReadResult>(waiting.WaitAsync(RedisLimits.UnreadTimeMax, clock, stopping));
    }

    public void Take(in ReadResult read) => (_arrived, HasEnded, _next) = (read.Buffer, read.IsCompleted, null);

    /// <summary>The next command; null if it has not arrived. It has no words if there was no memory for them.</summary>
    /// <exception cref="GossipCluster.Redis.RedisCommandException">See <see cref="RespReader.Read"/>.</exception>
    public ReadOnlyMemory<byte>[]? Next(int bytesMax)
    {
        if (_next is not null) return null;
        var words = _reader.Read(ref _arrived, bytesMax);
        if (!memory.TryHold(ref _held, words is null && _reader.IsInsideCommand ? _reader.HeldBytes + _arrived.Length : 0))
        {
            _reader.Skip();
            memory.TryHold(ref _held, 0);
            words = _reader.Read(ref _arrived, bytesMax);
        }

        if (words is not null && !_arrived.IsEmpty) return words;
        _isInsideCommand = _reader.IsInsideCommand || !_arrived.IsEmpty;
        pipe.AdvanceTo(_arrived.Start, _arrived.End);
#pragma warning disable CA2012 // WaitAsync or EndAsync awaits it, once.
        _next = pipe.ReadAsync(stopping);
#pragma warning restore CA2012
        return words;
    }

    /// <summary>Ends the read that is running, because the server reuses its buffer.</summary>
    public async Task EndAsync()
    {
        memory.TryHold(ref _held, 0);
        if (_next is not { } next) return;
        pipe.CancelPendingRead();
        await ((Task)next.AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
