using System.Net;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Tells a cluster that it gets a copy of data, so that it never merges with the original (docs/design.md#0053).</summary>
internal static class LoadNotice
{
    /// <summary>Returns a warning if the cluster cannot note that, because it has older nodes; otherwise null.</summary>
    public static async Task<string?> SendAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            using var answer = await node.SendAsync(HttpMethod.Post, "/cluster/loads", null, cancel: cancel);
            return null;
        }
        catch (GossipClusterException refused) when (refused.Title == "older-nodes" || refused.Status == HttpStatusCode.NotFound)
        {
            return "Some nodes are older. If another cluster of this name has the same data, make sure that their nodes never meet.";
        }
    }
}
