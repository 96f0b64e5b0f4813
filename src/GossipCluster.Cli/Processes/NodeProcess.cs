using System.Diagnostics;
using System.Text;
using GossipCluster.Commands.Nodes;

namespace GossipCluster.Cli.Processes;

/// <summary>A node that runs as a child process and writes its output to a file.</summary>
internal sealed class NodeProcess : IAsyncDisposable
{
    private const int TailLinesMax = 200;
    private readonly Process _process;
    private readonly StreamWriter _log;
    private readonly Queue<string> _tail = new();

    // Process notes an exit before its code. A thread that asks while another is between these two steps gets the code 0.
    private readonly Lock _exitState = new();

    private NodeProcess(Process process, NodeSettings settings, string logFile, StreamWriter log)
    {
        _process = process;
        _log = log;
        Settings = settings;
        LogFile = logFile;
        Exited = WaitAsync();
    }

    public NodeSettings Settings { get; }

    public string LogFile { get; }

    public int Id => _process.Id;

    public bool HasExited
    {
        get
        {
            lock (_exitState) return _process.HasExited;
        }
    }

    /// <summary>Completes with the exit code; 128 + n after signal n.</summary>
    public Task<int> Exited { get; }

    public static NodeProcess Start(NodeBinary binary, NodeSettings settings, string logFile)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(logFile)!);
        var log = new StreamWriter(new FileStream(logFile, FileMode.Append, FileAccess.Write, FileShare.ReadWrite), new UTF8Encoding(false)) { AutoFlush = true };
        var start = binary.StartInfo(settings);
        log.WriteLine($"--- {DateTimeOffset.UtcNow:O} dotnet {string.Join(' ', start.ArgumentList)}");
        var process = Process.Start(start) ?? throw new CommandException($"{start.FileName} could not be started.");
        process.StandardInput.Close();
        return new NodeProcess(process, settings, logFile, log);
    }

    /// <summary>The last lines of the output.</summary>
    public IReadOnlyList<string> Tail(int lines)
    {
        lock (_tail) return [.. _tail.TakeLast(lines)];
    }

    /// <summary>Kills the process with SIGKILL, so that it cannot clean up.</summary>
    public async Task KillAsync()
    {
        if (!HasExited) _process.Kill();
        await Exited;
    }

    /// <summary>Asks the process to stop, and kills it if it has not ended within <paramref name="patience"/>.</summary>
    /// <returns>False if it had to be killed.</returns>
    public async Task<bool> StopAsync(TimeSpan patience)
    {
        using var stopEvent = OperatingSystem.IsWindows() ? StopEvent.Of(Id) : null;
        if (stopEvent is not null) stopEvent.Set();
        else if (!HasExited) Signal.Terminate(Id);

        if (await Task.WhenAny(Exited, Task.Delay(patience)) == Exited) return true;
        await KillAsync();
        return false;
    }

    public void Pause()
    {
        if (!HasExited) Signal.Pause(Id);
    }

    public void Continue()
    {
        if (!HasExited) Signal.Continue(Id);
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    private async Task<int> WaitAsync()
    {
        await Task.WhenAll(PumpAsync(_process.StandardOutput), PumpAsync(_process.StandardError), _process.WaitForExitAsync());
        await _log.DisposeAsync();
        lock (_exitState) return _process.ExitCode;
    }

    private async Task PumpAsync(StreamReader output)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            lock (_tail)
            {
                _log.WriteLine(line);
                _tail.Enqueue(line);
                if (_tail.Count > TailLinesMax) _tail.Dequeue();
            }
        }
    }
}
