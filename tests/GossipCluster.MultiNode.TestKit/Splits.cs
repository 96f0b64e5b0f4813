namespace GossipCluster.MultiNode.TestKit;

/// <summary>Splits that the nodes have noticed, so that no request waits for the other side.</summary>
public static class Splits
{
    /// <summary>Cuts the first node off, and waits until all nodes know that.</summary>
    public static async Task IsolateFirstAsync(this ProcessCluster cluster, TimeSpan within, CancellationToken cancel)
    {
        await cluster.Links.PartitionAsync([cluster[0]], [.. cluster.Skip(1)]);
        foreach (var node in cluster)
        {
            var expected = node == cluster[0] ? 1 : cluster.Count - 1;
            await Eventually.EqualAsync(
                expected, async token => (await node.Client.MembersAsync(token)).Count(member => member.Reachable), within, cancel);
        }
    }
}
