using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Decides the commands of one bucket type in one replica, one batch at a time (docs/design.md#0048).</summary>
/// <remarks>
/// <code>
///   once for a term:  Preparing  ---------------> Accepting (the highest accepted proposal again, or nothing) -> Committing
///   for each batch:   Confirming -> Drafting ---> Accepting -> Committing -> Chosen
///   or, if they agree: Drafting -> Confirming --> Accepting -> Committing -> Chosen       see EarlyDraft
/// </code>
/// A round that fails ends the term. The next term shows whether its batch was chosen. If not, the batch runs again. Each command leaves
/// with one effect: <see cref="Chosen"/>, <see cref="Returned"/> or <see cref="InDoubt"/>.
/// </remarks>
internal sealed class Proposer(ConsensusParts parts, HostedReplica hosted, string type, Electorate acceptors) : ITurnEnd
{
    private const int BatchCommandsMax = 512;
    private const int PauseMillisecondsMax = 50;

    private readonly ShardContext _shard = parts.Shard;
    private readonly List<ClientCommand> _waiting = [];
    private readonly PreferredAcceptors _preferred = new(parts.Shard, acceptors);
    private ProposerPhase _phase;
    private Drafter? _drafter;

    // The round of the phase; null while idle. While drafting, it is the round that confirmed the term, if there is one.
    private VoteRound? _round;

    // Counts the drafts that have begun or were given up, so that a late one is recognized.
    private long _drafts;

    // Not null from a draft that precedes its barrier until that is answered.
    private EarlyDraft? _early;

    // True if the majority of the last barrier had nothing new.
    private bool _agrees;
    private DotSet _clockAtBarrier = DotSet.Empty;

    // From its drafting until it is known whether it was chosen, which may be in a later term.
    private DraftedBatch? _batch;

    // The last term that this node has asked for, the number of its next proposal, and when it may ask for another.
    private Term _term;
    private long _sequence;
    private TimeSpan _prepareAt;

    // So many of the waiting commands came before the round that confirms the term.
    private int _confirmedCount;

    public bool IsBusy => _phase != ProposerPhase.Idle || _waiting.Count > 0 || _batch is not null;

    /// <summary>True once the term's first proposal is chosen, until the term ends.</summary>
    public bool IsLeading { get; private set; }

    /// <summary>A node with a slow disk leaves the decisions to the others. The last one takes them if no other may lead.</summary>
    private bool GivesWay => hosted.HasSlowDisk
        && (acceptors.Reachable.LastOrDefault() != _shard.Self || acceptors.Reachable.Any(node => parts.Voting.MayLead(hosted, node)));

    private Ballots Ballots => hosted.Replica.Ballots;

    public void Add(ClientCommand command)
    {
        if (hosted.HasSlowDisk) parts.Voting.CompareWith(hosted, acceptors.Nodes.Where(node => node != _shard.Self));
        if (!IsBusy) _shard.AtEndOfTurn.Enqueue(this);
        _waiting.Add(command);
    }

    public void EndTurn() => Continue();

    /// <summary>Takes the next step, if an answer, the disk or the time has made it possible.</summary>
    public void Continue()
    {
        if (_phase is not (ProposerPhase.Idle or ProposerPhase.Drafting)) ContinueRound(_round!);
        if (_phase != ProposerPhase.Idle && GivesWay) GiveWay();
        if (_phase != ProposerPhase.Idle) return;

        _waiting.RemoveAll(command => !parts.IsAwaited(command));
        if (_batch?.Commands.Exists(parts.IsAwaited) == false) TakeBatch();
        if (!IsBusy) return;

        if (WhyNot() is { } reason) EndTerm(reason);
        else if (IsLeading) Confirm();
        else if (_shard.Now >= _prepareAt) Prepare();
    }

    /// <summary>Without a command: replaces the slot by an empty proposal, or begins the term that it needs.</summary>
    public void ClearSlot()
    {
        if (IsBusy || WhyNot() is not null) return;
        if (IsLeading) Accept(Proposal.Empty(_term, _sequence));
        else Prepare();
    }

    /// <summary>Keeps the other acceptors from clearing their slots during a large change. That would end this term.</summary>
    public void ReportLongBatch()
    {
        var isLong = _phase != ProposerPhase.Idle && (hosted.Protocol.Commit.IsPaused || _round?.IsLarge == true);
        if (!isLong) return;

        var sign = new VoteRequest(VoteRequest.StillWorking, acceptors.Id, VoteStep.Barrier, new Ballot(type, _term, null), DotSet.Empty);
        foreach (var node in acceptors.Reachable.Where(node => node != _shard.Self)) _shard.Send(node, hosted.Address, sign);
    }

    public void ForgetIdle() => _drafter?.ForgetIdle();

    public void Received(NodeName from, Vote vote)
    {
        if (from == _early?.Carrier && vote.Call == _early.Request.AcceptAfter().Call) _early.Acceptance = vote;
        if (_round?.Request.Call != vote.Call) return;
        if (vote.Ballot.Promise == _term)
        {
            _round.Receive(from, vote);
        }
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

    /// <summary>The acceptors have changed.</summary>
    public void StartOver()
    {
        // Nodes that were removed by force may still commit a proposal, so its dots must not be declared void.
        Ballots.Proposers.Remove(_term.Proposer);
        _drafter = null;
        _preferred.Fastest = null;
        EndTerm(RefusalReason.NotSynced);
    }

    /// <summary>Returns the waiting commands. The random pause keeps two proposers from ending each other's terms forever.</summary>
    public void EndTerm(RefusalReason reason)
    {
        BecomeIdle();
        IsLeading = false;
        _agrees = false;
        _prepareAt = _shard.Now + TimeSpan.FromMilliseconds(_shard.Random() % PauseMillisecondsMax);

        if (_batch is not { HasChanges: true }) RunBatchAgain();
        else if (!Refusals.IsBrief(reason)) Report(TakeBatch(), command => new InDoubt(command));

        ReturnWaiting(reason);
    }

    /// <summary>A batch that may be chosen stays, because only this node can tell its clients.</summary>
    private void GiveWay()
    {
        if (_batch is { HasChanges: true }) ReturnWaiting(RefusalReason.NotSynced);
        else EndTerm(RefusalReason.NotSynced);
    }

    private void ReturnWaiting(RefusalReason reason)
    {
        Report(_waiting, command => new Returned(command, reason));
        _waiting.Clear();
    }

    /// <summary>A node that has just come back leaves the decisions to the next one until it has caught up.</summary>
    private RefusalReason? WhyNot()
    {
        if (!acceptors.Nodes.Contains(_shard.Self) || !acceptors.HasMajority) return RefusalReason.NotAPrimary;
        if (parts.WhyNoLead(hosted, type) is { } reason) return reason;
        if (GivesWay && _batch is null) return RefusalReason.NotSynced;
        if (IsLeading || acceptors.Joint is not null) return null;

        var caughtUp = acceptors.Reachable.Count(node => node == _shard.Self || !parts.Syncs.Of(hosted, node).IsCatchingUp);
        return caughtUp >= acceptors.Majority ? null : RefusalReason.NotSynced;
    }

    private void ContinueRound(VoteRound round)
    {
        if (round.IsWon) Advance(round);
        else if (round.Failure is { } failure) EndTerm(failure);
        else round.Continue();
    }

    private void Advance(VoteRound won)
    {
        _preferred.Fastest = won.Fastest;
        switch (_phase)
        {
            case ProposerPhase.Preparing:
                var accepted = parts.Rules.ToFinish(won.Votes.Select(vote => vote.Ballot.Slot).OfType<Proposal>());
                Accept(accepted is null ? Proposal.Empty(_term, 0) : accepted with { Term = _term, Sequence = 0 });
                break;

            case ProposerPhase.Confirming:
                _agrees = won.OtherVotes.All(vote => HadAtBarrier(vote.Clock));
                if (_early is { } early) Judge(early, won);
                else Draft(batch => Propose(won, batch));
                break;

            case ProposerPhase.Accepting when won.Request.Ballot.Slot is { Records.Count: > 0 }:
                Ask(ProposerPhase.Committing, won.Request with { Call = _shard.NextNumber(), Step = VoteStep.Commit }, preferred: null);
                break;

            default:
                Finish();
                break;
        }
    }

    private void Prepare()
    {
        _drafter ??= new Drafter(parts, hosted, new ReplicaId(_shard.Self, _shard.Random() | 1));
        Ballots.Proposers.TryAdd(_drafter.Id, null);

        var highest = Math.Max(_term.Number, Ballots.Of(type)?.Promise.Number ?? 0);
        _term = new Term(highest + 1, _drafter.Id);
        _sequence = 0;
        Ask(ProposerPhase.Preparing, RequestOf(VoteStep.Prepare, proposal: null, DotSet.Empty), preferred: null);
    }

    private void Confirm()
    {
        _confirmedCount = Math.Min(_waiting.Count, BatchCommandsMax);
        _clockAtBarrier = hosted.Replica.Clock;
        if (_agrees && _preferred.Carrier is { } carrier) Draft(batch => ConfirmWith(batch, carrier));
        else ConfirmAlone();
    }

    private void ConfirmAlone() =>
        Ask(ProposerPhase.Confirming, RequestOf(VoteStep.Barrier, proposal: null, DotSet.Empty), _preferred.ForRound(IsLeading));

    private void ConfirmWith(DraftedBatch batch, NodeName carrier)
    {
        // The replica has changed during a pause, so nobody knows what the draft has seen.
        if (!hosted.Replica.Clock.Equals(_clockAtBarrier))
        {
            ConfirmAlone();
            return;
        }

        if (!TryAdopt(batch)) return;
        var request = RequestOf(VoteStep.Barrier, batch.HasChanges ? batch.Proposal : null, _clockAtBarrier);
        _shard.NextNumber(); // For the accept that the request implies.
        _early = new EarlyDraft(carrier, batch.HasChanges ? request : request.WithoutProposal());
        Ask(ProposerPhase.Confirming, request.WithoutProposal(), [carrier], _early);
    }

    private void Judge(EarlyDraft early, VoteRound barrier)
    {
        _early = null;
        switch (early.FateAfter(barrier, parts.Rules, HadAtBarrier))
        {
            case DraftFate.Stands when early.IsStored(barrier):
                var preferred = _preferred.BeginAccept(_batch!.Proposal, IsLeading);
                Ask(ProposerPhase.Accepting, early.Request.AcceptAfter(), preferred, early);
                if (early.Acceptance is { } vote) Received(early.Carrier, vote);
                break;

            case DraftFate.Stands:
                PutToVote(barrier);
                break;

            case DraftFate.Dropped:
                // Further confirmed commands may have been returned meanwhile.
                _confirmedCount = _batch!.Commands.Count;
                RunBatchAgain();
                _sequence++;
                Draft(batch => Propose(barrier, batch));
                break;

            default:
                EndTerm(RefusalReason.Busy);
                break;
        }
    }

    private bool HadAtBarrier(DotSet clock) => hosted.Replica.Resolve(_clockAtBarrier).Dominates(hosted.Replica.Resolve(clock));

    private void Draft(Action<DraftedBatch> then)
    {
        _phase = ProposerPhase.Drafting;
        _drafts++;
        Draft(_drafts, then);
    }

    private void Draft(long number, Action<DraftedBatch> then)
    {
        if (_drafts != number) return;
        var commit = hosted.Protocol.Commit;
        if (commit.MustDefer)
        {
            if (!commit.TryDefer(() => Draft(number, then))) EndTerm(RefusalReason.Busy);
            return;
        }

        var drafting = _drafter!.Run(_waiting[.._confirmedCount], _term, _sequence, commit.StartSlices());
        commit.Then(drafting, batch =>
        {
            if (_drafts == number) then(batch);
        });
    }

    private void Propose(VoteRound confirmation, DraftedBatch batch)
    {
        if (TryAdopt(batch)) PutToVote(confirmation);
    }

    /// <summary>Returns false if the batch must run again: a client whose time ended meanwhile was told that nothing was changed.</summary>
    private bool TryAdopt(DraftedBatch batch)
    {
        _batch = batch;
        _waiting.RemoveRange(0, batch.Commands.Count);
        foreach (var command in batch.Commands) command.IsProposed = command.Result.Staged.Delta is not null;
        if (!batch.Commands.Exists(command => command.IsProposed && !parts.IsAwaited(command))) return true;

        BecomeIdle();
        RunBatchAgain();
        return false;
    }

    /// <summary>A batch that changes nothing needs no further round if the majority has all that it has read.</summary>
    private void PutToVote(VoteRound confirmation)
    {
        if (_batch!.HasChanges) Accept(_batch.Proposal);
        else if (confirmation.Votes.All(vote => vote.Clock.Dominates(hosted.Replica.Clock))) Finish();
        else Accept(proposal: null);
    }

    private void Accept(Proposal? proposal)
    {
        var request = RequestOf(VoteStep.Accept, proposal, basis: hosted.Replica.Clock);
        var preferred = _preferred.BeginAccept(proposal, IsLeading);
        Ask(ProposerPhase.Accepting, request, preferred);
    }

    private void Finish()
    {
        BecomeIdle();
        IsLeading = true;
        _sequence++;
        if (Ballots.IsUnwritten(_batch?.Proposal)) RunBatchAgain();
        else Report(TakeBatch(), command => new Chosen(command, acceptors.Majority));
    }

    private void BecomeIdle()
    {
        _phase = ProposerPhase.Idle;
        _round = null;
        _early = null;
        _drafts++;
    }

    private void RunBatchAgain()
    {
        var commands = TakeBatch();
        foreach (var command in commands) command.IsProposed = false;
        _waiting.InsertRange(0, commands);
    }

    private List<ClientCommand> TakeBatch()
    {
        if (_drafter is not null) Ballots.Proposers[_drafter.Id] = null;
        var commands = _batch?.Commands ?? [];
        _batch = null;
        return commands;
    }

    private void Report(List<ClientCommand> commands, Func<ClientCommand, ShardEffect> effectOf)
    {
        foreach (var command in commands) _shard.Enqueue(hosted.Address, effectOf(command));
    }

    private VoteRequest RequestOf(VoteStep step, Proposal? proposal, DotSet basis) =>
        new(_shard.NextNumber(), acceptors.Id, step, new Ballot(type, _term, proposal), basis);

    private void Ask(ProposerPhase phase, VoteRequest request, NodeName[]? preferred, EarlyDraft? early = null)
    {
        _phase = phase;
        _round = new VoteRound(parts, hosted, acceptors, request, preferred, early);
        _round.Begin();
    }
}
