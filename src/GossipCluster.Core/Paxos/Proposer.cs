using System.Diagnostics;
using GossipCluster.Core.Causality;
using static GossipCluster.Core.Paxos.ProposerPhase;

namespace GossipCluster.Core.Paxos;

/// <summary>The proposer of Paxos for one bucket type. It decides one batch at a time (docs/deciding.md#a-decision).</summary>
/// <remarks>
/// <code>
///   once for a term:  Preparing ------------------> Accepting (the highest slot again, or nothing) -> Committing
///   for each batch:   Confirming -> Drafting -----> Accepting -> Committing -> Chosen
///   or, if in sync:   DraftingEarly -> Confirming -> Accepting -> Committing -> Chosen
/// </code>
/// A round that fails ends the term. The opening of the next term shows whether the batch of that round was chosen.
/// </remarks>
internal sealed class Proposer(NodeName self, string type, DecisionRules rules, IReplicaReader replica, ProposerState state)
{
    private readonly List<ProposerEffect> _effects = [];

    public ProposerState State { get; private set; } = state;

    /// <summary>True if the own acceptor and a quorum have agreed. The own vote puts the result into this replica.</summary>
    public bool HasWonRound(JointQuorum quorum)
    {
        if (State.Phase is not Asking { Round: var round } || round.VoteOf(self) is null) return false;
        return rules.IsQuorum(round.Request, quorum, [.. CountedIn(round).Select(counted => counted.From)]);
    }

    /// <summary>Takes one input, and returns its effects.</summary>
    public ProposerEffect[] Step(ProposerInput input)
    {
        _effects.Clear();
        switch (input)
        {
            case ProposerInput.Campaign campaign: Prepare(campaign.Id, campaign.QuorumId); break;
            case ProposerInput.BeginBatch begin: BeginBatch(begin.Carrier); break;
            case ProposerInput.ClearSlots: ClearSlots(); break;
            case ProposerInput.Drafted drafted: Adopt(drafted.Batch); break;
            case ProposerInput.Voted voted: Count(voted.From, voted.Vote); break;
            case ProposerInput.Advance: Advance(); break;
            case ProposerInput.StepDown: StepDown(); break;
            case ProposerInput.ForgetBatch: State = State with { Batch = null }; break;
            default: throw new UnreachableException($"No step for {input.GetType().Name}.");
        }

        return [.. _effects];
    }

    private void Prepare(ReplicaId id, long quorumId)
    {
        Invariant.Require(State is { Phase: Idle, IsLeading: false }, "a term begins after the last one has ended");
        var highest = Math.Max(State.Term.Number, replica.BallotOf(type)?.Promise.Number ?? 0);
        State = State with { Term = new Term(highest + 1, id), QuorumId = quorumId, Sequence = 0 };
        Ask(new Preparing(NewRound(VoteStep.Prepare, proposal: null, DotSet.Empty)));
    }

    private void BeginBatch(NodeName? carrier)
    {
        RequireFreeSlots();
        if (State.IsInSync && carrier is { } node) Draft(new DraftingEarly(node, replica.Clock));
        else Confirm(replica.Clock);
    }

    private void ClearSlots()
    {
        RequireFreeSlots();
        Accept(Proposal.Empty(State.Term, State.Sequence));
    }

    private void RequireFreeSlots() =>
        Invariant.Require(State is { Phase: Idle, IsLeading: true, Batch: null }, "a proposal follows only one that is committed");

    private void Confirm(DotSet clock) => Ask(new Confirming(NewRound(VoteStep.Barrier, proposal: null, DotSet.Empty), clock, Early: null));

    private void Draft(ProposerPhase phase)
    {
        State = State with { Phase = phase };
        _effects.Add(new ProposerEffect.Draft(State.Term, State.Sequence));
    }

    private void Adopt(Proposal? batch)
    {
        Invariant.Require(State.Phase is Drafting or DraftingEarly, "a draft arrives only while it is awaited");
        if (batch is null)
        {
            State = State with { Phase = None };
            return;
        }

        Invariant.Require(batch.Term == State.Term && batch.Sequence == State.Sequence, "a draft has the next place in the term");
        State = State with { Batch = batch };
        if (State.Phase is DraftingEarly early) ConfirmWith(batch, early);
        else Propose(batch, ((Drafting)State.Phase).Barrier);
    }

    private void ConfirmWith(Proposal batch, DraftingEarly drafted)
    {
        // If the replica has changed while the commands ran, nobody knows what they have seen.
        if (!replica.Clock.Equals(drafted.Clock))
        {
            Discard();
            Confirm(drafted.Clock);
            return;
        }

        var round = NewRound(VoteStep.Barrier, proposal: null, DotSet.Empty);
        var barrier = round.Request;
        var forCarrier = batch.HasChanges ? barrier with { Ballot = barrier.Ballot with { Slot = batch }, Basis = drafted.Clock } : barrier;
        var early = new EarlyDraft(drafted.Carrier, forCarrier);
        State = State with { LastCall = forCarrier.AcceptAfter().Call };
        Ask(new Confirming(round, drafted.Clock, early), early);
    }

    /// <summary>A batch without changes needs no further round if the quorum has all that it has read.</summary>
    private void Propose(Proposal batch, VoteRound barrier)
    {
        if (batch.HasChanges) Accept(batch);
        else if (CountedIn(barrier).All(counted => counted.Vote.Clock.Dominates(replica.Clock))) Finish();
        else Accept(proposal: null);
    }

    private void Accept(Proposal? proposal) => Ask(new Accepting(NewRound(VoteStep.Accept, proposal, basis: replica.Clock)));

    private void Count(NodeName from, Vote vote)
    {
        if (State.Phase is Confirming { Early: { } early } confirming && from == early.Carrier && vote.Call == State.LastCall)
            State = State with { Phase = confirming with { Early = early with { Acceptance = vote } } };
        if (State.Phase is not Asking asking || asking.Round.Request.Call != vote.Call) return;

        var promise = vote.Ballot.Promise;
        Invariant.Require(!State.Term.IsAbove(promise), "an acceptor answers with at least the term that it was asked for");
        if (promise == State.Term)
        {
            State = State with { Phase = asking with { Round = asking.Round.With(from, vote) } };
            return;
        }

        State = State with { Term = State.Term with { Number = promise.Number } };
        Yield();
    }

    private void Advance()
    {
        switch (State.Phase)
        {
            case Preparing preparing:
                Open(preparing.Round);
                break;

            case Confirming confirming:
                Confirmed(confirming);
                break;

            case Accepting { Round.Request: { Ballot.Slot.Records.Count: > 0 } accept }:
                Ask(new Committing(NewRound(VoteStep.Commit, accept.Ballot.Slot, accept.Basis)));
                break;

            case Accepting:
                Finish();
                break;

            case Committing { Round.Request.Ballot.Slot: var chosen }:
                Invariant.Require(chosen is not null && replica.Has(chosen.Dots), "the proposer has the changes that it has committed");
                Finish();
                break;

            default:
                throw new UnreachableException($"{State.Phase.GetType().Name} has no round.");
        }
    }

    /// <summary>Proposal 0 of a term finishes the highest earlier proposal, and thereby ends all others.</summary>
    private void Open(VoteRound promises)
    {
        var highest = rules.ToFinish(CountedIn(promises).Select(counted => counted.Vote.Ballot.Slot).OfType<Proposal>());
        Invariant.Require(highest is null || State.Term.IsAbove(highest.Term), "promises report only proposals of earlier terms");
        Accept(highest is null ? Proposal.Empty(State.Term, 0) : highest with { Term = State.Term, Sequence = 0 });
    }

    private void Confirmed(Confirming barrier)
    {
        var others = CountedIn(barrier.Round).Where(counted => counted.From != self);
        State = State with { IsInSync = others.All(counted => replica.Includes(barrier.Clock, counted.Vote.Clock)) };
        if (barrier.Early is { } early) Judge(early, barrier);
        else Draft(new Drafting(barrier.Round));
    }

    /// <summary>Decides what becomes of an early draft, now that the quorum has reported its plain writes.</summary>
    private void Judge(EarlyDraft early, Confirming barrier)
    {
        var ofCarrier = barrier.Round.VoteOf(early.Carrier);
        if (ofCarrier is { Ballot.Slot: not null })
        {
            // The carrier is storing the proposal, and votes on it without another request.
            Ask(new Accepting(new VoteRound(early.Request.AcceptAfter(), [])), early);
            if (early.Acceptance is { } acceptance) Count(early.Carrier, acceptance);
            return;
        }

        if (rules.MayKeepDraft(hasSeenAll: State.IsInSync))
        {
            Propose(State.Batch!, barrier.Round);
            return;
        }

        // A clock only grows, so a carrier that has refused the draft also refuses each copy that is still on its way.
        var hasCarrierRefused = ofCarrier is not null && !replica.Includes(barrier.Clock, ofCarrier.Clock);
        if (!rules.MayDropDraft(isStoredNowhere: early.Request.Ballot.Slot is null || hasCarrierRefused))
        {
            // A silent carrier may have stored it. Only the next term can tell.
            Yield();
            return;
        }

        Discard();
        State = State with { Sequence = State.Sequence + 1 };
        Draft(new Drafting(barrier.Round));
    }

    /// <summary>All earlier proposals are now in this replica, or can never be chosen. So the clock shows the fate of the batch.</summary>
    private void Finish()
    {
        var batch = State.Batch;
        State = State with { Phase = None, IsLeading = true, Sequence = State.Sequence + 1, Batch = null };
        if (batch is not null) _effects.Add(replica.Has(batch.Dots) ? new ProposerEffect.Chosen() : new ProposerEffect.Discarded());
    }

    private void Yield()
    {
        StepDown();
        _effects.Add(new ProposerEffect.Deposed());
    }

    /// <summary>A batch with changes stays, because an acceptor may have it.</summary>
    private void StepDown()
    {
        State = State with { Phase = None, IsLeading = false, IsInSync = false };
        if (State.Batch is { HasChanges: false }) Discard();
    }

    private void Discard()
    {
        State = State with { Batch = null };
        _effects.Add(new ProposerEffect.Discarded());
    }

    /// <summary>A promise or a confirmation counts only when this replica has the changes that it reports.</summary>
    private IEnumerable<(NodeName From, Vote Vote)> CountedIn(VoteRound round)
    {
        var step = round.Request.Step;
        if (step is not (VoteStep.Prepare or VoteStep.Barrier)) return round.Votes;
        return round.Votes.Where(each => each.From == self || rules.CountsClock(step, replica.Has(each.Vote.Clock)));
    }

    private VoteRound NewRound(VoteStep step, Proposal? proposal, DotSet basis)
    {
        var ballot = new Ballot(type, State.Term, proposal);
        State = State with { LastCall = State.LastCall + 1 };
        return new VoteRound(new VoteRequest(State.LastCall, State.QuorumId, step, ballot, basis), []);
    }

    private void Ask(Asking phase, EarlyDraft? early = null)
    {
        State = State with { Phase = phase };
        _effects.Add(new ProposerEffect.Ask(phase.Round.Request, early));
    }
}
