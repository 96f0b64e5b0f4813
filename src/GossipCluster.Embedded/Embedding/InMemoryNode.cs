using GossipCluster.Actors.Hosting;
using GossipCluster.Actors.Testing;
using GossipCluster.Client;
using GossipCluster.Core.Causality;
using GossipCluster.Node.Embedding;
using GossipCluster.Node.Http;
using GossipCluster.Node.Http.Admin;
using GossipCluster.Node.Http.Data;
using GossipCluster.Node.Http.Devices;
using GossipCluster.Node.Http.Messages;
using GossipCluster.Node.Http.Queries;
using GossipCluster.Node.Http.Schema;
using GossipCluster.Node.Http.Server;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;

namespace GossipCluster.Node;

/// <summary>A single node for unit tests, without disk and network. It runs the same code for data types and requests as a real node.</summary>
/// <example><code>
/// using var node = new InMemoryNode();
/// var shop = new Shop(node.Client);
/// node.FailsWith = Failure.NoAnswer;
/// </code></example>
public sealed class InMemoryNode : IDisposable
{
    private readonly TimeProvider _clock;
    private readonly MemoryParts _parts;
    private readonly GossipClusterClient _client;
    private readonly ServiceProvider _services;

    /// <summary>Starts a node without data.</summary>
    /// <param name="clock">Decides when keys expire and leases end. Default: the system's clock.</param>
    public InMemoryNode(TimeProvider? clock = null)
    {
        _clock = clock ?? TimeProvider.System;
        _parts = new MemoryParts(_clock);
        _services = CreateServices();
        Api = new PathMiddleware(ServeAsync).InvokeAsync;
        _client = InProcessHandler.ClientOf(() => new Faults(this, new InProcessHandler(Api)), _clock);
    }

    /// <summary>Reads and writes the data.</summary>
    public IGossipCluster Client => _client;

    /// <summary>How all new requests fail; null if they succeed. Open watches continue.</summary>
    /// <value>
    /// <see cref="Failure.Refused"/> answers 401. With <see cref="Failure.NoAnswer"/>, writes are applied and their answers are lost. Other failures change no data.
    /// </value>
    public Failure? FailsWith { get; set; }

    internal RequestDelegate Api { get; }

    internal Actors.Store.ISchema Schema => _parts;

    internal Actors.Store.UniqueDeclarations Declarations => Get<Actors.Store.UniqueDeclarations>();

    /// <inheritdoc/>
    public void Dispose()
    {
        _client.Dispose();
        _parts.Dispose();
        _services.Dispose();
    }

    private ServiceProvider CreateServices()
    {
        var services = new ServiceCollection()
            .AddSingleton(_clock)
            .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton<AuditLog>()
            .AddSingleton<Actors.Store.IStore>(_parts.Store)
            .AddSingleton(_parts.Store.Feeds)
            .AddSingleton<Actors.Feeds.WatchOptions>()
            .AddSingleton<ICluster>(_ => new NodeCluster(new Actors.Metadata.ClusterDirectory(NodeName.Of(_parts.Store.Status.Name), 1), _parts.Store))
            .AddSingleton<IHostApplicationLifetime>(_ => new ApplicationLifetime(NullLogger<ApplicationLifetime>.Instance));
        services.AddDataEndpoints(new HttpOptions { TokenKeys = new TokenKeys(Guid.NewGuid().ToByteArray()) });
        return services.BuildServiceProvider();
    }

    /// <summary>Serves the requests of <see cref="IGossipCluster"/>. The routing of ASP.NET Core would take longer to start than everything else.</summary>
    private async Task ServeAsync(HttpContext http)
    {
        (http.RequestServices, http.User) = (_services, Caller.Anybody);
        http.Response.GetTypedHeaders().Date = _clock.GetUtcNow();
        var result = (http.Request.Method, http.Request.Path.Value) switch
        {
            _ when FailsWith == Failure.Refused => new Refusal(401, "token-refused", "The test refuses all requests."),
            _ when FailsWith == Failure.Unavailable => Refusal.Unavailable("The test has made the node unavailable."),
            ("GET", "/types/-/buckets/-/datatypes/-") => await Get<DatatypeEndpoints>().ReadAsync(http),
            ("POST", "/types/-/buckets/-/datatypes/-") => await Get<DatatypeEndpoints>().WriteAsync(http),
            ("POST", "/types/-/buckets/-/datatypes") => await Get<DatatypeEndpoints>().CreateAsync(http),
            ("DELETE", "/types/-/buckets/-/keys/-") => await Get<DatatypeEndpoints>().DeleteAsync(http),
            ("GET", "/types/-/buckets/-/documents/-") => await Get<DocumentEndpoints>().GetAsync(http),
            ("PUT", "/types/-/buckets/-/documents/-") => await Get<DocumentEndpoints>().PutAsync(http),
            ("PATCH", "/types/-/buckets/-/documents/-") => await Get<DocumentEndpoints>().PatchAsync(http),
            ("DELETE", "/types/-/buckets/-/documents/-") => await Get<DocumentEndpoints>().DeleteAsync(http),
            ("GET" or "POST", "/types/-/buckets/-/query") => await Get<QueryEndpoints>().QueryAsync(http),
            ("POST", "/types/-/buckets/-/deletions") => await Get<DeletionEndpoints>().DeleteAsync(http),
            ("POST", "/types/-/buckets/-/batch") => await Get<AtomicEndpoints>().RunAsync(http),
            ("POST", "/types/-/buckets/-/sync") => await Get<SyncEndpoints>().SyncAsync(http),
            ("GET", "/types/-/buckets/-/devices") => await Get<DeviceEndpoints>().ListAsync(http),
            ("DELETE", "/types/-/buckets/-/devices") => await Get<DeviceEndpoints>().ForgetAsync(http),
            ("POST", "/types/-/buckets/-/restores") => await Get<DeviceEndpoints>().NoteRestoreAsync(http),
            ("GET", "/types/-/buckets/-/migrations") => await Get<DeviceEndpoints>().ListMigrationsAsync(http),
            ("POST", "/types/-/buckets/-/migrations") => await Get<DeviceEndpoints>().NoteMigrationAsync(http),
            ("POST", "/types/-/buckets/-/resolutions") => await Get<DeviceEndpoints>().ResolveAsync(http),
            ("POST", "/batch") => await Get<BatchEndpoints>().RunAsync(http),
            ("GET", "/types/-/watch") => await Get<WatchEndpoints>().WatchTypeAsync(http),
            ("GET", "/types/-/buckets/-/watch") => await Get<WatchEndpoints>().WatchBucketAsync(http),
            ("GET", "/types/-/buckets/-/keys/-/watch") => await Get<WatchEndpoints>().WatchKeyAsync(http),
            ("GET", "/types/-/buckets/-/keys") => await Get<ListEndpoints>().KeysAsync(http),
            ("GET", "/types/-/buckets") => await Get<ListEndpoints>().BucketsAsync(http),
            ("PUT", "/types/-") => await Get<SchemaEndpoints>().PutNewTypeAsync(http),
            ("GET", "/types/-/props") => Get<SchemaEndpoints>().GetProperties(http),
            ("PUT", "/types/-/props") => await Get<SchemaEndpoints>().PutPropertiesAsync(http),
            ("GET", "/types/-/duplicates" or "/types/-/buckets/-/duplicates") => await Get<DuplicateEndpoints>().ListAsync(http),
            ("GET", "/health/ready") => await NodeEndpoints.ReadyAsync(http, _parts.Store, new PartHealth()),
            _ => new Refusal(404, "unknown-path", "A node in memory serves only data."),
        };
        await result.ExecuteAsync(http);
    }

    private T Get<T>()
        where T : notnull => _services.GetRequiredService<T>();

    private sealed class Faults(InMemoryNode node, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var failure = node.FailsWith;
            if (failure == Failure.NotSent) throw new HttpRequestException(HttpRequestError.ConnectionError, "The test refuses connections.");
            var response = await base.SendAsync(request, cancellationToken);
            if (failure != Failure.NoAnswer) return response;
            response.Dispose();
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "The test has dropped the answer.");
        }
    }
}
