using System.Net;
using System.Net.Sockets;
using GossipCluster.Commands.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Yarp.ReverseProxy.Forwarder;

namespace GossipCluster.Cli.Dev;

/// <summary>Serves the dashboard's buttons for faults, and forwards all other requests to a running node. So the page works whichever node is killed.</summary>
internal sealed class DevServer(IReadOnlyList<DevNode> nodes, string file, TimeSpan latency, Func<DevNode, Task> start) : IAsyncDisposable
{
    private readonly HttpMessageInvoker _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, UseProxy = false });
    private readonly Lock _gate = new();
    private CancellationTokenSource _forwarded = new();
    private WebApplication? _app;
    private volatile DevNode _target = nodes[0];

    public string Dashboard => $"{_app?.Urls.Single()}/dashboard";

    private IEnumerable<IGrouping<string, DevNode>> Regions =>
        nodes.Where(node => node.Region is not null).GroupBy(node => node.Region!, StringComparer.Ordinal);

    /// <summary>Listens on this port of the loopback address, or on another one if it is in use.</summary>
    public async Task StartAsync(int port)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Loopback, port));
        builder.Services.AddHttpForwarder().AddSingleton<IHostLifetime, NoLifetime>();
        _app = builder.Build();
        _app.Run(ServeAsync);
        try
        {
            await _app.StartAsync(CancellationToken.None);
        }
        catch (Exception failed) when (failed is IOException or SocketException && port != 0)
        {
            await _app.DisposeAsync();
            await StartAsync(0);
        }

        WriteFile();
    }

    public async ValueTask DisposeAsync()
    {
        if (_app is not null) await _app.DisposeAsync();
        _http.Dispose();
        _forwarded.Dispose();
    }

    private async Task ServeAsync(HttpContext http)
    {
        var answer = (http.Request.Method, http.Request.Path.Value!.Split('/')) switch
        {
            _ when IsForeign(http.Request) => Results.Text("Only the dashboard on this machine may use this address.", statusCode: 403),
            ("GET", [_, ""]) => Results.Redirect("dashboard"),
            ("GET", [_, "dev"]) => State(),
            ("POST", [_, "dev", var name, var action]) => await ActAsync([.. nodes.Where(node => node.Name == name || name == "all")], action),
            ("POST", [_, "dev", "regions", var name, ("cut" or "heal") and var action]) => CutRegion(name, action == "cut"),
            _ => await ForwardAsync(http),
        };
        await answer.ExecuteAsync(http);
    }

    /// <summary>Pages of other sites must not kill nodes, not even with a host name that resolves to this machine.</summary>
    private static bool IsForeign(HttpRequest request) =>
        request.Host.Host is not ("127.0.0.1" or "localhost") || (request.Headers.Origin.Count > 0 && request.Headers.Origin != $"http://{request.Host}");

    private IResult State() => Results.Json(new
    {
        can_pause = !OperatingSystem.IsWindows(),
        writing = nodes.Any(node => node.GetsWrites),
        nodes = nodes.Select(node => new { name = node.Name, running = node.IsRunning, paused = node.IsPaused, cut = node.IsCutOff }),
        regions = Regions.Select(region => new { name = region.Key, cut = region.First().IsRegionCutOff }),
    });

    private async Task<IResult> ActAsync(DevNode[] chosen, string action)
    {
        if (chosen.Length == 0) return Results.Text("There is no such node.", statusCode: 404);
        foreach (var node in chosen)
        {
            switch (action)
            {
                case "kill": await node.KillAsync(); break;
                case "start": await start(node); break;
                case "pause" or "resume" when !OperatingSystem.IsWindows(): node.SetPaused(action == "pause"); break;
                case "cut" or "heal": node.IsCutOff = action == "cut"; break;
                case "start-writes" or "stop-writes": node.GetsWrites = action == "start-writes"; break;
                default: return Results.Text("There is no such action.", statusCode: 404);
            }
        }

        // A paused node would keep the page waiting.
        if (_target.IsPaused) await Interlocked.Exchange(ref _forwarded, new CancellationTokenSource()).CancelAsync();
        WriteFile();
        return State();
    }

    private IResult CutRegion(string name, bool isCutOff)
    {
        // The server does not decode a slash in a name.
        var region = Regions.FirstOrDefault(one => one.Key == Uri.UnescapeDataString(name));
        if (region is null) return Results.Text("There is no such region.", statusCode: 404);
        foreach (var node in region) node.IsRegionCutOff = isCutOff;
        WriteFile();
        return State();
    }

    private void WriteFile()
    {
        lock (_gate)
        {
            DevRegion[] regions = [.. Regions.Select(region => new DevRegion(PortsOf(region), region.First().IsRegionCutOff))];
            new DevFile(Dashboard, PortsOf(nodes.Where(node => node.IsCutOff))) { Regions = regions, Latency = latency }.Write(file);
        }

        static int[] PortsOf(IEnumerable<DevNode> chosen) => [.. chosen.Select(node => node.Process.Settings.RemotePort)];
    }

    private async Task<IResult> ForwardAsync(HttpContext http)
    {
        // Stays with one node while it runs, because a restarted node is not ready at once.
        if (nodes.Prepend(_target).FirstOrDefault(node => node is { IsRunning: true, IsPaused: false }) is not { } target) return NoNode(http);
        _target = target;
        http.Response.Headers["GossipCluster-Dev"] = "true";
        await using var abort = _forwarded.Token.Register(http.Abort);
        var forwarder = http.RequestServices.GetRequiredService<IHttpForwarder>();
        await forwarder.SendAsync(http, target.Url, _http, ForwarderRequestConfig.Empty, (_, request) =>
        {
            // A parsed path would lose dots and escaped characters in keys.
            request.RequestUri = new Uri(target.Url + http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
            request.Headers.Remove("Origin");
            return ValueTask.CompletedTask;
        });
        return Results.Empty;
    }

    /// <summary>The page comes from a node, so without any node it cannot be loaded again.</summary>
    private static IResult NoNode(HttpContext http) =>
        Results.Text(http.Request.Path == "/dashboard" ? "All nodes are stopped or paused. To start them: gossip dev start" : "All nodes are stopped or paused.", statusCode: 503);

    /// <summary>The command handles signals itself.</summary>
    private sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
