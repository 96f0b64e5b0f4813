using System.Collections.Concurrent;
using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Chart;

/// <summary>A program that runs beside the test, with only the given variables. Disposing kills it.</summary>
internal sealed class LoggedProcess : IAsyncDisposable
{
    private readonly Process _process;

    public LoggedProcess(string[] command, string folder, IDictionary<string, string> environment, ConcurrentQueue<string?> log)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            WorkingDirectory = folder,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        foreach (var (name, value) in environment) start.Environment[name] = value;
        _process = Platform.Start(start);
        _process.OutputDataReceived += (_, line) => log.Enqueue(line.Data);
        _process.ErrorDataReceived += (_, line) => log.Enqueue(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public bool HasExited => _process.HasExited;

    public void Terminate() => Platform.Terminate(_process.Id);

    public async Task<int> WaitAsync(CancellationToken cancel)
    {
        await _process.WaitForExitAsync(cancel);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
