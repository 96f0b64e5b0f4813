using System.Net;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Tells a cluster that it gets a copy of data, so that it never merges with the original (docs/design.md#0053).</summary>
internal static class LoadNotice
{
    /// <summary>Call it before the first write.</summary>
    /// <exception cref="CommandException">The cluster has older nodes, which can neither note that nor replace keys.</exception>
    public static async Task SendAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            using var answer = await node.SendAsync(HttpMethod.Post, "/cluster/loads", null, cancel: cancel);
        }
        catch (GossipClusterException refused) when (refused.Title == "older-nodes" || refused.Status == HttpStatusCode.NotFound)
        {
            var reason = refused.Title == "older-nodes" ? refused.Sentence : "The node is too old for this command. Upgrade it first.";
            throw new CommandException($"Nothing was written. {reason} Or use the gossip command of the oldest version in the cluster.");
        }
    }
}
