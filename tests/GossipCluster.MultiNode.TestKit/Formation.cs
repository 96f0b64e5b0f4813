using System.Text.Json;

namespace GossipCluster.MultiNode.TestKit;

/// <summary>The first moments of a cluster, in which its nodes are ready, but some guarantees do not hold yet.</summary>
/// <remarks>
/// All members must choose the first voters. And a first primary leaves requests to the next one until it has synced with a peer.
/// A primary exports nothing until it is up to date, which it cannot become once its peers are gone.
/// </remarks>
internal static class Formation
{
    public static Task WaitOverAsync(ClusterNode node, TimeSpan within, CancellationToken cancel) => Eventually.TrueAsync(
        async token =>
        {
            var entropy = await node.Client.JsonAsync(HttpMethod.Get, "/cluster/entropy", cancel: token);
            var hasGivenUp = entropy.GetProperty("repair").GetProperty("broken").GetInt64() > 0;
            var count = entropy.GetProperty("replicas").EnumerateArray().Count(replica => IsForming(replica, hasGivenUp));
            return count == 0 ? null : $"{count} replicas of {node.Name} cannot vote or are not up to date";
        },
        within,
        cancel);

    private static bool IsForming(JsonElement replica, bool hasGivenUp)
    {
        if (!replica.GetProperty("primary").GetBoolean()) return false;
        if (!replica.GetProperty("voter").GetBoolean() || !replica.GetProperty("synced").GetBoolean()) return true;

        // A node of version 0.6 does not say this.
        if (replica.TryGetProperty("up_to_date", out var isUpToDate) && !isUpToDate.GetBoolean()) return true;

        var peers = replica.GetProperty("peers").EnumerateArray();
        if (!peers.Any() || peers.Any(peer => peer.TryGetProperty("since_sync_seconds", out _))) return false;

        // A replica does not repeat a broken sync while it seems equal to its peer.
        return !hasGivenUp || peers.Any(peer => peer.TryGetProperty("syncing", out _));
    }
}
