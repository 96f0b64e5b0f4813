using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <content>Carries out the effects of proposers and acceptors, as <c>LocalProposer</c> and <c>LocalAcceptor</c> do.</content>
internal sealed partial class ModelCluster
{
    private static readonly Record[] AnyRecords = [new(RecordKind.Delta, new byte[1])];

    public bool MayPropose(NodeName name) =>
        this[name] is { HasStarted: true, Proposer.Phase: ProposerPhase.Idle } && ViewOf(name).RoleOf() == VoterRole.Voter;

    public bool HasWonRound(NodeName name) => this[name].ProposerRequest is not null && ProposerOf(name).HasWonRound(ViewOf(name).Quorum);

    /// <summary>A leader begins a batch. Another node begins a term.</summary>
    public void Propose(NodeName name)
    {
        var node = this[name];
        var view = ViewOf(name);
        if (node.Proposer.IsLeading)
        {
            this[name] = node with { BatchCount = node.BatchCount + 1, MustSee = History.Acknowledged };
            var carrier = view.Primaries.First(other => other != name);
            Step(name, new ProposerInput.BeginBatch(DraftsEarly && !view.Quorum.IsJoint ? carrier : null));
        }
        else
        {
            this[name] = node with { TermCount = node.TermCount + 1 };
            Step(name, new ProposerInput.Campaign(new ReplicaId(name, (ulong)node.CrashCount + 1), view.QuorumId));
        }
    }

    public void Advance(NodeName name) => Step(name, new ProposerInput.Advance());

    public void StepDown(NodeName name)
    {
        if (this[name].Proposer is { IsLeading: false, Phase: ProposerPhase.Idle }) return;
        Log?.Add($"{name} ends its term");
        Step(name, new ProposerInput.StepDown());
    }

    private Proposer ProposerOf(NodeName name) => new(name, Type, _decisionRules, this[name], this[name].Proposer);

    private void Step(NodeName name, ProposerInput input)
    {
        var proposer = ProposerOf(name);
        var batch = (input as ProposerInput.Drafted)?.Batch ?? proposer.State.Batch;
        var effects = proposer.Step(input);
        this[name] = this[name] with { Proposer = proposer.State };
        if (proposer.State.Phase is not ProposerPhase.Asking) Replace(name, proposerRequest: null);
        foreach (var effect in effects) Carry(name, effect, batch);
    }

    private void Carry(NodeName name, ProposerEffect effect, Proposal? batch)
    {
        switch (effect)
        {
            case ProposerEffect.Ask ask:
                var request = new OpenRequest(name, ViewOf(name).Quorum.Nodes, ask.Request, ask.Early);
                if (this[name].Proposer.Phase is ProposerPhase.Asking) Replace(name, request);
                Log?.Add($"{name} asks: {Describe.Request((VoteRequest)request.For(ask.Early?.Carrier ?? name))}");
                Deliver(request, name);
                break;

            case ProposerEffect.Draft draft:
                Draft(name, draft);
                break;

            case ProposerEffect.Chosen:
                Log?.Add($"{name} answers the client of {Describe.Changes(batch!.Dots)}");
                History = History.Answer(batch!.Dots);
                RequireMajorityWith(batch.Dots);
                break;

            case ProposerEffect.Discarded:
                Log?.Add($"{name} discards {Describe.Changes(batch!.Dots)}");
                History = History.Discard(batch!.Dots);
                break;

            case ProposerEffect.Deposed:
                Log?.Add($"{name} is deposed");
                break;

            default:
                throw new UnreachableException(effect.GetType().Name);
        }
    }

    /// <summary>Plain reads ask a majority. After a change of the ring, they rely on handoff, which the model lacks.</summary>
    private void RequireMajorityWith(DotSet change) => History.Require(
        _nodes.Any(node => node.SeesNewRing) || _nodes.Count(node => node.Has(change) || node.Name == Loser) > OldPrimaries.Length / 2,
        "a client gets its answer before a majority has the change");

    private void Draft(NodeName name, ProposerEffect.Draft draft)
    {
        var node = this[name];
        var change = History.DotOf((10 * IndexOf(name)) + node.DraftCount + 1);
        Log?.Add($"{name} drafts {Describe.Changes(change)} on {Describe.Changes(node.Clock)}");
        History = History.Draft(change, node.Clock, node.MustSee);
        this[name] = node with { DraftCount = node.DraftCount + 1 };
        Step(name, new ProposerInput.Drafted(new Proposal(draft.Term, draft.Sequence, AnyRecords, change, RefusedUpTo: 0)));
    }

    private void Replace(NodeName name, OpenRequest? proposerRequest)
    {
        if (ReferenceEquals(this[name].ProposerRequest, proposerRequest)) return;
        KeepAsLate(this[name].ProposerRequest);
        this[name] = this[name] with { ProposerRequest = proposerRequest };
    }

    private void DeliverVoteRequest(NodeName from, NodeName to, VoteRequest request, bool losesReplies)
    {
        var view = ViewOf(to);
        var role = view.RoleOf();
        if (view.QuorumId != request.QuorumId || role is VoterRole.None or VoterRole.Waiting)
        {
            Log?.Add($"  {to} refuses: it {(view.Group.IsSealed ? "is sealed" : "has another quorum")}");
            return;
        }

        List<Vote> votes = [];
        var acceptorRole = role == VoterRole.Learner ? AcceptorRole.EmptyLearner : AcceptorRole.Voter;
        Carry(to, acceptorRole, new Acceptor(_decisionRules, this[to]).Receive(request, acceptorRole), votes);
        foreach (var vote in votes)
        {
            Log?.Add($"  {to} {Describe.Answer(request, vote, role)}{(losesReplies ? " (lost)" : "")}");
            if (!losesReplies) Step(from, new ProposerInput.Voted(to, vote));
        }
    }

    private void Carry(NodeName name, AcceptorRole role, AcceptorEffect[] effects, List<Vote> votes)
    {
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case AcceptorEffect.Store store:
                    this[name] = this[name].Store(store.Ballot);
                    break;

                case AcceptorEffect.Join join:
                    var chosen = join.Request.Ballot.Slot!.Dots;
                    History = History.Join(chosen);
                    this[name] = this[name] with { Clock = this[name].Clock.Union(chosen) };
                    Carry(name, role, new Acceptor(_decisionRules, this[name]).Joined(join, isWhole: true, role), votes);
                    break;

                case AcceptorEffect.Answer answer:
                    votes.Add(answer.Vote);
                    break;

                case AcceptorEffect.AnswerWhenDurable later:
                    votes.Add(new Vote(later.Call, later.Ballot, later.Clock ?? this[name].Clock));
                    break;

                case AcceptorEffect.AwaitBasis awaited:
                    Log?.Add($"  {name} waits for {Describe.Changes(awaited.Request.Basis.Except(this[name].Clock))}");
                    break;

                default:
                    throw new UnreachableException(effect.GetType().Name);
            }
        }
    }
}
