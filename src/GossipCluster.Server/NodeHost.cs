using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Akka.Configuration;
using GossipCluster.Actors.Membership;
using GossipCluster.Actors.Metadata;
using GossipCluster.Actors.Storage.Service;
using GossipCluster.Core.Causality;
using GossipCluster.Node.Http;
using GossipCluster.Node.Logging;
using GossipCluster.Node.Network;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Testing;
using Microsoft.Extensions.Logging.Console;

namespace GossipCluster.Node;

/// <summary>The host of one node: logging, the ActorSystem (<see cref="NodeRuntime"/>) and HTTP. It stops them in order.</summary>
/// <remarks>
/// On a stop, HTTP accepts no more requests and finishes those that it has. Then CoordinatedShutdown runs: the node's actors write pending data and close the storage, the node
/// leaves Akka.Cluster, and the ActorSystem ends. Only durable writes are acknowledged, so even an interrupted stop loses none.
/// </remarks>
internal static partial class NodeHost
{
    /// <summary>The name of every node's ActorSystem. It is part of the node's address, so it must be the same on all nodes.</summary>
    public const string SystemName = "gossip-cluster";

    // The bytes that a connection receives before the node reads them. No limit counts these bytes, and Kestrel's default is 1 MiB.
    private const int ReadAheadBytesMax = 64 << 10;

    /// <summary>The time limit of a stop: longer than all phases of CoordinatedShutdown in akka.conf plus the time for handoff.</summary>
    public static TimeSpan StopTimeoutOf(NodeSettings settings) => TimeSpan.FromSeconds(90) + settings.Repair.HandoffOnStop;

    /// <summary>Creates a node that can be started.</summary>
    /// <param name="settings">Validated settings.</param>
    /// <param name="exit">Receives the exit code if it is not 0.</param>
    /// <param name="embedder">The application in which the node runs; null if the node has its own process.</param>
    /// <param name="adapt">Changes the host before it is built. Tests that run several nodes in one process give each its own log.</param>
    public static WebApplication Build(
        NodeSettings settings, ExitCode exit, IEmbedder? embedder = null, Action<WebApplicationBuilder>? adapt = null)
    {
        Actors.Hosting.NodeModules.Register();
        var options = settings.Options;
        var http = WithPort(new Uri(options.Http));
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions
        {
            ContentRootPath = AppContext.BaseDirectory,
            EnvironmentName = Environments.Production,

            // Watching appsettings.json takes an inotify instance. Linux allows 128 for a user, whom many containers may share.
            Args = ["--hostBuilder:reloadConfigOnChange=false"],
        });
        var clock = new Actors.Links.ClusterClock(TimeProvider.System);
        builder.Services.AddSingleton(clock).AddSingleton<TimeProvider>(clock);
        ConfigureLogging(builder.Logging, options.LogFormat);
        if (embedder is null) Http.Server.INodeExtras.Installed.AddExport(builder.Services, options.Name);
        else embedder.Configure(builder);
        builder.WebHost.UseUrls([http.GetLeftPart(UriPartial.Authority), .. Redis.RedisListener.UrlsOf(options)]);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.AddServerHeader = false);
        builder.WebHost.UseSockets(sockets => (sockets.UnsafePreferInlineScheduling, sockets.WaitForDataBeforeAllocatingBuffer) = (embedder is null, false));
        builder.WebHost.UseSockets(sockets => sockets.MaxReadBufferSize = ReadAheadBytesMax);
        SocketBuffers.Use(builder.Services);
        OpenFiles.Guard(builder.Services, OpenFiles.KeptFromClients);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = StopTimeoutOf(settings));

        var directory = new ClusterDirectory(NodeName.Of(options.Name), options.PartitionsOfNewCluster);
        builder.Services.AddSingleton(settings).AddSingleton(options).AddSingleton(exit);
        builder.Services.AddSingleton(directory).AddSingleton<Actors.Store.ISchema>(directory);
        var watch = Actors.Configuration.HoconOptions.Read<Actors.Feeds.WatchOptions>(settings.Config, []);
        var store = new Actors.Store.NodeStore(directory, watch) { Profile = new(clock) };
        builder.Services.AddSingleton(store.Profile).AddSingleton(store.Sizes);
        builder.Services.AddSingleton(store).AddSingleton(StoreFor(store, settings.Testing.Mutant)).AddSingleton(watch);
        builder.Services.AddSingleton(store.Feeds).AddSingleton(store.Repairs).AddSingleton(store.Audits).AddSingleton(store.Exports);
        builder.Services.AddSingleton(store.Purges);
        var cluster = new Actors.Hosting.NodeCluster(directory, store);
        builder.Services.AddSingleton(cluster).AddSingleton<Actors.Hosting.ICluster>(cluster);
        builder.Services.AddSingleton<Http.Admin.ISelfSource, SelfSource>();
        builder.Services.AddSingleton<Http.Overview.INodeCapacities, NodeCapacities>();
        var runtime = new Actors.Runtime.NodeRuntimeView(TimeProvider.System);
        builder.Services.AddSingleton(runtime).AddSingleton<Actors.Runtime.IRuntime>(runtime);
        builder.Services.AddSingleton(services => new Http.Server.MemberAddresses(services.GetRequiredService<Actors.Store.IStore>(), options.Data, TimeProvider.System));
        if (options.HttpCertificate.Length > 0)
        {
            builder.Services.AddSingleton(services => new HttpCertificate(
                options.HttpCertificate, options.HttpKey, TimeProvider.System, services.GetRequiredService<ILoggerFactory>().CreateLogger("gossip/http")));
        }

        builder.Services.AddSingleton(new AccessTokens(() => directory.Table, settings.NeedsTokens ? settings.Secret : null, clock));
        builder.Services.AddGossipClusterHttp(settings.Http with { AnswersOnLoop = embedder is null });
        builder.Services.AddSingleton<Redis.Notifications.EventSetting>();
        if (options.Redis.Length > 0) Redis.RedisListener.AddTo(builder.Services);
        if (settings.Testing.LinkFaults) builder.Services.AddSingleton<LinkFaults>();
        if (Environment.GetEnvironmentVariable(Commands.Nodes.DevFile.Variable) is { Length: > 0 } devFile)
            builder.Services.AddSingleton(new DevFileWatcher(devFile)).AddHostedService(services => services.GetRequiredService<DevFileWatcher>());
        if (options.Parent > 0) builder.Services.AddHostedService<ParentWatch>();

        // Registered before the HTTP server, which the builder adds, so that the actors start first and stop last.
        builder.Services.AddSingleton(services => new NodeRuntime(services, http));
        builder.Services.AddHostedService(services => services.GetRequiredService<NodeRuntime>());

        adapt?.Invoke(builder);
        var app = builder.Build();
        Configure(store.Profile.Slow, settings, app.Services.GetRequiredService<ILoggerFactory>());
        if (options.Open) SayOpen(app.Services.GetRequiredService<ILogger<NodeRuntime>>());
        if (embedder is not null) app.Use(embedder.Receive);
        app.Use(next => request => SetDate(request, clock, next));
        app.MapGossipClusterHttp();
        if (settings.Testing.LinkFaults) app.MapLinkFaults();
        if (settings.Damage.Enabled) app.MapDamage();
        return app;
    }

    /// <summary>The Akka configuration: the settings, and values that follow from the options.</summary>
    public static Config AkkaConfig(NodeSettings settings)
    {
        var options = settings.Options;
        _ = HostPort.TryParse(options.Remote, out var remote);
        var bind = options.RemoteBind.Length == 0 ? remote
            : HostPort.TryParse(options.RemoteBind, out var address) ? address
            : new HostPort(options.RemoteBind, remote.Port);

        return ConfigurationFactory.ParseString(string.Create(CultureInfo.InvariantCulture, $$"""
            akka.coordinated-shutdown.phases.service-stop.timeout = {{30 + (int)settings.Repair.HandoffOnStop.TotalSeconds}}s
            akka.cluster.roles = ["{{MemberRoles.Of(NodeName.Of(options.Name))}}"]
            akka.remote.dot-netty.tcp {
              transport-class = "{{typeof(NodeTransport).AssemblyQualifiedName}}"
              hostname = "{{bind.Host}}"
              port = {{bind.Port}}
              public-hostname = "{{remote.Host}}"
              public-port = {{remote.Port}}
              applied-adapters = [{{(settings.Testing.LinkFaults ? "trttl" : string.Empty)}}]

              # TCP resends a handshake that a cut has swallowed, but this adapter does not. So a long wait would be in vain.
              {{(settings.Testing.LinkFaults ? "connection-timeout = 3s" : string.Empty)}}
            }
            """)).WithFallback(StorageConfig.Hocon(settings.Storage)).WithFallback(settings.Config);
    }

    /// <summary>The store that HTTP uses. Tests can replace it by one that breaks a guarantee on purpose.</summary>
    private static Actors.Store.IStore StoreFor(Actors.Store.NodeStore store, Actors.Testing.Mutant mutant) =>
        mutant == Actors.Testing.Mutant.None ? store : new Actors.Testing.MutantStore(store, mutant);

    /// <summary>Clients date their idempotency keys by this header, which Kestrel takes from the machine's clock.</summary>
    private static Task SetDate(HttpContext http, Actors.Links.ClusterClock clock, RequestDelegate next)
    {
        if (clock.MachineAhead is not null) http.Response.GetTypedHeaders().Date = clock.GetUtcNow();
        return next(http);
    }

    private static void Configure(Actors.Profiling.SlowLog slow, NodeSettings settings, ILoggerFactory loggers)
    {
        slow.Threshold = Actors.Configuration.HoconOptions.Read<Core.Shards.Hosting.ShardOptions>(settings.Config, []).SlowRequestTime;
        slow.Observer = new SlowRequestLogger(settings.Options.Name, loggers.CreateLogger("gossip/requests")).Note;
    }

    private static void ConfigureLogging(ILoggingBuilder logging, string format)
    {
        logging.ClearProviders();
        logging.AddConsole(console => console.FormatterName = LogLine.FormatterOf(format));
        logging.AddConsoleFormatter<LineFormatter, ConsoleFormatterOptions>();
        logging.AddConsoleFormatter<JsonFormatter, ConsoleFormatterOptions>();
        logging.SetMinimumLevel(LogLevel.Information);
        logging.AddFilter("Microsoft", LogLevel.Warning);
        logging.AddFilter("System", LogLevel.Warning);
        logging.AddFilter("Microsoft.Hosting.Lifetime", LogLevel.Warning);

        // The caller reports a failed start.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.Critical);
    }

    /// <summary>Replaces port 0 by a free port now, because the node sends its HTTP address to other nodes.</summary>
    private static Uri WithPort(Uri http)
    {
        if (http.Port != 0) return http;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return new UriBuilder(http) { Port = ((IPEndPoint)listener.LocalEndpoint).Port }.Uri;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Everybody who reaches this node may read and change all data, because the setting 'open' is on. To close it: docs/operate/security.md")]
    private static partial void SayOpen(ILogger log);
}

/// <summary>The exit code of the process.</summary>
internal sealed class ExitCode
{
    /// <summary>A clean stop.</summary>
    public const int Clean = 0;

    /// <summary>A failure that validation of the options cannot find, such as a port in use or a missing disk.</summary>
    public const int Failed = 1;

    /// <summary>Invalid options.</summary>
    public const int BadOptions = 2;

    /// <summary>The data directory or the seeds belong to another cluster, or another node of the cluster has the same name. The same start would fail again.</summary>
    public const int AnotherCluster = 3;

    /// <summary>The exit code that the process returns.</summary>
    public int Value { get; set; }
}
