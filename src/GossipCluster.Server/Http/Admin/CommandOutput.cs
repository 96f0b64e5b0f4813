using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Threading.Channels;
using GossipCluster.Commands;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Logging;

namespace GossipCluster.Node.Http.Admin;

/// <summary>Sends the output of a command as lines of an HTTP answer. The last line has the exit code.</summary>
/// <remarks>In text, lines that start with <c># </c> are not part of the result: progress, an error, and finally <c># exit 0</c>. In JSON there is no progress, and the last line is <c>{"exit":0}</c>.</remarks>
/// <param name="isJson">True for one JSON object on each line.</param>
/// <param name="ends">Cancelled if the client reads too slowly, so that unread output does not fill the memory.</param>
internal sealed class CommandOutput(bool isJson, CancellationTokenSource ends) : ICommandOutput
{
    private const int CharsWaitingMax = 8 << 20;

    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>(new UnboundedChannelOptions { SingleReader = true });
    private int _waiting;

    public void Line(string text) => Add(text);

    public void Table(IReadOnlyList<string> headers, IReadOnlyList<IReadOnlyList<string>> rows)
    {
        foreach (var line in PlainTable.Lines(headers, rows)) Add(line);
    }

    public void Progress(string text)
    {
        if (!isJson) Add($"# {text}");
    }

    /// <summary>Writes the last lines.</summary>
    /// <param name="code">One of the codes in <see cref="Commands.ExitCode"/>.</param>
    /// <param name="error">The error message; null if there is none.</param>
    public void End(int code, string? error)
    {
        if (isJson)
        {
            _lines.Writer.TryWrite(Encoding.UTF8.GetString(Answer.Serialize(new { Exit = code, Error = error })));
        }
        else
        {
            if (error is not null) _lines.Writer.TryWrite($"# {LogLine.OneLine(error)}");
            _lines.Writer.TryWrite($"# exit {code}");
        }

        _lines.Writer.Complete();
    }

    /// <summary>Sends lines until <see cref="End"/> is called or the client disconnects.</summary>
    public async Task SendAsync(PipeWriter body, CancellationToken gone)
    {
        try
        {
            while (await _lines.Reader.WaitToReadAsync(gone))
            {
                while (_lines.Reader.TryRead(out var line))
                {
                    Interlocked.Add(ref _waiting, -line.Length);
                    Encoding.UTF8.GetBytes(line, body);
                    body.Write("\n"u8);
                }

                var flushed = await body.FlushAsync(gone);
                if (flushed.IsCompleted || flushed.IsCanceled) return;
            }
        }
        catch (OperationCanceledException)
        {
            // The client has disconnected. The same token has cancelled the command.
        }
    }

    private void Add(string line)
    {
        _lines.Writer.TryWrite(line);
        if (Interlocked.Add(ref _waiting, line.Length) > CharsWaitingMax) ends.Cancel();
    }
}
