using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace GossipCluster.Node.Network;

/// <summary>Moves a connection to the thread pool now and then. A few threads receive for all sockets, and a client that sends without a pause would otherwise hold one of them.</summary>
internal sealed class FairInput(IDuplexPipe inner) : PipeReader, IDuplexPipe
{
    public const int ReadsInTurn = 256;

    // The TLS handshake takes milliseconds.
    private const int HandshakeReads = 8;

    private long _reads;

    public PipeReader Input => this;

    public PipeWriter Output => inner.Output;

    /// <summary>Runs for each connection.</summary>
    public static Task RunAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        connection.Transport = new FairInput(connection.Transport);
        return next(connection);
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
        ++_reads <= HandshakeReads || _reads % ReadsInTurn == 0 ? ReadOnPoolAsync(cancellationToken) : inner.Input.ReadAsync(cancellationToken);

    public override bool TryRead(out ReadResult result) => inner.Input.TryRead(out result);

    public override void AdvanceTo(SequencePosition consumed) => inner.Input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.Input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => inner.Input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Input.Complete(exception);

    private async ValueTask<ReadResult> ReadOnPoolAsync(CancellationToken cancel)
    {
        var read = await inner.Input.ReadAsync(cancel);
        if (!Thread.CurrentThread.IsThreadPoolThread) await Task.Yield();
        return read;
    }
}
