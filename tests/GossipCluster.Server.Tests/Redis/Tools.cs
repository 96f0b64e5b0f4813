using System.Diagnostics;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Programs that .ci/run installs.</summary>
internal static class Tools
{
    /// <summary>Returns what a program prints, including errors.</summary>
    public static async Task<string> RunAsync(string name, params string[] args)
    {
        using var process = Platform.Start(
            new ProcessStartInfo(name, args) { RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false });
        try
        {
            return string.Concat(await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()).WaitAsync(TimeSpan.FromMinutes(5)));
        }
        finally
        {
            process.Kill();
        }
    }
}
