using System.Net;
using System.Net.Security;
using GossipCluster.Client;
using StackExchange.Redis;

namespace GossipCluster.Cli.Transfer.Redis;

/// <summary>Where a node serves Redis clients.</summary>
/// <param name="Options">The address, with the token and the TLS of the node's HTTP API.</param>
/// <param name="Cluster">The id of the cluster that must answer there; null if the node does not say it.</param>
/// <param name="HasDefaultExpiry">False if a key that is written without an expiry time certainly gets none.</param>
internal sealed record RedisPort(ConfigurationOptions Options, string? Cluster, bool HasDefaultExpiry)
{
    public const string Option = "--redis";
    public const string Advice = $"If the node's port for Redis clients has another address from here, set {Option} HOST:PORT.";

    /// <param name="node">The node to ask.</param>
    /// <param name="address">HOST:PORT, to use instead of the address that the node says.</param>
    /// <param name="cancel">Ends the request.</param>
    /// <exception cref="CommandException">The node has no such port.</exception>
    public static async Task<RedisPort> FindAsync(GossipClusterClient node, string? address, CancellationToken cancel)
    {
        var (http, given) = (node.Nodes[0], address is null ? null : Parse(address));
        var answer = await AskAsync(node, cancel);
        var options = new ConfigurationOptions { Password = node.Options.Token, Ssl = http.Scheme == Uri.UriSchemeHttps };
        options.EndPoints.Add(given ?? EndPointOf(http, answer));

        // The port has the certificate of HTTP.
        if (options.Ssl)
        {
            options.SslClientAuthenticationOptions = _ => new SslClientAuthenticationOptions
            {
                TargetHost = http.IdnHost,
                RemoteCertificateValidationCallback = node.Options.CertificateCheck,
            };
        }

        return new RedisPort(options, answer?.Cluster, answer is not { Address: not null, Ttl: 0 });
    }

    private static EndPoint Parse(string address) =>
        !address.Contains('@', StringComparison.Ordinal) && !address.Contains('/', StringComparison.Ordinal)
        && EndPointCollection.TryParse(address) is { } found and (IPEndPoint { Port: > 0 } or DnsEndPoint { Port: > 0 })
            ? found
            : throw new CommandException($"{Option} must be HOST:PORT, such as 127.0.0.1:6379.", ExitCode.Usage);

    private static async Task<Answer?> AskAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            return await node.GetAsync<Answer>("/cluster/redis", cancel);
        }
        catch (GossipClusterException old) when (old.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    private static EndPoint EndPointOf(Uri http, Answer? answer)
    {
        if (answer is null)
        {
            throw new CommandException($"{http.Authority} runs an older version, which does not say whether it serves Redis clients. "
                + $"Upgrade it, or if it has a port for them, set {Option} HOST:PORT.");
        }

        if (!IPEndPoint.TryParse(answer.Address ?? string.Empty, out var listens))
        {
            throw new CommandException($"The node at {http.Authority} has no port for Redis clients. "
                + "Start it with --redis IP:PORT, or start 'gossip dev' with --redis-port PORT.");
        }

        var isAnywhere = listens.Address.Equals(IPAddress.Any) || listens.Address.Equals(IPAddress.IPv6Any);
        var isElsewhere = IPAddress.IsLoopback(listens.Address) && !http.IsLoopback;
        return isAnywhere || isElsewhere ? EndPointCollection.TryParse($"{http.Host}:{listens.Port}")! : listens;
    }

    private sealed record Answer(string? Address, string? Cluster, double Ttl);
}
