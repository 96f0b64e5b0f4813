using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Shards;

/// <summary>Decides the requests of one bucket type in one replica, one batch at a time (docs/design.md#0048).</summary>
/// <remarks>
/// <code>
///   once for a term:  TakeOver -> Propose the highest slot again, or nothing -> Write
///   for each batch:   Barrier -> run on drafts -> Propose -> Write -> answer
/// </code>
/// A round that fails ends the term. The next term shows whether its batch was written. If not, the batch runs again.
/// </remarks>
internal sealed class Holder(ShardContext shard, HostedReplica hosted, string type, VoterCensus census, RegionRelay relay) : ITurnEnd
{
    private const int BatchRequestsMax = 512;
    private const int BatchBytesMax = 1 << 20;
    private const int PauseMillisecondsMax = 50;

    // All requests of a batch wait for its last one, which may be a slow script.
    private static readonly TimeSpan BatchTimeMax = TimeSpan.FromMilliseconds(50);

    private readonly List<RunningDecision> _waiting = [];
    private Drafts? _drafts;
    private VoteRound? _round;
    private DraftedBatch? _batch;

    // The last term that this node has asked for, and the number of its next proposal: 0 unless the term is open.
    private Term _term;
    private long _sequence;
    private TimeSpan _takeOverAt;

    // The majority of the last round.
    private ICollection<NodeName>? _fastest;
    private TimeSpan _askAllAt;

    // So many of the waiting requests came before the running barrier.
    private int _covered;
    private bool _isDrafting;

    public Electorate Voters { get; private set; } = new(shard, hosted.Address, type);

    public bool IsBusy => _waiting.Count > 0 || _round is not null || _batch is not null;

    public bool HasTerm => _sequence > 0;

    private Ballots Ballots => hosted.Replica.Ballots;

    public void Add(RunningDecision request)
    {
        if (!IsBusy) shard.AtEndOfTurn.Enqueue(this);
        _waiting.Add(request);
    }

    public void EndTurn() => Continue();

    /// <summary>Takes the next step, if an answer, the disk or the time has made it possible.</summary>
    public void Continue()
    {
        if (_isDrafting || !IsBusy) return;
        if (_round is { IsWon: true } won) Advance(won);
        else if (_round?.Failure is { } failure) EndTerm(failure);
        else _round?.SendDue();

        if (_round is not null) return;
        _waiting.RemoveAll(request => request.HasEnded);
        if (_batch?.Requests.TrueForAll(request => request.HasEnded) == true) TakeBatch();
        if (IsBusy) Begin();
    }

    /// <summary>Without a request: replaces the slot by an empty proposal, or begins the term that it needs.</summary>
    public void ClearSlot()
    {
        if (IsBusy || WhyNot() is not null) return;
        if (HasTerm) Ask(VoteStep.Propose, Proposal.Empty(_term, _sequence));
        else TakeOver();
    }

    public void ForgetIdle() => _drafts?.ForgetIdle();

    public void Received(NodeName from, Vote vote)
    {
        if (_round?.Request.Call != vote.Call) return;
        if (vote.Ballot.Promise == _term) _round.Receive(from, vote);
        else
        {
            _term = _term with { Number = Math.Max(_term.Number, vote.Ballot.Promise.Number) };
            EndTerm(RefusalReason.Busy);
        }

        Continue();
    }

    public void Refused(NodeName from, CoordinationMessage.NotTaken refusal)
    {
        if (_round?.Request.Call != refusal.Call) return;
        _round.Refused(from, refusal.Reason);
        Continue();
    }

    /// <summary>The ring or the reachable nodes may have changed.</summary>
    public void Review()
    {
        if (Voters.Ring != shard.View.Ring.Version)
        {
            // Nodes that were removed by force may still write a proposal, so its dots must not be declared void.
            Ballots.Holders.Remove(_term.Holder);
            (Voters, _drafts) = (new Electorate(shard, hosted.Address, type), null);
            EndTerm(RefusalReason.NotSynced);
        }
        else if (!Voters.HasMajority) EndTerm(RefusalReason.NotAPrimary);
    }

    /// <summary>Sends the waiting requests back. The random pause keeps two holders from ending each other's terms forever.</summary>
    public void EndTerm(RefusalReason reason)
    {
        (_round, _sequence, _isDrafting) = (null, 0, false);
        _takeOverAt = shard.Now + TimeSpan.FromMilliseconds(shard.Random() % PauseMillisecondsMax);
        if (_batch is null || _batch.Deltas.Count == 0) RunAgain();
        else if (!RunningDecision.IsBrief(reason)) foreach (var request in TakeBatch()) request.Abandon();

        foreach (var request in _waiting) request.Resume(reason);
        _waiting.Clear();
    }

    private void Begin()
    {
        if (WhyNot() is { } reason) EndTerm(reason);
        else if (HasTerm)
        {
            _covered = Math.Min(_waiting.Count, BatchRequestsMax);
            Ask(VoteStep.Barrier, proposal: null);
        }
        else if (shard.Now >= _takeOverAt) TakeOver();
    }

    /// <summary>A node that has just come back leaves the decisions to the next one until it has caught up.</summary>
    private RefusalReason? WhyNot() =>
        !Voters.Nodes.Contains(shard.Self) || !Voters.HasMajority ? RefusalReason.NotAPrimary
        : census.Continue(hosted) is { } reason ? reason
        : HasTerm || Voters.Reachable.Count(node => node == shard.Self || !hosted.PeerOf(node).IsCatchingUp) >= Voters.Majority ? null
        : RefusalReason.NotSynced;

    private void TakeOver()
    {
        var id = _drafts is null ? new ReplicaId(shard.Self, shard.Random() | 1) : _term.Holder;
        _drafts ??= hosted.Replica.NewDrafts(id);
        Ballots.Holders.TryAdd(id, null);
        _term = new Term(Math.Max(_term.Number, Ballots.Of(type)?.Promise.Number ?? 0) + 1, id);
        Ask(VoteStep.TakeOver, proposal: null);
    }

    private void Advance(VoteRound won)
    {
        _fastest = won.Answered;
        switch (won.Request)
        {
            case { Step: VoteStep.TakeOver }:
                var found = shard.Rules.Deciding.ToFinish(won.Votes.Select(vote => vote.Ballot.Slot).OfType<Proposal>());
                Ask(VoteStep.Propose, found is null ? Proposal.Empty(_term, 0) : found with { Term = _term, Sequence = 0 });
                break;

            case { Step: VoteStep.Barrier }:
                _isDrafting = true;
                Draft(won);
                break;

            case { Step: VoteStep.Propose, Ballot.Slot.Records.Count: > 0 }:
                if (HasTerm) foreach (var delta in _batch!.Deltas) relay.Add(hosted, delta);
                Ask(won.Request with { Call = shard.NextNumber(), Step = VoteStep.Write });
                break;

            default:
                Finish();
                break;
        }
    }

    private void Draft(VoteRound barrier)
    {
        var commit = hosted.Protocol.Commit;
        if (_round != barrier) return;
        if (!commit.MustDefer) commit.Then(Run(_waiting[.._covered], commit.StartSlices()), batch => Propose(barrier, batch));
        else if (!commit.TryDefer(() => Draft(barrier))) EndTerm(RefusalReason.Busy);
    }

    private async Sliced<DraftedBatch> Run(List<RunningDecision> requests, Slicer slicer)
    {
        var (drafts, term, refusedUpTo, count) = (_drafts!, _term, shard.RefusedUpTo, 0);
        Ballots.Holders[term.Holder] = refusedUpTo;
        drafts.Start();
        for (var (bytes, endsAt) = (0L, shard.Now + BatchTimeMax); count < requests.Count && bytes < BatchBytesMax && shard.Now < endsAt;)
            bytes += await requests[count++].RunOn(drafts, slicer);

        var (proposal, deltas) = drafts.End(term, _sequence, refusedUpTo);
        return new DraftedBatch(requests[..count], proposal, deltas);
    }

    /// <summary>A batch that changes nothing needs no further round if the barrier's majority has all that it has read.</summary>
    private void Propose(VoteRound barrier, DraftedBatch batch)
    {
        if (_round != barrier) return;
        (_batch, _isDrafting) = (batch, false);
        _waiting.RemoveRange(0, batch.Requests.Count);

        // A request that ended during a pause was told that nothing was changed.
        if (!batch.Requests.TrueForAll(request => request.TryPropose()))
        {
            _round = null;
            RunAgain();
        }
        else if (batch.Deltas.Count > 0) Ask(VoteStep.Propose, batch.Proposal);
        else if (barrier.Votes.All(vote => vote.Clock.Dominates(hosted.Replica.Clock))) Finish();
        else Ask(VoteStep.Propose, proposal: null);
    }

    private void Finish()
    {
        (_round, _sequence) = (null, _sequence + 1);
        if (Ballots.IsUnwritten(_batch?.Proposal)) RunAgain();
        else foreach (var request in TakeBatch()) request.Decided(Voters.Majority);
    }

    private void RunAgain()
    {
        var requests = TakeBatch();
        foreach (var request in requests) request.MayBeApplied = false;
        _waiting.InsertRange(0, requests);
    }

    private List<RunningDecision> TakeBatch()
    {
        if (_drafts is not null) Ballots.Holders[_term.Holder] = null;
        (var requests, _batch) = (_batch?.Requests ?? [], null);
        return requests;
    }

    private void Ask(VoteStep step, Proposal? proposal)
    {
        var basis = step == VoteStep.Propose ? hosted.Replica.Clock : DotSet.Empty;
        Ask(new VoteRequest(shard.NextNumber(), Voters.Ring, step, new Ballot(type, _term, proposal), basis));
    }

    /// <summary>Only a write is for all voters. But each gets a proposal now and then, or it would take over to clear its slot.</summary>
    private void Ask(VoteRequest request)
    {
        var isForAll = !HasTerm || request.Step == VoteStep.Write || shard.Now >= _askAllAt;
        if (isForAll && request is { Step: VoteStep.Propose, Ballot.Slot.Sequence: > 0 })
            _askAllAt = shard.Now + (shard.Options.Repair.SyncInterval / 2);
        _round = new VoteRound(shard, hosted, Voters, request) { Preferred = isForAll ? null : _fastest };
        _round.SendDue();
    }

    private sealed record DraftedBatch(List<RunningDecision> Requests, Proposal Proposal, List<Delta> Deltas);
}
