using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Runtime;
using GossipCluster.Actors.Store;
using GossipCluster.Commands.Nodes;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Embedding;
using GossipCluster.Node.Http;
using GossipCluster.Node.Http.Admin;
using GossipCluster.Node.Http.Queries;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Testing;
using GossipCluster.Node.Tests.Http;
using GossipCluster.Node.Tests.Http.Cluster;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node.Tests.Released;

/// <summary>The real HTTP API. Each answer says in two more headers which route has served it, and what the code has read.</summary>
/// <remarks>Data is in a real node. Reports and feeds are a <see cref="Sample"/>, so they depend neither on timing nor on faults.</remarks>
public sealed class WatchedServer : IHttpNode, IAsyncLifetime
{
    internal const string RouteHeader = "Test-Route";
    internal const string ReadsHeader = "Test-Reads";

    private readonly PortRange _ports = PortRange.Take();
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("gossip-released");
    private WebApplication? _node;
    private WebApplication? _server;

    public Uri Address => new(_server!.Urls.Single());

    internal IEnumerable<RouteEndpoint> Endpoints =>
        _server!.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();

    public async ValueTask InitializeAsync()
    {
        var cancel = TestContext.Current.CancellationToken;
        (string, string)[] settings =
        [
            ("name", "a"), ("data", _data.FullName), ("partitions", "8"), ("profile", "local"),
            ("http", "http://127.0.0.1:0"), ("remote", $"127.0.0.1:{_ports.First}"),
        ];
        _node = NodeHost.Build(NodeSettings.Load(settings, [])!, new ExitCode(), new Embedder(NullLoggerFactory.Instance, _ => { }));
        await _node.StartAsync(cancel);
        var store = _node.Services.GetRequiredService<IStore>();
        await Eventually.EqualAsync(true, _ => Task.FromResult(store.Status.IsReady), TimeSpan.FromMinutes(2), cancel);

        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Production" });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(store).AddSingleton(_node.Services.GetRequiredService<IExports>()).AddSingleton(new WatchOptions());
        AddSamples(builder.Services);
        builder.Services.AddGossipClusterHttp(MemoryNode.Options);
        _server = builder.Build();
        _server.Use(WatchAsync);
        _server.MapGossipClusterHttp();
        await _server.StartAsync(cancel);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in ((WebApplication?[])[_server, _node]).OfType<WebApplication>())
        {
            await host.StopAsync(CancellationToken.None);
            await host.DisposeAsync();
        }

        _ports.Dispose();
        _data.Delete(recursive: true);
    }

    /// <summary>The path of a route without the constraints of its parameters.</summary>
    internal static string RouteOf(RouteEndpoint endpoint) => "/" + string.Join(
        '/',
        endpoint.RoutePattern.RawText!.Split('/', StringSplitOptions.RemoveEmptyEntries)
            .Select(part => part.Split(':') is [var name, _, ..] ? name + "}" : part));

    private void AddSamples(IServiceCollection services)
    {
        // The sample state has no other nodes, so the server sends no requests to any.
        var cluster = new MemoryCluster(8, "b");
        var state = Sample.Of<ClusterState>() with { IsProvisional = false };
        var facts = state.Nodes[0].Facts! with { Version = "0.5.0", Capabilities = Capabilities.All };
        state = state with { Nodes = [.. state.Nodes.Select(node => node with { Facts = facts })] };
        services.AddSingleton(Proxy.Of<ICluster>((call, arguments) => call.Name == "get_State" ? state : call.Invoke(cluster, arguments)));
        services.AddSingleton(new AccessTokens(() => cluster.Table, secret: null, TimeProvider.System));
        services.AddSingleton(Sample.Of<IRepairs>()).AddSingleton(Sample.Of<IAudits>()).AddSingleton(Sample.Of<IPurges>());
        services.AddSingleton(Sample.Of<IRuntime>()).AddSingleton(Sample.Of<ISelfSource>());
        services.AddSingleton(Proxy.Of<IFeeds>((_, _) => new FeedReply.Opened(FeedOfEachEvent())));

        var devFile = Path.Combine(_data.FullName, "dev.json");
        Sample.Of<DevFile>().Write(devFile);
        services.AddSingleton(new DevFileWatcher(devFile));
    }

    private static IFeedWatch FeedOfEachEvent()
    {
        var change = Sample.Of<FeedEvent>() with { HasExpired = false };
        FeedEvent[] events = [change, change with { Value = null }, change with { Value = null, HasExpired = true }];
        var batch = ValueTask.FromResult(Sample.Of<FeedBatch>() with { Events = events });
        return Proxy.Of<IFeedWatch>((call, _) => call.Name == nameof(IFeedWatch.ReadAsync) ? batch : ValueTask.CompletedTask);
    }

    private static Task WatchAsync(HttpContext http, RequestDelegate next)
    {
        List<string> reads = [];
        var request = http.Features.GetRequiredFeature<IHttpRequestFeature>();
        http.Request.Query = Proxy.Watching(http.Request.Query, name => reads.Add($"query {name}"));
        request.Headers = Proxy.Watching(request.Headers, name => reads.Add($"header {name}"));
        http.Response.OnStarting(() =>
        {
            var route = http.GetEndpoint() is RouteEndpoint endpoint ? RouteOf(endpoint) : null;

            // This route looks no name up. It takes all that the URL has, and refuses a name outside this list.
            if (route == QueryEndpoints.Route) reads.AddRange(QueryParameters.Names.Select(name => $"query {name}"));
            http.Response.Headers[RouteHeader] = route;
            http.Response.Headers[ReadsHeader] = string.Join(',', reads);
            return Task.CompletedTask;
        });
        return next(http);
    }
}
