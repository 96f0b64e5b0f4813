using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Requests;

/// <summary>Admits a request once its replica has fetched what the client or a read quorum has seen.</summary>
internal sealed class ContextPulls(ShardContext shard, PrimaryRoom room) : Admission
{
    private static readonly RoundTerms Terms = new() { Patience = HostedReplica.PullTimeout };

    private readonly List<Pull> _pulls = [];

    public override bool IsBusy => _pulls.Count > 0;

    public override void AddRoutes(Routes routes)
    {
        routes.On<ReplicaEffect.Synced>((at, synced) => _pulls.RemoveAll(pull =>
        {
            if (pull.Request.Hosted.Address != at.Replica || synced.Request <= pull.RequestsBefore) return false;
            pull.Round.Receive(synced.Peer, DotSet.Empty);
            return TryEnd(pull);
        }));
        routes.On<ChangesDropped>((_, dropped) => ForwardReads(dropped.Replica));
    }

    /// <summary>Requests the changes of a client's context from every member, and those of a barrier from the primaries.</summary>
    public override OperationError? Refused(KeyRequest request, OperationError error)
    {
        if (error.Problem != OperationProblem.ContextNotSeen) return error;
        var protocol = request.Hosted.Protocol;
        var holders = request.Prerequisite.IsOfBarrier ? protocol.Role.LocalPrimaries : protocol.Role.OtherMembers;

        // A fallback accepts no data from peers. A full node would start a sync in vain for each command.
        var canCatchUp = protocol.IsPrimary && (!request.Prerequisite.IsOfBarrier || room.CanCatchUp(request.Hosted));
        var round = new Round(shard, canCatchUp ? holders : [], Terms, request.Hosted.Pull);
        var pull = new Pull(request, round, protocol.Sync.RequestsSoFar);
        round.Continue();
        if (!TryEnd(pull)) _pulls.Add(pull);
        return null;
    }

    public override void Tick() => _pulls.RemoveAll(pull =>
    {
        pull.Round.Continue();
        return pull.Round.HasEnded && TryEnd(pull);
    });

    /// <summary>
    /// Continues once the replica has the context, or once every reachable member has answered. Dots that are still missing are then noted
    /// as removed (docs/design.md#retries).
    /// </summary>
    private bool TryEnd(Pull pull)
    {
        var request = pull.Request;
        var isSeen = request.Hosted.HasAll(request.Prerequisite.Clock!);
        if (!isSeen && !pull.Round.HasEnded) return false;
        request.Prerequisite = request.Prerequisite with { IsWaived = !isSeen };

        // Commands go to another primary instead. That one runs them on what it has, so that not all refuse them after a long split.
        var forwards = request.Prerequisite.IsOfBarrier && LeavesToAnother(request);
        request.Resume(isSeen || (shard.Rules.AcceptsUnseen && !forwards) ? null : RefusalReason.NotSynced);
        return true;
    }

    private void ForwardReads(ReplicaAddress replica)
    {
        var reads = _pulls.FindAll(pull =>
            pull.Request is CommandRead { Prerequisite.IsOfBarrier: true } read && read.Hosted.Address == replica && LeavesToAnother(read));
        foreach (var pull in reads)
        {
            _pulls.Remove(pull);
            pull.Request.Resume(RefusalReason.NotSynced);
        }
    }

    /// <summary>A full node also refuses forwarded commands. But the last primary that is asked runs removes, which free memory.</summary>
    private bool LeavesToAnother(KeyRequest request)
    {
        if (request.Origin is not { } origin) return request.Hosted.Protocol.Role.LocalPrimaries.Any(shard.Reachable.Contains);
        if (!shard.IsFull) return false;

        var nodes = request.Hosted.Candidates;
        var later = nodes.NodesOf(nodes.Primaries).SkipWhile(node => node != shard.Self).Skip(1);
        return later.Any(node => node != origin.Node && shard.Reachable.Contains(node));
    }

    /// <param name="Request">The request that waits.</param>
    /// <param name="Round">A node has answered when a sync with it is complete.</param>
    /// <param name="RequestsBefore">Only answers to sync requests after this number count.</param>
    private sealed record Pull(KeyRequest Request, Round Round, long RequestsBefore);
}
