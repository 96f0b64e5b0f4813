using System.ComponentModel.DataAnnotations;
using System.Text;
using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Store;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Node.Dashboard;
using GossipCluster.Node.Http.Admin;
using GossipCluster.Node.Http.Cluster;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Devices;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Overview;
using GossipCluster.Node.Http.Queries;
using GossipCluster.Node.Http.Schema;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using GossipCluster.Node.Telemetry;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection.Extensions;
using HttpOptions = GossipCluster.Node.Settings.HttpOptions;

namespace GossipCluster.Node.Http;

/// <summary>The HTTP API: that of Riak's data types and its extensions. It needs an <see cref="Actors.Store.IStore"/>, an <see cref="Actors.Hosting.ICluster"/>, an <see cref="ISelfSource"/> and the other services of <see cref="NodeHost"/> among the services.</summary>
internal static class GossipClusterHttp
{
    /// <summary>Registers the services of the API and sets the limits of the server.</summary>
    /// <exception cref="ValidationException">The settings are invalid. The message lists all errors.</exception>
    public static void AddGossipClusterHttp(this IServiceCollection services, HttpOptions options)
    {
        if (options.Validate() is { Count: > 0 } errors) throw new ValidationException(string.Join(Environment.NewLine, errors));
        ExceptionCounter.Guard();
        services.AddDataEndpoints(options);
        services.AddSingleton<CommandEndpoints>();
        services.TryAddSingleton(AccessTokens.None);
        services.AddAccess();
        services.AddSingleton<Actors.Hosting.PartHealth>();
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton<RelayClient>();
        services.AddSingleton<ReadyMembers>();
        services.TryAddSingleton(provider => new MemberAddresses(provider.GetRequiredService<Actors.Store.IStore>(), directory: null, provider.GetRequiredService<TimeProvider>()));
        services.AddHostedService(provider => provider.GetRequiredService<MemberAddresses>());
        services.AddSingleton<MemberReader>().AddSingleton<OverviewEndpoints>().AddSingleton<ReplicaEndpoints>();
        services.AddSingleton<NodeUsage>().AddSingleton<SearchEndpoints>();
        services.TryAddSingleton<Actors.Profiling.RequestProfile>();
        services.AddSingleton(provider => provider.GetRequiredService<TrafficHistory>().Disk);
        services.AddSingleton<NodeTop>().AddSingleton<TopEndpoints>();
        services.AddSingleton<TrafficHistory>().AddHostedService(provider => provider.GetRequiredService<TrafficHistory>());
        services.AddRoutingCore();
        services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolverChain.Add(Answer.Options.TypeInfoResolver!));

        // A body in Zstandard can ask for a window of 8 MiB, which no limit of the node counts.
        services.AddRequestDecompression(decompression => decompression.DecompressionProviders.Remove("zstd"));
        services.AddCors(cors => cors.AddDefaultPolicy(policy => policy
            .WithOrigins([.. options.CorsOrigins]).AllowAnyMethod().AllowAnyHeader().SetPreflightMaxAge(TimeSpan.FromHours(1))
            .WithExposedHeaders(Answer.ContextHeader, Answer.CopiesHeader, Answer.NodesHeader, Answer.IgnoredHeader, "Location",
                "Retry-After", Answer.StockHeader, "ETag")));
        services.AddSingleton<FaultHandler>().AddExceptionHandler<FaultHandler>();

        // An invalid parameter is then answered with a message, not only with a status.
        services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
        INodeExtras.Installed.AddTo(services);
        services.AddLogging(logging => logging

            // Otherwise every request makes two lines.
            .AddFilter("Microsoft.AspNetCore", LogLevel.Warning)

            // While this category logs anything, every request gets an activity and a logging scope.
            .AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None)

            // The audit log reports refusals, and not each one.
            .AddFilter(typeof(TokenAuthentication).FullName, LogLevel.Warning));
        services.AddSingleton<OpenConnections>();
        services.AddOptions<KestrelServerOptions>().Configure<OpenConnections, AddressConnections, IServiceProvider>((server, connections, addresses, provider) =>
        {
            Limit(server, options);
            var certificate = provider.GetService<HttpCertificate>();
            server.ConfigureEndpointDefaults(endpoint =>
            {
                endpoint.Use(next => connection => addresses.RunAsync(connection, next));
                endpoint.Use(next => connection => connections.RunAsync(connection, next));
                endpoint.Use(next => connection => Network.FairInput.RunAsync(connection, next));
                if (provider.GetService<Redis.RedisListener>()?.TryServe(endpoint, certificate) == true) return;
                if (certificate is null) endpoint.Use(next => connection => Http2Preface.RunAsync(connection, next, options.RequestHeadersTimeout));
                else endpoint.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(certificate.Options) });
            });
        });
    }

    /// <summary>Registers the endpoints for data and bucket types, which need no server.</summary>
    public static void AddDataEndpoints(this IServiceCollection services, HttpOptions options)
    {
        services.AddSingleton(options);
        services.AddSingleton<RequestBodies>();
        services.TryAddSingleton(provider =>
        {
            var store = provider.GetRequiredService<IStore>();
            return new MemoryRoom { IsDiskShort = () => store.Status.IsDiskShort };
        });
        MemoryMetrics.Publish();
        services.AddSingleton<StoreGateway>();
        services.AddSingleton<DatatypeEndpoints>();
        services.AddSingleton<DocumentEndpoints>();
        services.AddSingleton<ListEndpoints>();
        services.AddSingleton<SchemaEndpoints>();
        services.AddSingleton<DuplicateEndpoints>();
        services.AddSingleton(
            all => new UniqueDeclarations(all.GetRequiredService<IStore>(), () => all.GetRequiredService<ICluster>().State.Ring));
        services.AddSingleton<BatchEndpoints>();
        services.AddSingleton<AtomicEndpoints>();
        services.AddSingleton(new Core.Shards.Feeds.FeedToken(options.TokenKeys));
        services.AddSingleton<WatchEndpoints>();
        services.AddSingleton<ScanLog>();
        services.AddSingleton<BucketQueries>();
        services.AddSingleton<RouteHints>();
        services.AddSingleton<QueryEndpoints>();
        services.AddSingleton<DeletionEndpoints>();
        services.AddSingleton<ClientLimits>();
        services.AddSingleton<AddressConnections>();
        services.AddSingleton<SyncEndpoints>();
        services.AddSingleton<DeviceEndpoints>();
        DeviceMetrics.Publish();
    }

    /// <summary>Adds the API to an application. Call it once, before you map endpoints of your own.</summary>
    public static void MapGossipClusterHttp(this WebApplication app)
    {
        var (services, options) = (app.Services, app.Services.GetRequiredService<HttpOptions>());
        app.UseMiddleware<OversizedBodyMiddleware>();
        if (!options.CorsOrigins.IsEmpty) app.UseCors();
        app.UseMiddleware<OriginMiddleware>();
        app.UseMiddleware<NamedNodeMiddleware>();
        app.UseMiddleware<PathMiddleware>();
        app.UseMiddleware<IgnoredParameters>();
        app.UseMiddleware<ShortcutMiddleware>();
        app.UseExceptionHandler(_ => { });
        app.UseStatusCodePages(page => ExplainStatusAsync(page.HttpContext));

        // The relay comes before decompression, so that bodies are forwarded unchanged.
        app.UseMiddleware<RelayMiddleware>();
        app.UseRequestDecompression();
        app.UseRouting();
        app.UseAuthentication();
        app.UseAuthorization();
        app.Use(Conditions.RefuseUncheckedAsync);
        app.Use(services.GetRequiredService<ClientLimits>().RunAsync);

        var data = app.MapGroup(string.Empty).WithTags("Data").Needs(Access.Read, Access.Write);
        services.GetRequiredService<DatatypeEndpoints>().Map(data);
        services.GetRequiredService<DocumentEndpoints>().Map(data);
        services.GetRequiredService<BatchEndpoints>().Map(data);
        services.GetRequiredService<AtomicEndpoints>().Map(data);
        services.GetRequiredService<WatchEndpoints>().Map(data);
        services.GetRequiredService<QueryEndpoints>().Map(data);
        services.GetRequiredService<DeletionEndpoints>().Map(data);
        services.GetRequiredService<SyncEndpoints>().Map(data);
        services.GetRequiredService<DeviceEndpoints>().Map(data);
        services.GetRequiredService<ReplicaEndpoints>().Map(data);
        services.GetRequiredService<ListEndpoints>().Map(app.MapGroup(string.Empty).WithTags("Keys and buckets").Needs(Access.Read));
        services.GetRequiredService<SearchEndpoints>().Map(app.MapGroup(string.Empty).WithTags("Keys and buckets"));
        services.GetRequiredService<SchemaEndpoints>().Map(app.MapGroup(string.Empty).WithTags("Bucket types and properties").Needs(Access.Read));
        app.MapNode();
        app.MapRuntime();
        var cluster = app.MapGroup("/cluster").WithTags("Cluster").AddEndpointFilter(RequireJsonAsync).Needs(Access.Observe);
        services.GetRequiredService<OverviewEndpoints>().Map(cluster);
        services.GetRequiredService<TopEndpoints>().Map(cluster);
        cluster.MapRing();
        cluster.MapMembers();
        cluster.MapTokens();
        cluster.MapBackup();
        cluster.MapLastBackup();
        cluster.MapRestore();
        cluster.MapLoads();
        cluster.MapPurge();
        Redis.RedisEndpoints.Map(cluster);
        app.MapGroup("/cluster").WithTags("Repair and audit").AddEndpointFilter(RequireJsonAsync).Needs(Access.Observe).MapRepairs();
        services.GetRequiredService<CommandEndpoints>().Map(app);

        app.MapDashboard();
        INodeExtras.Installed.Map(app.MapGroup(string.Empty).Needs(Access.Observe), options);
    }

    private static ValueTask<object?> RequireJsonAsync(EndpointFilterInvocationContext call, EndpointFilterDelegate next) =>
        Negotiation.AcceptsJson(call.HttpContext.Request) ? next(call) : ValueTask.FromResult<object?>(Refusal.NotAcceptable);

    /// <summary>Adds a message to errors that ASP.NET Core answers with only a status.</summary>
    private static Task ExplainStatusAsync(HttpContext http)
    {
        const string page = "<!DOCTYPE html>\n<html><head><title>404 Not Found</title></head><body><h1>Not Found</h1><p>This address does not exist. See <a href=\"/\">/</a> for a list of resources.</p></body></html>\n";
        var type = http.Features.Get<RequestPath>()?.Type;
        IResult answer = http.Response.StatusCode switch
        {
            404 when !Negotiation.WantsProblem(http.Request) => new Answer(404, "text/html", Encoding.UTF8.GetBytes(page)),
            404 => new Refusal(404, "unknown-path", "This address does not exist. See / for a list of resources."),
            405 when type is { Length: > 0 } && http.RequestServices.GetRequiredService<Actors.Store.IStore>().Schema.Find(type) is null => Refusal.UnknownType(type),
            405 => new Refusal(405, "method-not-allowed", $"This resource supports only the methods {http.Response.Headers.Allow}."),
            415 => new Refusal(415, "content-type-not-supported", "The Content-Type must be application/json."),
            var status => new Refusal(status, "bad-request", "The request is invalid."),
        };
        return answer.ExecuteAsync(http);
    }

    private static void Limit(KestrelServerOptions server, HttpOptions options)
    {
        var rate = new MinDataRate(options.BytesPerSecondMin, TimeSpan.FromSeconds(5));
        server.AddServerHeader = false;
        server.AllowAlternateSchemes = true;
        server.Limits.MaxRequestLineSize = options.RequestLineBytesMax;
        server.Limits.MaxRequestHeadersTotalSize = options.RequestHeadersBytesMax;
        server.Limits.MaxRequestHeaderCount = options.RequestHeaderCountMax;
        server.Limits.MaxRequestBodySize = Math.Max(options.BodyBytesMax, options.BatchBodyBytesMax);
        server.Limits.RequestHeadersTimeout = options.RequestHeadersTimeout;
        server.Limits.KeepAliveTimeout = options.KeepAliveTimeout;
        server.Limits.MinRequestBodyDataRate = rate;
        server.Limits.MinResponseDataRate = rate;
        server.Limits.MaxConcurrentConnections = options.ConnectionsMax + AddressConnections.Reserve;
        server.Limits.MaxConcurrentUpgradedConnections = options.ConnectionsMax;
    }
}
