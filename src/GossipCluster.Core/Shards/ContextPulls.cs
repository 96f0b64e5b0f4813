using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards;

/// <summary>Admits a request once its replica has fetched what the client or a read quorum has seen.</summary>
internal sealed class ContextPulls(ShardContext shard) : Admission
{
    private readonly List<Pull> _pulls = [];

    public override bool IsBusy => _pulls.Count > 0;

    /// <summary>Requests the changes of a client's context from every member, and those of a barrier from the primaries.</summary>
    public override OperationError? Refused(KeyRequest request, OperationError error)
    {
        if (error.Problem != OperationProblem.ContextNotSeen) return error;
        var protocol = request.Hosted.Protocol;
        var holders = request.HasPassedBarrier ? protocol.Role.LocalPrimaries : protocol.Role.OtherMembers;

        // A fallback accepts no data from peers.
        HashSet<NodeName> open = protocol.IsPrimary ? [.. holders.Where(shard.Reachable.Contains)] : [];
        var pull = new Pull(request, open, protocol.Sync.RequestsSoFar, shard.Now + RepairPacing.PullTimeout);
        foreach (var holder in open) request.Hosted.Pull(holder);
        if (!TryEnd(pull)) _pulls.Add(pull);
        return null;
    }

    /// <summary>A peer has sent everything that a replica lacked.</summary>
    public void Synced(HostedReplica hosted, ReplicaEffect.Synced synced) => _pulls.RemoveAll(pull =>
    {
        if (pull.Request.Hosted != hosted || synced.Request <= pull.RequestsBefore) return false;
        pull.Open.Remove(synced.Peer);
        return TryEnd(pull);
    });

    public override void Tick() => _pulls.RemoveAll(pull => pull.EndsAt <= shard.Now && TryEnd(pull));

    /// <summary>
    /// Continues once the replica has the context, or once every reachable member has answered. Dots that are still missing are then noted
    /// as removed (docs/design.md#0035).
    /// </summary>
    private bool TryEnd(Pull pull)
    {
        var request = pull.Request;
        var isSeen = request.Hosted.Replica.HasAll(request.Observed!);
        if (!isSeen && pull.Open.Count > 0 && shard.Now < pull.EndsAt) return false;
        request.AcceptsUnseen = !isSeen;

        // Commands go to another primary instead. That one runs them on what it has, so that not all refuse them after a long split.
        var forwards = request is { HasPassedBarrier: true, Origin: null }
            && request.Hosted.Protocol.Role.LocalPrimaries.Any(shard.Reachable.Contains);
        request.Resume(isSeen || (shard.Rules.AcceptsUnseen && !forwards) ? null : RefusalReason.NotSynced);
        return true;
    }

    /// <param name="Request">The request that waits.</param>
    /// <param name="Open">Nodes that have not answered yet.</param>
    /// <param name="RequestsBefore">Only answers to sync requests after this number count.</param>
    /// <param name="EndsAt">When to stop waiting for them.</param>
    private sealed record Pull(KeyRequest Request, HashSet<NodeName> Open, long RequestsBefore, TimeSpan EndsAt);
}
