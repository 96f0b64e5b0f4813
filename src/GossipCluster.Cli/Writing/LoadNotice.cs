using System.Net;
using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>Tells a cluster that it gets a copy of data, so that it never merges with the original (see <c>ClusterOrigin</c>).</summary>
internal static class LoadNotice
{
    /// <summary>The title with which a node refuses what older members cannot do.</summary>
    public const string OlderNodes = "older-nodes";

    /// <summary>Call it before the first write.</summary>
    /// <exception cref="CommandException">The cluster has nodes from before 0.4, which cannot replace a key in one write.</exception>
    public static async Task SendAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            using var answer = await node.SendAsync(HttpMethod.Post, "/cluster/loads", null, cancel: cancel);
        }
        catch (GossipClusterException refused) when (refused.Title == OlderNodes || refused.Status == HttpStatusCode.NotFound)
        {
            throw new CommandException("Nothing was written, because this cluster has nodes of version 0.3 or older. Upgrade them first.");
        }
    }
}
