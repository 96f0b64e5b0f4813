using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Consensus;

/// <summary>Connects a <see cref="Proposer"/> to its replica: decides when it leads or gives up, and carries out effects.</summary>
/// <remarks>
/// A primary gives up the role of the proposer if a write to its disk takes 0.75 s. If two acceptors reach the third but not each other,
/// both propose and keep ending each other's terms, which is slow.
/// <para>
/// The client waits for the commit, although its change is chosen one round earlier. Suppose that it got its answer then, the power failed,
/// and only one acceptor returned. That node could not tell whether its slot was chosen. So a plain read would have to wait for a majority,
/// or miss an acknowledged change that is on this very disk.
/// </para>
/// <para>
/// The next batch is not drafted while one commits. It would have to read changes that are not durable yet, and which the indexes lack.
/// </para>
/// </remarks>
internal sealed class LocalProposer(ConsensusParts parts, HostedReplica hosted, string type, Electorate acceptors) : ITurnEnd
{
    private const int PauseMillisecondsMax = 50;

    private readonly ShardContext _shard = parts.Shard;
    private readonly CommandQueue _commands = new(parts, hosted);
    private readonly PreferredAcceptors _preferred = new(parts.Shard, acceptors);
    private readonly CatchUp _catchUp = new(parts, hosted, acceptors);

    private readonly Proposer _proposer =
        new(parts.Shard.Self, type, parts.Rules, hosted.Replica.Ballots, new ProposerState(LastCall: parts.Shard.Random() >> 2));

    private Drafter? _drafter;

    // Not null while the proposer waits for votes.
    private RequestSender? _sender;
    private TimeSpan _campaignAt;

    public bool IsBusy => !IsIdle || !_commands.IsEmpty;

    /// <inheritdoc cref="ProposerState.IsLeading"/>
    public bool IsLeading => _proposer.State.IsLeading;

    private bool IsIdle => _proposer.State.Phase is ProposerPhase.Idle;

    /// <summary>A full node could not fetch the changes that votes report, so each of its rounds would wait until it times out.</summary>
    private bool GivesWay => IsSpared(_shard.Self) || (hosted.HasSlowDisk && !IsLastResort);

    /// <summary>The last node that is asked leads even with a slow disk, if no other may lead.</summary>
    private bool IsLastResort => Candidates.LastOrDefault() == _shard.Self && !Candidates.Any(node => parts.Voting.MayLead(hosted, node));

    private IEnumerable<NodeName> Candidates => acceptors.Reachable.Where(node => !IsSpared(node));

    private Ballots Ballots => hosted.Replica.Ballots;

    public void Add(ClientCommand command)
    {
        if (hosted.HasSlowDisk) parts.Voting.CompareWith(hosted, acceptors.Nodes.Where(node => node != _shard.Self));
        if (!IsBusy) _shard.AtEndOfTurn.Enqueue(this);
        _commands.Add(command);
    }

    public void EndTurn() => Continue();

    /// <summary>Takes the next step, if an answer, the disk or the time has made it possible.</summary>
    public void Continue()
    {
        if (_sender is { } sender) ContinueRound(sender);
        if (!IsIdle && GivesWay) GiveWay();
        if (!IsIdle) return;

        _commands.DropAbandoned();
        if (_commands.IsBatchAbandoned) ForgetBatch();
        if (_commands.IsEmpty) return;

        if (WhyNot() is { } reason) EndTerm(reason);
        else if (IsLeading) RunChecked(BeginBatch);
        else if (_shard.Now >= _campaignAt) Campaign();
    }

    /// <summary>Without a command: replaces the slot by an empty proposal, or begins the term that it needs.</summary>
    public void ClearSlot()
    {
        if (IsBusy || WhyNot() is not null) return;
        if (IsLeading) Step(new ProposerInput.ClearSlots());
        else Campaign();
    }

    /// <summary>Keeps the other acceptors from clearing their slots during a large change. That would end this term.</summary>
    public void ReportLongBatch()
    {
        var isLong = !IsIdle && (hosted.Protocol.Commit.IsPaused || _sender?.IsLarge == true);
        if (!isLong) return;

        var ballot = new Ballot(type, _proposer.State.Term, Slot: null);
        var sign = new VoteRequest(VoteRequest.StillWorking, acceptors.Id, VoteStep.Barrier, ballot, DotSet.Empty);
        foreach (var node in acceptors.Reachable.Where(node => node != _shard.Self)) _shard.Send(node, hosted.Address, sign);
    }

    public void ForgetIdle() => _drafter?.ForgetIdle();

    public void Received(NodeName from, Vote vote)
    {
        var isOfRound = _sender?.Request.Call == vote.Call;
        if (isOfRound) _sender!.Received(from, vote);
        Step(new ProposerInput.Voted(from, vote));
        if (isOfRound) Continue();
    }

    public void Refused(NodeName from, CoordinationMessage.NotTaken refusal)
    {
        if (_sender?.Request.Call != refusal.Call) return;
        _sender.Refused(from, refusal.Reason);
        Continue();
    }

    /// <summary>The acceptors have changed.</summary>
    public void StartOver()
    {
        // Nodes that were removed by force may still commit a proposal, so its dots must not be declared void.
        Ballots.Proposers.Remove(_proposer.State.Term.Proposer);
        _drafter = null;
        _preferred.Fastest = null;
        EndTerm(RefusalReason.NotSynced);
    }

    /// <summary>Returns the waiting commands.</summary>
    public void EndTerm(RefusalReason reason)
    {
        Step(new ProposerInput.StepDown());
        TermEnded(reason);
    }

    /// <summary>The random pause keeps two proposers from ending each other's terms forever.</summary>
    private void TermEnded(RefusalReason reason)
    {
        _campaignAt = _shard.Now + TimeSpan.FromMilliseconds(_shard.Random() % PauseMillisecondsMax);
        if (_commands.Batch is null || !Refusals.IsBrief(reason)) ForgetBatch();
        _commands.ReturnWaiting(reason);
    }

    private void ForgetBatch()
    {
        Step(new ProposerInput.ForgetBatch());
        _commands.ReportInDoubt();
        _drafter?.EndBatch();
    }

    private bool IsSpared(NodeName node) => _shard.Rules.SparesFullProposer && parts.Room.IsSpared(hosted, node);

    /// <summary>A batch that may be chosen stays, because only this node can tell its clients.</summary>
    private void GiveWay()
    {
        if (_commands.Batch is { Proposal.HasChanges: true }) _commands.ReturnWaiting(RefusalReason.NotSynced);
        else EndTerm(RefusalReason.NotSynced);
    }

    /// <summary>Null if this node may lead. Speeds up the syncs for which commands wait.</summary>
    private RefusalReason? WhyNot()
    {
        if (!acceptors.Nodes.Contains(_shard.Self) || !acceptors.HasMajority) return RefusalReason.NotAPrimary;

        parts.HastenSyncs(hosted, type);
        if (parts.WhyNoLead(hosted, type) is { } reason) return reason;
        if (GivesWay && _commands.Batch is null) return RefusalReason.NotSynced;
        if (IsLeading || acceptors.Quorum.IsJoint || _catchUp.IsDone) return null;

        if (!_commands.IsEmpty) _catchUp.HastenIfNeeded();
        return RefusalReason.NotSynced;
    }

    private void ContinueRound(RequestSender sender)
    {
        if (_proposer.HasWonRound(acceptors.Quorum))
        {
            _preferred.Fastest = sender.Fastest;
            Step(new ProposerInput.Advance());
        }
        else if (sender.Failure is { } failure)
        {
            EndTerm(failure);
        }
        else
        {
            sender.Continue();
        }
    }

    private void Campaign()
    {
        _drafter ??= new Drafter(parts, hosted, new ReplicaId(_shard.Self, _shard.Random() | 1));
        Ballots.Proposers.TryAdd(_drafter.Id, null);
        Step(new ProposerInput.Campaign(_drafter.Id, acceptors.Id));
    }

    private void BeginBatch()
    {
        _commands.BeginBarrier();
        Step(new ProposerInput.BeginBatch(_preferred.Carrier));
    }

    private void Step(ProposerInput input)
    {
        RunChecked(() =>
        {
            foreach (var effect in _proposer.Step(input)) Carry(effect);
        });
        if (_proposer.State.Phase is not ProposerPhase.Asking) _sender = null;
    }

    /// <summary>A broken invariant ends the decisions of this replica, and leaves the rest of the shard running.</summary>
    private void RunChecked(Action step)
    {
        try
        {
            step();
        }
        catch (BrokenInvariantException broken)
        {
            hosted.StopDeciding(broken);
            EndTerm(RefusalReason.NotSynced);
        }
    }

    private void Carry(ProposerEffect effect)
    {
        switch (effect)
        {
            case ProposerEffect.Ask ask:
                _sender = new RequestSender(parts.Shard, hosted, acceptors, ask, _preferred.For(ask, IsLeading));
                _sender.Begin();
                break;

            case ProposerEffect.Draft draft:
                Draft(draft, _proposer.State.Phase);
                break;

            case ProposerEffect.Chosen:
                _commands.ReportChosen(acceptors.Majority);
                _drafter?.EndBatch();
                break;

            case ProposerEffect.Discarded:
                _commands.RunBatchAgain();
                _drafter?.EndBatch();
                break;

            case ProposerEffect.Deposed:
                TermEnded(RefusalReason.Busy);
                break;

            default:
                throw new UnreachableException($"No shell for effect {effect.GetType().Name}.");
        }
    }

    /// <summary>The commands may wait, and run in slices. Meanwhile the proposer can leave the phase that wants them.</summary>
    private void Draft(ProposerEffect.Draft draft, ProposerPhase phase)
    {
        if (!ReferenceEquals(phase, _proposer.State.Phase)) return;
        var commit = hosted.Protocol.Commit;
        if (commit.MustDefer)
        {
            if (!commit.TryDefer(() => RunChecked(() => Draft(draft, phase)))) EndTerm(RefusalReason.Busy);
            return;
        }

        Invariant.Require(_drafter?.Id == draft.Term.Proposer, "a draft names its changes with the id of its term");
        var drafting = _drafter.Run(_commands.BeforeBarrier, draft.Term, draft.Sequence, commit.StartSlices());
        commit.Then(drafting, batch => RunChecked(() => Drafted(batch, phase)));
    }

    private void Drafted(DraftedBatch batch, ProposerPhase phase)
    {
        if (!ReferenceEquals(phase, _proposer.State.Phase)) return;
        var isAdopted = _commands.TryAdopt(batch);
        if (!isAdopted) _drafter!.EndBatch();
        Step(new ProposerInput.Drafted(isAdopted ? batch.Proposal : null));
    }
}
