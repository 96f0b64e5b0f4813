using System.Diagnostics;
using System.Text;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests.Platforms;

/// <summary>A program on a <see cref="Machine"/>. Disposing kills it, and adds its output to that of the test.</summary>
internal sealed class RunningProgram : IAsyncDisposable
{
    /// <summary>Under qemu on a busy machine, a start takes minutes.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly Task _reading;
    private readonly Task<string> _errors;

    public RunningProgram(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        start.StandardInputEncoding = start.StandardOutputEncoding = start.StandardErrorEncoding = new UTF8Encoding();
        Platform.AllowInterrupts();
        _process = Platform.Start(start);
        _reading = ReadOutputAsync();
        _errors = _process.StandardError.ReadToEndAsync();
    }

    /// <summary>The standard output so far, with its own line ends.</summary>
    public string Output
    {
        get
        {
            lock (_output) return _output.ToString();
        }
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Writes the whole standard input.</summary>
    public async Task TypeAsync(string text)
    {
        await _process.StandardInput.WriteAsync(text);
        _process.StandardInput.Close();
    }

    /// <summary>Waits for a condition. Fails at once if the program ends.</summary>
    public Task RunUntilAsync(Func<Task<bool>> condition) => Eventually.EqualAsync(
        true,
        _ =>
        {
            Assert.False(_process.HasExited, "The program has ended.");
            return condition();
        },
        Patience,
        Cancel);

    /// <summary>Waits for the exit code 0, and returns the standard output.</summary>
    public async Task<string> SucceedAsync()
    {
        await Task.WhenAll(_process.WaitForExitAsync(Cancel), _reading).WaitAsync(Patience, Cancel);
        Assert.Equal(0, _process.ExitCode);
        return Output;
    }

    /// <summary>Does the same after a Ctrl-C that reaches only this process.</summary>
    public Task<string> InterruptAsync()
    {
        Platform.Interrupt(_process.Id);
        return SucceedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await Task.WhenAll(_process.WaitForExitAsync(), _reading, _errors).WaitAsync(Patience);
        TestContext.Current.TestOutputHelper?.WriteLine($"$ {string.Join(' ', _process.StartInfo.ArgumentList)}\n{Output}{await _errors}");
        _process.Dispose();
        NodeFailures.AssertNoneIn(Output + await _errors);
    }

    private async Task ReadOutputAsync()
    {
        var part = new char[64 << 10];
        while (await _process.StandardOutput.ReadAsync(part) is > 0 and var count)
        {
            lock (_output) _output.Append(part, 0, count);
        }
    }
}
