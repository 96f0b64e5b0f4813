using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Answers the proposers of one bucket type in one replica, including the one on this node (docs/design.md#0048).</summary>
internal sealed class Acceptor(ConsensusParts parts, HostedReplica hosted)
{
    private readonly ShardContext _shard = parts.Shard;

    // The last request whose basis has not arrived. Usually the missing changes are in transit.
    private (NodeName From, VoteRequest Request)? _waiting;

    public void Answer(NodeName from, VoteRequest request)
    {
        var commit = hosted.Protocol.Commit;
        var reason = WhyNoVote(from, request);
        var isLearner = reason is null && parts.IsLearner(hosted, request.Ballot.Type);
        if (reason is null && from != _shard.Self && !HasMemoryFor(from, request)) reason = RefusalReason.Busy;
        if (reason is null && !hosted.Protocol.Ids.TryLearn(request.Ballot.Slot?.Records ?? [])) reason = RefusalReason.Busy;

        if (reason is not null) Refuse(from, request, reason.Value);
        else if (commit.MustDefer) Defer(from, request);
        else if (request.Step == VoteStep.Commit) Commit(from, request, isLearner);
        else if (isLearner) Agree(from, request, slot: null);
        else Vote(from, request);
    }

    /// <summary>More changes are durable.</summary>
    public void Continue()
    {
        if (_waiting is not var (from, request) || !HasBasis(request)) return;
        _waiting = null;
        Answer(from, request);
    }

    private RefusalReason? WhyNoVote(NodeName from, VoteRequest request)
    {
        var type = request.Ballot.Type;
        if (request.Ring == parts.ElectorateIdOf(hosted, type)) return parts.WhyNoAnswer(hosted, type);

        parts.Voting.CompareWith(hosted, from);
        return RefusalReason.NotSynced;
    }

    private bool HasMemoryFor(NodeName from, VoteRequest request) =>
        !_shard.Memory.IsFull || request.Ballot.Slot is not { Records: var records } || VotesFromReserve(from)
        || Removals.In(records, hosted.Replica.Table).Count == records.Count;

    /// <summary>A refused proposal would block all later ones. So the proposer keeps to a <see cref="GrowthLimit"/>.</summary>
    private bool VotesFromReserve(NodeName proposer) => _shard.Rules.UsesReserve && !_shard.Memory.IsCritical
        && _shard.View.Can(proposer, Capability.MemoryReports) && parts.Room.NeedsFull(hosted);

    private void Defer(NodeName from, VoteRequest request)
    {
        if (!hosted.Protocol.Commit.TryDefer(() => Answer(from, request))) Refuse(from, request, RefusalReason.Busy);
    }

    private void Vote(NodeName from, VoteRequest request)
    {
        var ballots = hosted.Replica.Ballots;
        if (ballots.Of(request.Ballot.Type) is { } own && parts.Rules.IsDeposed(request, own.Promise))
        {
            _shard.Send(from, hosted.Address, new Vote(request.Call, own with { Slot = null }, DotSet.Empty));
        }
        else if (request is { Step: VoteStep.Barrier, Ballot.Slot: { } proposal })
        {
            VoteOnBoth(from, request, proposal);
        }
        else if (HasBasis(request))
        {
            ballots.Stage(request.Ballot);
            hosted.Protocol.Commit.PersistSoon();
            Agree(from, request, request.Step == VoteStep.Prepare ? ballots.Of(request.Ballot.Type)!.Slot : null);
        }
        else Wait(from, request);
    }

    /// <summary>A later proposer finishes what it finds in a slot. So a draft that has missed a write must not get there.</summary>
    private void VoteOnBoth(NodeName from, VoteRequest barrier, Proposal proposal)
    {
        var clock = hosted.Replica.Clock;
        var isRepeated = hosted.Replica.Ballots.Of(barrier.Ballot.Type)?.Slot?.Rank == proposal.Rank;
        var hasSeenAll = hosted.Replica.Resolve(barrier.Basis).Dominates(clock);
        if (!isRepeated && !(HasBasis(barrier) && parts.Rules.MayStoreDraft(hasSeenAll)))
        {
            RefuseDraft(from, barrier.WithoutProposal(), clock);
            return;
        }

        // The proposer need not wait for this disk: the second vote confirms the term again.
        var stored = barrier.Ballot with { Slot = Proposal.Empty(proposal.Term, proposal.Sequence) };
        _shard.Send(from, hosted.Address, new Vote(barrier.Call, stored, clock));
        Vote(from, barrier.AcceptAfter());
    }

    /// <summary>Confirms only the term. A later clock could show a write that did not keep a repeated draft out of the slot.</summary>
    private void RefuseDraft(NodeName from, VoteRequest barrier, DotSet clockAtRefusal)
    {
        var commit = hosted.Protocol.Commit;
        hosted.Replica.Ballots.Stage(barrier.Ballot);
        commit.PersistSoon();
        commit.WhenDurable(() => _shard.Send(from, hosted.Address, new Vote(barrier.Call, barrier.Ballot, clockAtRefusal)));
    }

    /// <summary>The changes are chosen, so a higher promise does not matter.</summary>
    private void Commit(NodeName from, VoteRequest request, bool isLearner)
    {
        var commit = hosted.Protocol.Commit;
        var hasBasis = HasBasis(request);
        commit.Then(commit.StageFromPeer(request.Ballot.Slot?.Records ?? [], hasBasis), staged =>
        {
            if (!hasBasis && !(isLearner && HasEnoughForReaders(request))) Wait(from, request);
            else if (staged.IsAccepted) Agree(from, request, slot: null);
        });
    }

    /// <summary>A learner needs no basis while readers do not count it, if it has the chosen changes by the time that they do.</summary>
    private bool HasEnoughForReaders(VoteRequest request) =>
        !hosted.Protocol.Role.IsUpToDate && Has(request.Ballot.Slot?.Dots ?? DotSet.Empty);

    private void Agree(NodeName from, VoteRequest request, Proposal? slot) => hosted.Protocol.Commit.WhenDurable(() =>
        _shard.Send(from, hosted.Address, new Vote(request.Call, request.Ballot with { Slot = slot }, hosted.Replica.Clock)));

    /// <summary>A proposer repeats its request only if it needs this vote. Then the changes are fetched.</summary>
    /// <remarks>Plain writes are not sent to a former primary, so it fetches them at once.</remarks>
    private void Wait(NodeName from, VoteRequest request)
    {
        if (_waiting?.Request.Call == request.Call || !hosted.Protocol.IsPrimary) hosted.Pull(from);
        _waiting = (from, request);
    }

    private bool HasBasis(VoteRequest request) => parts.Rules.MayVoteOn(Has(request.Basis));

    private bool Has(DotSet changes) => hosted.Replica.Pending.Clock.Dominates(hosted.Replica.Resolve(changes));

    private void Refuse(NodeName from, VoteRequest request, RefusalReason reason) =>
        _shard.Send(from, hosted.Address, new CoordinationMessage.NotTaken(request.Call, reason));
}
