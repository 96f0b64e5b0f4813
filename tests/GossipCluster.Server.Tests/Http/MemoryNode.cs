using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GossipCluster.Actors.Feeds;
using GossipCluster.Actors.Runtime;
using GossipCluster.Actors.Store;
using GossipCluster.Commands.Security;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Operations;
using GossipCluster.Core.Shards.Purging;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Node.Http;
using GossipCluster.Node.Http.Admin;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;
using GossipCluster.Node.Tests.Http.Cluster;
using GossipCluster.Node.Tests.Http.Data;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace GossipCluster.Node.Tests.Http;

/// <summary>The whole HTTP server on a loopback port, with a store in memory.</summary>
public sealed class MemoryNode : IHttpNode, IAsyncLifetime
{
    private readonly HttpOptions _options;
    private WebApplication? _app;

    public MemoryNode()
        : this(Options)
    {
    }

    internal MemoryNode(HttpOptions options) => _options = options;

    public Uri Address { get; private set; } = null!;

    internal static HttpOptions Options { get; } = new() { TokenKeys = new TokenKeys("the secret of all tests"u8.ToArray()) };

    internal MemoryCluster Cluster { get; init; } = new(16, "b", "c", "d");

    internal MemoryRepairs Repairs { get; } = new();

    internal MemoryStore Store { get; } = new(TimeProvider.System);

    /// <summary>The HTTP addresses of the other members.</summary>
    internal MemberAddresses Members => _app!.Services.GetRequiredService<MemberAddresses>();

    /// <summary>The cluster secret; null for a node that asks for no tokens.</summary>
    internal ClusterSecret? Secret { get; init; }

    /// <summary>The certificate for HTTPS; null for HTTP.</summary>
    internal HttpCertificate? Certificate { get; init; }

    internal IServiceProvider Services => _app!.Services;

    /// <summary>All endpoints of the application.</summary>
    internal IReadOnlyList<Endpoint> Endpoints => _app!.Services.GetRequiredService<EndpointDataSource>().Endpoints;

    /// <summary>The memory that the HTTP server assumes; null for the real amount.</summary>
    internal MemoryRoom? Room { get; init; }

    /// <summary>Replaces services of the HTTP server.</summary>
    internal Action<IServiceCollection>? Replace { get; init; }

    /// <summary>The bytes of large request bodies that the HTTP server holds now.</summary>
    internal long BodiesBytes => _app!.Services.GetRequiredService<RequestBodies>().Bytes;

    public async ValueTask InitializeAsync()
    {
        // Each server compiles all its routes, so quick tests share one as a fixture.
        LongTests.RequireUnlessQuick();
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = "Production" });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls($"{(Certificate is null ? "http" : "https")}://127.0.0.1:0");
        if (Certificate is not null) builder.Services.AddSingleton(Certificate);
        builder.Services.AddSingleton<IStore>(Store);
        builder.Services.AddSingleton<Actors.Hosting.ICluster>(Cluster);
        builder.Services.AddSingleton<IRepairs>(Repairs);
        builder.Services.AddSingleton<ISelfSource>(new MemorySelf());
        var absent = new NotReadyNode();
        builder.Services.AddSingleton<IAudits>(absent).AddSingleton<IExports>(absent).AddSingleton<IRuntime>(absent)
            .AddSingleton<IFeeds>(absent).AddSingleton<IPurges>(absent).AddSingleton(new WatchOptions());
        if (Room is not null) builder.Services.AddSingleton(Room);
        builder.Services.AddSingleton(new AccessTokens(() => Cluster.Table, Secret, TimeProvider.System));
        builder.Services.AddGossipClusterHttp(_options);
        Replace?.Invoke(builder.Services);
        _app = builder.Build();
        _app.MapGossipClusterHttp();
        await _app.StartAsync(TestContext.Current.CancellationToken);
        Address = new Uri(_app.Urls.Single());
    }

    public async ValueTask DisposeAsync()
    {
        if (_app is not null) await _app.DisposeAsync();
    }
}

/// <summary>A node that was started once, with half of its disk free.</summary>
internal sealed class MemorySelf : ISelfSource
{
    public SelfFacts Read() => new("gossip", 7, "5ec2e7", [DateTimeOffset.UnixEpoch]) { DataFolder = "/data", Disk = (50, 100), HintBytesMax = 1000 };
}

/// <summary>The parts of a node that has not started its actors: it has no audits, no feeds and no ActorSystem.</summary>
internal sealed class NotReadyNode : IAudits, IExports, IRuntime, IFeeds, IPurges
{
    public SystemState? System => null;

    public MembershipState? Membership => null;

    public ValueTask<NodeAudits?> AuditsAsync(CancellationToken cancel) => ValueTask.FromResult<NodeAudits?>(null);

    public ValueTask<NodeAudits?> AuditNowAsync(TimeSpan wait, CancellationToken cancel) => ValueTask.FromResult<NodeAudits?>(null);

    public ValueTask<bool> DamageAsync(Key key, int n, DamageKind? kind, bool onDisk) => ValueTask.FromResult(false);

    public async IAsyncEnumerable<ExportPart?> ExportAsync(
        ReplicaAddress replica, ImmutableArray<UInt128> known, bool withDevices, [EnumeratorCancellation] CancellationToken cancel)
    {
        await Task.CompletedTask;
        yield return null;
    }

    public ValueTask<NodeInvariants?> CheckInvariantsAsync(TimeSpan wait, CancellationToken cancel) => ValueTask.FromResult<NodeInvariants?>(null);

    public ValueTask<PurgeWait?> AdvanceAsync(Guid purge, PurgeStep purgeStep, CancellationToken cancel) => default;

    public ActorTree? Actors(string path, int depth, int countMax) => null;

    public DownReply Down(string? member, bool isForced) => new DownReply.Unavailable();

    public async IAsyncEnumerable<MembershipEvent> EventsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        await Task.CompletedTask;
        yield break;
    }

    public FeedReply Watch(FeedRequest request) => new FeedReply.Unavailable("This node is starting.", TimeSpan.FromSeconds(1));
}
