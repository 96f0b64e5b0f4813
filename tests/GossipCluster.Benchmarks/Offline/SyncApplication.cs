using System.Diagnostics;
using GossipCluster.Benchmarks.BesideCouch;
using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.MultiNode.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using static System.FormattableString;

namespace GossipCluster.Benchmarks.Offline;

/// <summary>The application between devices and nodes, with the default limits. It is a process, so its CPU time is known.</summary>
internal sealed class SyncApplication(Process process, int port) : IDisposable
{
    public const string Command = "offline-application";
    public const string BucketType = "shops";

    public int Port => port;

    public TimeSpan Cpu => process.TotalProcessorTime;

    public static async Task<SyncApplication> StartAsync(GossipStore store)
    {
        var nodes = Enumerable.Range(0, DocumentStore.NodeCount).Select(node => store.UrlOf(node).AbsoluteUri);
        var started = Platform.Start(new ProcessStartInfo("dotnet", [typeof(SyncApplication).Assembly.Location, Command, .. nodes])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });
        var url = await started.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("The application did not start.");
        return new SyncApplication(started, new Uri(url).Port);
    }

    /// <summary>Prints its address, and serves until its input ends.</summary>
    public static async Task ServeAsync(string[] nodes)
    {
        using var store = new GossipClusterClient(nodes);
        await store.CreateAtomicTypeAsync(BucketType, "document");

        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        await using var app = builder.Build();
        var options = new OfflineEndpointOptions { Store = store, UserName = http => http.Request.Headers.Authorization };
        app.MapGossipOffline("/sync", BucketType, AccessOf, options);
        await app.StartAsync();

        Console.WriteLine(app.Urls.Single());
        await Task.Factory.StartNew(Console.In.ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>A client with connections of its own, which asks for no compression.</summary>
    public static HttpClient ClientOf(int port, string user) => new(new SocketsHttpHandler { UseProxy = false, UseCookies = false })
    {
        BaseAddress = new Uri(Invariant($"http://127.0.0.1:{port}")),
        DefaultRequestHeaders = { Authorization = new("Bearer", user) },
    };

    public void Dispose()
    {
        process.Kill();
        process.Dispose();
    }

    private static OfflineAccess AccessOf(OfflineRequest request)
    {
        if (request.Bucket != JobFleet.Bucket) return OfflineAccess.Write;

        var user = request.UserName["Bearer ".Length..];
        return OfflineAccess.Write.Where<Job>(job => job.Assignee == user).HandingOver();
    }
}
