using System.Diagnostics;
using System.Text;
using System.Text.Json;
using GossipCluster.Cli.Processes;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests;

/// <summary>Runs the command <c>gossip</c> as a process, with stand-ins for nodes.</summary>
internal sealed class GossipProcess : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private readonly Process _process;
    private readonly Task<string> _errors;

    public GossipProcess(string[] args, params (string Name, string Value)[] environment)
        : this(args, ignoresInterrupt: false, environment)
    {
    }

    /// <param name="args">The arguments of the command.</param>
    /// <param name="ignoresInterrupt">Whether the process starts with SIGINT ignored, like a background job of a script.</param>
    /// <param name="environment">Variables that are added to the inherited environment.</param>
    public GossipProcess(string[] args, bool ignoresInterrupt, params (string Name, string Value)[] environment)
    {
        string[] launcher = ignoresInterrupt ? [.. Platform.Shell("trap '' INT; exec \"$@\""), "sh"] : [];
        string[] command = [.. launcher, "dotnet", StandIns.Gossip, .. args];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false };
        start.StandardOutputEncoding = start.StandardErrorEncoding = Encoding.UTF8;
        start.Environment[NodeBinary.Variable] = StandIns.Binary;
        foreach (var (name, value) in environment) start.Environment[name] = value;
        _process = Platform.Start(start);
        _errors = _process.StandardError.ReadToEndAsync();
    }

    public int Id => _process.Id;

    /// <summary>Reads the next line of the output.</summary>
    public Task<string?> LineAsync(CancellationToken cancel) => _process.StandardOutput.ReadLineAsync(cancel).AsTask().WaitAsync(Patience, cancel);

    /// <summary>Writes the whole standard input and closes it.</summary>
    public Task InputAsync(string text) => InputAsync(Encoding.UTF8.GetBytes(text));

    /// <summary>Does the same with any bytes.</summary>
    public async Task InputAsync(byte[] bytes)
    {
        await _process.StandardInput.BaseStream.WriteAsync(bytes);
        _process.StandardInput.Close();
    }

    /// <summary>Waits for this event of <c>dev --output json</c>.</summary>
    public async Task<JsonElement> EventAsync(string name, CancellationToken cancel)
    {
        while (await _process.StandardOutput.ReadLineAsync(cancel).AsTask().WaitAsync(Patience, cancel) is { } line)
        {
            using var json = JsonDocument.Parse(line);
            if (json.RootElement.GetProperty("event").GetString() == name) return json.RootElement.Clone();
        }

        throw new InvalidOperationException($"gossip ended without the event '{name}': {await _errors}");
    }

    /// <summary>Waits until the process ends. Returns its exit code, the rest of its output, and its errors.</summary>
    public async Task<(int Code, string Output, string Errors)> EndAsync(CancellationToken cancel)
    {
        var output = await _process.StandardOutput.ReadToEndAsync(cancel).WaitAsync(Patience, cancel);
        await _process.WaitForExitAsync(cancel).WaitAsync(Patience, cancel);
        return (_process.ExitCode, output.ReplaceLineEndings("\n"), (await _errors).ReplaceLineEndings("\n"));
    }

    public void Dispose()
    {
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
    }
}
