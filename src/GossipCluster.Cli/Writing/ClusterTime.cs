using GossipCluster.Client;

namespace GossipCluster.Cli.Writing;

/// <summary>The time of day of a cluster. Its members correct each other's clocks, while nothing checks that of this machine.</summary>
internal sealed class ClusterTime(DateTimeOffset start) : TimeProvider
{
    /// <summary>A smaller difference is ignored, because the header Date has whole seconds and an answer takes time.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    private readonly long _startedAt = System.GetTimestamp();

    /// <summary>Asks a node, and warns if the clock of this machine differs.</summary>
    public static async Task<ClusterTime> ReadAsync(GossipClusterClient node, Action<string> progress, CancellationToken cancel)
    {
        var askedAt = DateTimeOffset.UtcNow;
        var date = await DateOfAsync(node, cancel);
        var own = DateTimeOffset.UtcNow;
        if (date is not { } theirs || (theirs >= askedAt - Tolerance && theirs <= own + Tolerance)) return new ClusterTime(own);

        progress($"Warning: this machine has the time {own:u}, and the cluster has {theirs:u}. Correct the wrong clock.");
        return new ClusterTime(theirs);
    }

    /// <summary>The earlier of the two clocks. Use it to decide that a key or a backup is too old to keep.</summary>
    public DateTimeOffset Earliest => GetUtcNow() < DateTimeOffset.UtcNow ? GetUtcNow() : DateTimeOffset.UtcNow;

    public override DateTimeOffset GetUtcNow() => start + GetElapsedTime(_startedAt);

    private static async Task<DateTimeOffset?> DateOfAsync(GossipClusterClient node, CancellationToken cancel)
    {
        try
        {
            using var answer = await node.SendAsync(HttpMethod.Get, "/health/live", cancel: cancel);
            return answer.Headers.Date;
        }
        catch (GossipClusterException failed) when (failed.Failure == Failure.Refused)
        {
            // A proxy may refuse this path and still pass the others on.
            return null;
        }
    }
}
