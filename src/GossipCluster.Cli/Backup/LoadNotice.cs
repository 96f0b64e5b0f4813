using System.Net;
using GossipCluster.Client;

namespace GossipCluster.Cli.Backup;

/// <summary>Tells a cluster that it gets a copy of data, so that it never merges with the original (docs/design.md#0053).</summary>
internal static class LoadNotice
{
    /// <summary>Call it before the first write. Returns false if the cluster has older nodes, which cannot note that.</summary>
    public static async Task<bool> TrySendAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            using var answer = await node.SendAsync(HttpMethod.Post, "/cluster/loads", null, cancel: cancel);
            return true;
        }
        catch (GossipClusterException refused) when (refused.Title == OlderWrites.Refusal || refused.Status == HttpStatusCode.NotFound)
        {
            return false;
        }
    }
}
