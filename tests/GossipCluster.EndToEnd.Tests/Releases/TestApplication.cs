using System.Diagnostics;
using GossipCluster.EndToEnd.Tests.Offline;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Releases;

/// <summary>A running process of GossipCluster.TestApplication, which checks its results and prints each part that has passed.</summary>
internal sealed class TestApplication : IDisposable
{
    public const string FileName = "GossipCluster.TestApplication.dll";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly Process _process;
    private readonly Task<string> _errors;

    public TestApplication(string program, string role, ClusterNode node, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [program, role, node.Url.AbsoluteUri, .. arguments])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // The process does too little to gain from compiling its methods again.
        start.Environment["DOTNET_TC_CallCountThreshold"] = "0xffff";

        // A killed process would leave the pipes of its diagnostics behind.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        _process = Platform.Start(start);
        _errors = _process.StandardError.ReadToEndAsync(Cancel);
    }

    /// <summary>The program with the packages of this tree.</summary>
    public static string OfThisTree => Path.GetFullPath(BuiltProgram.PathOf("TestApplication"));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Uses the features of the client through one node, in buckets and bucket types that begin with the name.</summary>
    public static async Task AssertClientWorksAsync(string program, ClusterNode node, string name)
    {
        using var client = new TestApplication(program, "client", node, name);
        await client.AssertPassesAsync(
            "cluster", "numbers", "collections", "values", "keys", "decisions", "errors",
            "edits", "forms", "queries", "transactions", "watching", "scans", "deletes");
    }

    /// <summary>Asserts that the process prints these parts, and then ends without an error.</summary>
    public async Task AssertPassesAsync(params string[] parts)
    {
        _process.StandardInput.Close();
        foreach (var part in parts) Assert.Equal(part, await ReadLineAsync(part));

        await _process.WaitForExitAsync(Cancel).WaitAsync(Patience, Cancel);
        Assert.True(_process.ExitCode == 0, await _errors);
    }

    /// <summary>Fails with the errors of the process if the line does not come.</summary>
    public async Task<string> ReadLineAsync(string awaited)
    {
        var reading = _process.StandardOutput.ReadLineAsync(Cancel).AsTask();
        await Task.WhenAny(reading, Task.Delay(Patience, Cancel));
        if (reading.IsCompleted && await reading is { } line) return line;

        var cause = reading.IsCompleted ? "has ended" : "hangs";
        throw new InvalidOperationException($"The application {cause} before '{awaited}'.\n{await KillAsync()}");
    }

    /// <summary>Returns what the process has logged.</summary>
    public Task<string> KillAsync()
    {
        _process.Kill();
        return _errors;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
