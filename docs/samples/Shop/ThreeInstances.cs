using System.Diagnostics;

namespace Shop;

/// <summary>Starts this program three times. In production, your service manager does that.</summary>
internal static class ThreeInstances
{
    /// <summary>Returns when all instances have ended. Ctrl-C reaches all of them.</summary>
    /// <param name="args">Passed to each instance. <c>--port</c> is the first of six ports; default: 5001.</param>
    public static async Task RunAsync(string[] args)
    {
        var port = new ConfigurationBuilder().AddCommandLine(args).Build().GetValue("port", 5001);
        string[] remotes = [.. Enumerable.Range(port + 3, 3).Select(remote => $"127.0.0.1:{remote}")];
        Console.CancelKeyPress += (_, key) => key.Cancel = true;
        await Task.WhenAll(remotes.Select(async (remote, i) =>
        {
            var (name, url) = ($"shop{i + 1}", $"http://127.0.0.1:{port + i}");
            using var instance = Process.Start("dotnet",
            [
                typeof(ThreeInstances).Assembly.Location, $"--urls={url}", "--Logging:LogLevel:Default=Warning", "--Logging:LogLevel:Microsoft.Hosting.Lifetime=Information",
                $"--GossipCluster:Name={name}", $"--GossipCluster:Data=gossip-data/{name}", $"--GossipCluster:Remote={remote}", $"--GossipCluster:Seeds={string.Join(',', remotes)}", .. args,
            ]);
            Console.WriteLine($"{name} {url} pid {instance.Id}");
            await instance.WaitForExitAsync();
        }));
    }
}
