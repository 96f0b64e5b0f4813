using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Connects an <see cref="Acceptor"/> to its replica: admits the requests of one bucket type, and carries out effects.</summary>
internal sealed class LocalAcceptor(ConsensusParts parts, HostedReplica hosted, string type)
{
    private readonly ShardContext _shard = parts.Shard;
    private readonly Acceptor _acceptor = new(parts.Rules, hosted.Replica.Ballots);

    // The last request whose basis has not arrived. Usually the missing changes are in transit.
    private (NodeName From, VoteRequest Request)? _waiting;

    private GroupCommit Commit => hosted.Protocol.Commit;

    private AcceptorRole Role => !parts.IsLearner(hosted, type) ? AcceptorRole.Voter
        : hosted.Protocol.Role.IsUpToDate ? AcceptorRole.Learner
        : AcceptorRole.EmptyLearner;

    public void Answer(NodeName from, VoteRequest request)
    {
        if (WhyNoVote(from, request) is { } reason) Refuse(from, request, reason);
        else if (Commit.MustDefer) Defer(from, request);
        else Receive(from, request);
    }

    /// <summary>More changes are durable.</summary>
    public void Continue()
    {
        if (_waiting is not var (from, request) || !hosted.Replica.Ballots.HasStaged(request.Basis)) return;
        _waiting = null;
        Answer(from, request);
    }

    private RefusalReason? WhyNoVote(NodeName from, VoteRequest request)
    {
        if (request.QuorumId != parts.Voting.QuorumIdOf(hosted, type))
        {
            parts.Voting.CompareWith(hosted, from);
            return RefusalReason.NotSynced;
        }

        parts.HastenSyncs(hosted, type);
        if (parts.WhyNoAnswer(hosted, type) is { } reason) return reason;
        if (from != _shard.Self && !HasMemoryFor(request)) return RefusalReason.Busy;
        return hosted.Protocol.Ids.TryLearn(request.Ballot.Slot?.Records ?? []) ? null : RefusalReason.Busy;
    }

    private bool HasMemoryFor(VoteRequest request) =>
        !_shard.Memory.IsFull || request.Ballot.Slot is not { Records: var records } || VotesFromReserve()
        || Removals.In(records, hosted.Replica.Table).Count == records.Count;

    /// <summary>A refused proposal would block all later ones. So the proposer keeps to a <see cref="GrowthLimit"/>.</summary>
    private bool VotesFromReserve() => _shard.Rules.UsesReserve && !_shard.Memory.IsCritical && parts.Room.NeedsFull(hosted);

    private void Defer(NodeName from, VoteRequest request)
    {
        if (!Commit.TryDefer(() => Answer(from, request))) Refuse(from, request, RefusalReason.Busy);
    }

    private void Receive(NodeName from, VoteRequest request)
    {
        try
        {
            Carry(from, _acceptor.Receive(request, Role));
        }
        catch (BrokenInvariantException broken)
        {
            hosted.StopDeciding(broken);
            Refuse(from, request, RefusalReason.NotSynced);
        }
    }

    private void Carry(NodeName from, AcceptorEffect[] effects)
    {
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case AcceptorEffect.Store store:
                    Store(store.Ballot);
                    break;

                case AcceptorEffect.Join join:
                    var staging = Commit.StageTogether(join.Request.Ballot.Slot?.Records ?? [], join.HasBasis);
                    Commit.Then(staging, staged => Carry(from, _acceptor.Joined(join, staged.IsAccepted, Role)));
                    break;

                case AcceptorEffect.Answer answer:
                    Send(from, answer.Vote);
                    break;

                case AcceptorEffect.AnswerWhenDurable later:
                    Commit.WhenDurable(() => Send(from, new Vote(later.Call, later.Ballot, later.Clock ?? hosted.Replica.Clock)));
                    break;

                case AcceptorEffect.AwaitBasis awaited:
                    Wait(from, awaited.Request);
                    break;

                default:
                    throw new UnreachableException($"No shell for effect {effect.GetType().Name}.");
            }
        }
    }

    private void Store(Ballot ballot)
    {
        Invariant.Require(ballot.Type == type, "an acceptor votes only on its own bucket type");
        Invariant.Require(parts.Voting.HasVote(hosted, type), "a replica votes only with its named disk, and until it is sealed");
        hosted.Replica.Ballots.Stage(ballot);
        Commit.PersistSoon();
    }

    /// <summary>A proposer repeats its request only if it needs this vote. Then the changes are fetched.</summary>
    /// <remarks>Plain writes are not sent to a former primary, so it fetches them at once.</remarks>
    private void Wait(NodeName from, VoteRequest request)
    {
        if (_waiting?.Request.Call == request.Call || !hosted.Protocol.IsPrimary) hosted.Pull(from);
        _waiting = (from, request);
    }

    private void Send(NodeName to, Vote vote) => _shard.Send(to, hosted.Address, vote);

    private void Refuse(NodeName from, VoteRequest request, RefusalReason reason) =>
        _shard.Send(from, hosted.Address, new CoordinationMessage.NotTaken(request.Call, reason));
}
