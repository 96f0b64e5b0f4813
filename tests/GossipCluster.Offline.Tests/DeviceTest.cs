using System.Diagnostics;
using System.Net;
using System.Reflection;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Extensions;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace GossipCluster.Offline.Tests;

/// <summary>Gives each test a folder, and a web application with a node in memory. Devices use the bucket <c>shop</c>.</summary>
public abstract class DeviceTest : IAsyncLifetime
{
    private readonly Dictionary<string, OfflineCopy> _copies = [];
    private readonly WebApplication _app;

    protected DeviceTest(Action<ListenOptions>? listen = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => listen?.Invoke(port)));
        builder.Services.AddRoutingCore().AddSingleton(Node.Client);
        _app = builder.Build();
        Http = new HttpClient(Link);
    }

    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    protected static string Repository =>
        typeof(DeviceTest).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "Repository").Value!;

    protected string Folder { get; } = Directory.CreateTempSubdirectory("gossip-offline-").FullName;

    protected InMemoryNode Node { get; } = new();

    protected Link Link { get; } = new();

    protected HttpClient Http { get; }

    protected string? User { get; set; } = "ann";

    protected OfflineAccess Access { get; set; } = OfflineAccess.Write;

    protected virtual Func<OfflineFailure, CancellationToken, Task>? OnFailedChange => null;

    protected string Url => _app.Urls.Single();

    protected DocumentType Cluster => new(Node.Client, "shops");

    public async ValueTask InitializeAsync()
    {
        var options = new OfflineEndpointOptions { UserName = _ => User, RequestsPerSecond = 10_000, OnFailedChange = OnFailedChange };
        _app.MapGossipOffline("/sync", "shops", _ => Access, options);
        await Node.Client.CreateAtomicTypeAsync("shops", "document", Cancel);
        await _app.StartAsync(Cancel);
        Http.BaseAddress = new Uri(Url);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var copy in _copies.Values) await copy.DisposeAsync();
        Http.Dispose();
        await _app.DisposeAsync();
        Node.Dispose();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected static Task CountAsync(OfflineBucket shop, int by = 1) =>
        shop.UpdateOrCreateAsync("totals", new Totals(0), change => change.Increment(totals => totals.Count, by), Cancel);

    protected static int? CountIn(OfflineBucket shop) => shop.All<Totals>("totals").SingleOrDefault()?.Count;

    protected static Task UntilAsync(Func<bool> condition) =>
        Eventually.EqualAsync(true, _ => Task.FromResult(condition()), TimeSpan.FromMinutes(1), Cancel);

    protected static Task<GossipClusterException> FailingSyncAsync(OfflineBucket shop) =>
        Assert.ThrowsAsync<GossipClusterException>(() => shop.SyncAsync(Cancel));

    protected static Process Launch(params string[] command) =>
        Platform.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, UseShellExecute = false });

    /// <summary>Runs a program that must succeed, and returns the lines of its output.</summary>
    protected static async Task<string[]> RunAsync(params string[] command)
    {
        using var process = Launch(command);
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync(Cancel).WaitAsync(TimeSpan.FromMinutes(20), Cancel);
            await process.WaitForExitAsync(Cancel);
            Assert.True(process.ExitCode == 0, output);
            return output.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    protected string PathOf(string device = "till") => Path.Combine(Folder, $"{device}.db");

    protected OfflineCopy CopyOf(string device = "till") => _copies[device];

    /// <summary>Starts or restarts a device. Without options, it syncs only on request.</summary>
    protected async Task<OfflineBucket> StartAsync(string device = "till", OfflineOptions? options = null)
    {
        if (_copies.Remove(device, out var old)) await old.DisposeAsync();
        _copies[device] = await OfflineCopy.OpenAsync(PathOf(device), Http, options ?? new() { SyncsInBackground = false }, Cancel);
        return _copies[device].Bucket("shop");
    }

    protected async Task<OfflineBucket> StartSyncedAsync(string device = "till", OfflineOptions? options = null)
    {
        var shop = await StartAsync(device, options);
        await shop.SyncAsync(Cancel);
        return shop;
    }

    protected Task StoreAsync(string key, string json) => Cluster.PutAsync("shop", key, JsonNode.Parse(json), cancel: Cancel);

    protected async Task<string?> StoredAsync(string key) =>
        await Cluster.ReadAsync("shop", key, cancel: Cancel) is { Exists: true } read ? read.Value.GetRawText() : null;
}
