using GossipCluster.Client;
using GossipCluster.Commands.Security;

namespace GossipCluster.Commands;

/// <summary>Creates the client with which a command sends requests to one node.</summary>
public static class AdminClient
{
    /// <summary>Creates a client with the token of this process. The caller disposes of it.</summary>
    /// <param name="node">The base address of the node.</param>
    /// <param name="timeout">The time limit for each request.</param>
    public static GossipClusterClient Of(Uri node, TimeSpan timeout) =>
        new(new GossipClusterClientOptions { Nodes = [node], RequestTimeout = timeout, Token = AdminToken.FromEnvironment() });

    /// <summary>Creates a client for another node of the same cluster, which also gets the token. The caller disposes of it.</summary>
    public static GossipClusterClient ForOther(this GossipClusterClient client, Uri node, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(client);

        // A node's own address has no path. Any other may be that of a load balancer, where a second attempt reaches another node.
        var attempts = node is { AbsolutePath: "/" } ? 1 : client.Options.SingleAddressAttempts;
        return new GossipClusterClient(client.Options with { Nodes = [node], RequestTimeout = timeout, SingleAddressAttempts = attempts });
    }
}
