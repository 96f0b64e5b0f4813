using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text;
using GossipCluster.Cli.Processes;
using GossipCluster.Commands.Security;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>Runs the command line as a process.</summary>
public static class GossipCli
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    /// <summary>The gossip.dll beside the published node, if there is one, because it starts faster.</summary>
    public static string? Published =>
        ProcessCluster.Published is { } node && Path.Combine(Path.GetDirectoryName(node)!, "gossip.dll") is var file && File.Exists(file)
            ? file
            : null;

    /// <summary>The assembly of <c>gossip</c>, for a test whose node is no <see cref="ClusterNode"/>.</summary>
    public static string Binary => Published ?? typeof(NodeBinary).Assembly.Location;

    /// <summary>Runs <c>gossip</c> and waits for its exit.</summary>
    /// <param name="node">The node to connect to.</param>
    /// <param name="arguments">Command and arguments.</param>
    /// <param name="cancel">Kills the process.</param>
    public static Task<CliResult> RunAsync(ClusterNode node, IReadOnlyList<string> arguments, CancellationToken cancel = default) =>
        RunAsync(node, arguments, Patience, cancel);

    /// <summary>Runs <c>gossip</c>, and kills it if it has not exited within a time.</summary>
    public static async Task<CliResult> RunAsync(
        ClusterNode node, IReadOnlyList<string> arguments, TimeSpan within, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(node);
        using var process = Start(node, arguments);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        patience.CancelAfter(within);
        try
        {
            var (output, error) = (process.StandardOutput.ReadToEndAsync(patience.Token), process.StandardError.ReadToEndAsync(patience.Token));
            await process.WaitForExitAsync(patience.Token);
            return new CliResult(process.ExitCode, (await output).ReplaceLineEndings("\n"), (await error).ReplaceLineEndings("\n"));
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }
    }

    /// <summary>Streams the output of a long-running command. Kills it when the caller stops reading.</summary>
    /// <param name="node">The node to connect to.</param>
    /// <param name="arguments">Command and arguments.</param>
    /// <param name="cancel">Kills the process.</param>
    public static async IAsyncEnumerable<string> LinesAsync(ClusterNode node, IReadOnlyList<string> arguments, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        using var process = Start(node, arguments);
        _ = process.StandardError.ReadToEndAsync(CancellationToken.None);
        try
        {
            while (await process.StandardOutput.ReadLineAsync(cancel) is { } line) yield return line;
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }
    }

    private static Process Start(ClusterNode node, IReadOnlyList<string> arguments)
    {
        var start = new ProcessStartInfo("dotnet") { UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true, RedirectStandardInput = true };
        start.StandardOutputEncoding = start.StandardErrorEncoding = Encoding.UTF8;
        string[] target = arguments.Contains("--node", StringComparer.Ordinal) ? [] : ["--node", node.Url.AbsoluteUri.TrimEnd('/')];
        string[] all = [Binary, .. arguments, .. target];
        foreach (var argument in all) start.ArgumentList.Add(argument);
        if (node.Token is not null) start.Environment[AdminToken.Variable] = node.Token;
        var process = Platform.Start(start);
        process.StandardInput.Close();
        return process;
    }
}

/// <summary>The result of a command.</summary>
/// <param name="ExitCode">0 if it succeeded.</param>
/// <param name="Output">Standard output: text or JSON.</param>
/// <param name="Error">Standard error.</param>
public sealed record CliResult(int ExitCode, string Output, string Error);
