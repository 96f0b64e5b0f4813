using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>A node that has just come back leaves the decisions to the next one until it has synced with a majority.</summary>
/// <remarks>Otherwise it would end the term of a working proposer, and clients would wait while it fetches all that it missed.</remarks>
internal sealed class CatchUp(ConsensusParts parts, HostedReplica hosted, Electorate acceptors)
{
    private static readonly TimeSpan PullInterval = TimeSpan.FromMilliseconds(100);

    private TimeSpan _pullAt;

    public bool IsDone => acceptors.Reachable.Count(node => !AwaitsSync(node)) >= acceptors.Majority;

    /// <summary>A regular sync can wait behind the copies of other partitions. So it runs now, unless others can decide.</summary>
    public void HastenIfNeeded()
    {
        // A later node gets a command only after the first one has refused it.
        var reachable = acceptors.Reachable.ToList();
        var othersCanDecide = reachable[0] == parts.Shard.Self && reachable.Count > acceptors.Majority;
        if (othersCanDecide || parts.Shard.Now < _pullAt) return;

        _pullAt = parts.Shard.Now + PullInterval;
        foreach (var node in reachable.Where(AwaitsSync)) hosted.Pull(node);
    }

    private bool AwaitsSync(NodeName node) => node != parts.Shard.Self && parts.Syncs.Of(hosted, node).IsCatchingUp;
}
