using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Packaging.Tests;

/// <summary>Runs programs until they exit.</summary>
internal static class Command
{
    // Building the image takes minutes, and several times as long beside other tests.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(20);

    /// <summary>The exit code and all output.</summary>
    public static async Task<(int Code, string Output)> RunAsync(IReadOnlyList<string> command, string? folder = null, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo(command[0]) { UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = folder ?? Repository.Folder };
        foreach (var argument in command.Skip(1)) start.ArgumentList.Add(argument);
        if (environment is not null)
        {
            start.Environment.Clear();
            foreach (var (name, value) in environment) start.Environment[name] = value;
        }

        using var turn = command is ["dotnet", "build" or "pack", ..] ? ClusterTurn.ForCompiler() : null;
        using var process = Platform.Start(start);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            var (output, errors) = (process.StandardOutput.ReadToEndAsync(patience.Token), process.StandardError.ReadToEndAsync(patience.Token));
            await process.WaitForExitAsync(patience.Token);
            return (process.ExitCode, await output + await errors);
        }
        finally
        {
            if (!process.HasExited) process.Kill(entireProcessTree: true);
        }
    }

    /// <summary>Runs a program. If the exit code is not 0, fails with the output.</summary>
    public static async Task<string> SucceedAsync(IReadOnlyList<string> command, string? folder = null, IReadOnlyDictionary<string, string>? environment = null)
    {
        var (code, output) = await RunAsync(command, folder, environment);
        Assert.True(code == 0, $"{string.Join(' ', command)} ended with exit code {code}:\n{output}");
        return output;
    }
}
