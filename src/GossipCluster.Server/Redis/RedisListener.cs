using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using GossipCluster.Actors.Profiling;
using GossipCluster.Node.Network;
using GossipCluster.Node.Redis.Notifications;
using GossipCluster.Node.Redis.Tracking;
using GossipCluster.Node.Security;
using GossipCluster.Node.Settings;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace GossipCluster.Node.Redis;

/// <summary>The port for Redis clients. It shares the server, the certificate and the limits on connections with HTTP.</summary>
internal sealed class RedisListener(
    NodeOptions options, HttpOptions http, Keyspace keyspace, Channels channels, AccessTokens tokens, AuditLog audit, RedisMemory memory,
    PopWaiters waiters, DatabaseSizes sizes, RedisStatistics statistics, AddressConnections connections, TimeProvider clock,
    IHostApplicationLifetime lifetime,
    RequestProfile profile, KeyFrequencies frequencies, EventSetting events, SubscriberCounts subscribers, ClientTracking tracking)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    public IPEndPoint Address => IPEndPoint.Parse(options.Redis);

    public Keyspace Keyspace => keyspace;

    public PopWaiters Waiters => waiters;

    public BlockingMoves Moves { get; } = new(options);

    public DatabaseSizes Sizes => sizes;

    public RedisStatistics Statistics => statistics;

    public Channels Channels => channels;

    public SubscriberCounts SubscriberCounts => subscribers;

    public EventSetting Events => events;

    public ClientTracking Tracking => tracking;

    public SlowLog SlowLog => profile.Slow;

    public KeyFrequencies Frequencies => frequencies;

    public ScriptCache Scripts { get; } = new();

    /// <summary>The open connections, by their ids.</summary>
    public ConcurrentDictionary<long, RedisConnection> Clients { get; } = [];

    /// <summary>Together with those of HTTP: the lowest of the limits by setting, by memory and by open files.</summary>
    public long ConnectionsMax => Math.Min(connections.CountMax, OpenFiles.ClientsMax);

    /// <summary>Connections that were closed because of these limits, including those of HTTP.</summary>
    public long ConnectionsRefused => connections.Refused + OpenFiles.ClientsRefused;

    public AccessTokens Tokens => tokens;

    public AuditLog Audit => audit;

    public RedisMemory Memory => memory;

    public TimeSpan TimeoutDefault => http.TimeoutDefault;

    public TimeProvider Clock => clock;

    public CancellationToken Stopping => lifetime.ApplicationStopping;

    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton<RedisListener>().AddSingleton<Keyspace>().AddSingleton<Channels>().AddSingleton<RedisMemory>()
            .AddSingleton<EventPublisher>().AddSingleton<SubscriberCounts>().AddSingleton<ClientTracking>()
            .AddSingleton<PopWaiters>().AddSingleton<DatabaseSizes>().AddSingleton<RedisStatistics>().AddSingleton<KeyFrequencies>();

    /// <summary>Kestrel takes either URLs or endpoints, so this address is a URL too.</summary>
    public static string[] UrlsOf(NodeOptions options) =>
        [.. new[] { options.Redis, options.RedisAtomic }.Where(text => text.Length > 0).Select(text => $"http://{IPEndPoint.Parse(text)}")];

    /// <summary>Returns false if the endpoint is that of HTTP.</summary>
    public bool TryServe(ListenOptions endpoint, HttpCertificate? certificate)
    {
        var isAtomic = IPEndPoint.TryParse(options.RedisAtomic, out var second) && second.Equals(endpoint.IPEndPoint);
        if (!isAtomic && !Address.Equals(endpoint.IPEndPoint)) return false;
        endpoint.Protocols = HttpProtocols.Http1;
        if (certificate is not null)
        {
            endpoint.UseHttps(new TlsHandshakeCallbackOptions
            {
                OnConnection = _ => ValueTask.FromResult(new SslServerAuthenticationOptions { ServerCertificateContext = certificate.Options.ServerCertificateContext, ApplicationProtocols = [] }),
            });
        }

        endpoint.Run(connection => ServeAsync(connection, isAtomic ? RedisLimits.Databases : 0));
        return true;
    }

    private async Task ServeAsync(ConnectionContext connection, int firstDatabase)
    {
        // Idle connections stay open, so only TCP can notice that the machine of a client is gone.
        connection.Features.Get<IConnectionSocketFeature>()?.Socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        var client = new RedisConnection(this, connection, Statistics.Open(), firstDatabase);
        Clients[client.Id] = client;
        await using var guard = tokens.AreRequired ? clock.CreateTimer(CheckToken, null, CheckInterval, CheckInterval) : null;
        try
        {
            await client.RunAsync();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The client is gone, or the node is stopping.
        }
        catch (TimeoutException)
        {
            RedisLimits.Count("time for a large command");
        }
        finally
        {
            Clients.TryRemove(client.Id, out _);
            Statistics.Close();
            channels.Forget(client.Subscriber);
            await client.EndAsync();
        }

        // A subscriber sends no commands that could be refused.
        void CheckToken(object? state)
        {
            var isOver = client.Caller is { } caller
                ? !tokens.IsValid(caller)
                : clock.GetElapsedTime(client.AnonymousSince) > http.RequestHeadersTimeout;
            if (isOver) client.Output.Abort();
        }
    }
}
