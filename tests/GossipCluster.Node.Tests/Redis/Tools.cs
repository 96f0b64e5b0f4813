using System.Diagnostics;

namespace GossipCluster.Node.Tests.Redis;

/// <summary>Programs that .ci/run installs.</summary>
internal static class Tools
{
    /// <summary>Returns the path of a program, or skips the test.</summary>
    public static string Require(string name)
    {
        var path = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator).Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
        Assert.SkipWhen(path is null, $"{name} is not installed. On Debian: apt-get install redis-server python3-redis");
        return path;
    }

    /// <summary>Returns what a program prints, including errors.</summary>
    public static async Task<string> RunAsync(string name, params string[] args)
    {
        using var process = Process.Start(new ProcessStartInfo(Require(name), args) { RedirectStandardOutput = true, RedirectStandardError = true, UseShellExecute = false })!;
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
