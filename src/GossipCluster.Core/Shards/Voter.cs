using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;

namespace GossipCluster.Core.Shards;

/// <summary>Answers the holders of one bucket type in one replica, including the holder on this node (docs/design.md#0048).</summary>
internal sealed class Voter(ShardContext shard, HostedReplica hosted, VoterCensus census)
{
    // The last request whose basis has not arrived. Usually the missing changes are in transit.
    private (NodeName From, VoteRequest Request)? _waiting;

    public void Answer(NodeName from, VoteRequest request)
    {
        var (commit, records) = (hosted.Protocol.Commit, request.Ballot.Slot?.Records ?? []);
        if ((request.Ring == shard.View.Ring.Version ? census.Continue(hosted) : RefusalReason.NotSynced) is { } reason)
            Refuse(from, request, reason);
        else if (!hosted.Protocol.Ids.TryLearn(records) || (commit.MustDefer && !commit.TryDefer(() => Answer(from, request))))
            Refuse(from, request, RefusalReason.Busy);
        else if (commit.MustDefer) return;
        else if (request.Step == VoteStep.Write) Write(from, request);
        else Vote(from, request);
    }

    /// <summary>More changes are durable.</summary>
    public void Continue()
    {
        if (_waiting is not var (from, request) || !HasBasis(request)) return;
        _waiting = null;
        Answer(from, request);
    }

    private void Vote(NodeName from, VoteRequest request)
    {
        var (ballots, type) = (hosted.Replica.Ballots, request.Ballot.Type);
        if (ballots.Of(type) is { } own && shard.Rules.Deciding.IsDeposed(request, own.Promise))
        {
            shard.Send(from, hosted.Address, new Vote(request.Call, own with { Slot = null }, DotSet.Empty));
        }
        else if (HasBasis(request))
        {
            ballots.Stage(request.Ballot);
            hosted.Protocol.Commit.PersistSoon();
            Agree(from, request);
        }
        else Wait(from, request);
    }

    /// <summary>The changes are decided, so a higher promise does not matter.</summary>
    private void Write(NodeName from, VoteRequest request)
    {
        var (commit, hasBasis) = (hosted.Protocol.Commit, HasBasis(request));
        commit.Then(commit.StageFromPeer(request.Ballot.Slot?.Records ?? [], hasBasis), staged =>
        {
            if (!hasBasis) Wait(from, request);
            else if (staged.IsAccepted) Agree(from, request);
        });
    }

    private void Agree(NodeName from, VoteRequest request)
    {
        var slot = request.Step == VoteStep.TakeOver ? hosted.Replica.Ballots.Of(request.Ballot.Type)!.Slot : null;
        hosted.Protocol.Commit.WhenDurable(() =>
            shard.Send(from, hosted.Address, new Vote(request.Call, request.Ballot with { Slot = slot }, hosted.Replica.Clock)));
    }

    /// <summary>A holder repeats its request only if it needs this vote. Then the changes are fetched.</summary>
    private void Wait(NodeName from, VoteRequest request)
    {
        if (_waiting?.Request.Call == request.Call) hosted.Pull(from);
        _waiting = (from, request);
    }

    private bool HasBasis(VoteRequest request) =>
        shard.Rules.Deciding.MayVoteOn(hosted.Replica.Pending.Clock.Dominates(hosted.Replica.Resolve(request.Basis)));

    private void Refuse(NodeName from, VoteRequest request, RefusalReason reason) =>
        shard.Send(from, hosted.Address, new CoordinationMessage.NotTaken(request.Call, reason));
}
