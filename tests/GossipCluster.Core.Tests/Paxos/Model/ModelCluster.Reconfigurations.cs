using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <content>Carries out the effects of reconfigurations, as <c>RunningReconfiguration</c> and <c>LocalVoter</c> do.</content>
internal sealed partial class ModelCluster
{
    public bool MayReconfigure(NodeName name)
    {
        var view = ViewOf(name);
        if (!this[name].HasStarted || !view.IsPrimary) return false;

        var isDue = view.NeedsSuccessor || (HasNewNVal && view.Configuration.FirstOf(NewNVal) is null);
        return isDue && (view.HasMajority || (AsksMembers && Away is null));
    }

    public bool HasWonAttemptRound(NodeName name) => this[name].Attempt is not null && AttemptOf(name).HasWonRound;

    public void SeeNewRing(NodeName name)
    {
        EndAttempt(name);
        this[name] = this[name] with { SeesNewRing = true, Reports = [] };
        if (this[name].HasStarted) Review(name);
    }

    /// <summary>D starts. It has joined the ring before.</summary>
    public void StartNewcomer()
    {
        var name = Names[3];
        this[name] = this[name] with { HasStarted = true, SeesNewRing = true };
        Review(name);
    }

    public void Reconfigure(NodeName name)
    {
        EndAttempt(name);
        var node = this[name];
        var count = node.AttemptCount + 1;
        var members = ViewOf(name).HasMajority ? null : node.SeesNewRing ? Names : OldPrimaries;
        var attempt = ReconfigurationState.For(node.Group, new ReplicaId(name, (ulong)count), members, call: 10 * (ulong)count);
        this[name] = node with { Attempt = attempt, AttemptCount = count };
        Step(name, new ReconfigurationInput.Begin());
    }

    public void AdvanceAttempt(NodeName name) => Step(name, new ReconfigurationInput.Advance());

    /// <summary>One node sends its state to another one, outside of any round.</summary>
    public void Compare(NodeName from, NodeName to) => Learn(to, from, this[from].Voters);

    public void EndAttempt(NodeName name)
    {
        if (this[name].Attempt is null) return;
        KeepAsLate(this[name].AttemptRequest);
        this[name] = this[name] with { Attempt = null, AttemptRequest = null };
    }

    private Reconfiguration AttemptOf(NodeName name) =>
        new(VoterGroup.Common, _reconfigurationRules, new ModelReader(this[name], Away), this[name], this[name].Attempt!);

    private void Step(NodeName name, ReconfigurationInput input)
    {
        var attempt = AttemptOf(name);
        var effects = attempt.Step(input);
        this[name] = this[name] with { Attempt = attempt.State };
        foreach (var effect in effects) Carry(name, effect);
    }

    private void Carry(NodeName name, ReconfigurationEffect effect)
    {
        switch (effect)
        {
            case ReconfigurationEffect.Store store:
                Store(name, this[name].Voters.Join(store.Groups));
                break;

            case ReconfigurationEffect.Ask ask:
                var request = new OpenRequest(name, ask.Nodes, new VotersRequest(ask.Call, this[name].Voters, ask.Wanted, ask.Handover));
                KeepAsLate(this[name].AttemptRequest);
                this[name] = this[name] with { AttemptRequest = request };
                Log?.Add($"{name} asks {string.Join(' ', ask.Nodes)}: {Describe.Request((VotersRequest)request.Message)}");
                if (ask.Nodes.Contains(name)) Deliver(request, name);
                break;

            case ReconfigurationEffect.Compose compose:
                Step(name, new ReconfigurationInput.Composed(Compose(name, compose), Forks: []));
                break;

            case ReconfigurationEffect.Announce:
                // The announcements are comparisons, which may be lost.
                break;

            default:
                throw new UnreachableException(effect.GetType().Name);
        }
    }

    private Configuration Compose(NodeName name, ReconfigurationEffect.Compose compose)
    {
        var id = (10 * (IndexOf(name) + 1)) + this[name].AttemptCount;
        var founded = this[name].Group.Configuration.FoundedInSuccessor(
            HasNewNVal ? [NewNVal] : [], n => new FirstConfiguration(n, id, compose.Voters), _reconfigurationRules);
        return new Configuration(compose.Number, id, compose.Voters) { Founded = founded };
    }

    private void DeliverVotersRequest(NodeName from, NodeName to, VotersRequest request, bool losesReply)
    {
        Learn(to, from, request.State);
        var hasHandover = request.Handover is { } handover && TryAdopt(to, handover);

        var node = this[to];
        var record = request.Wanted == WantedRecord.None ? null : new VotingRecord(node.Ballot is { } own ? [own] : [], node.Clock);
        var reply = new VotersReply(request.Call, node.Voters, node.SeesNewRing ? 2 : 1, record)
        {
            IsRecovered = true,
            HasHandover = hasHandover,
        };
        Log?.Add($"  {to} {Describe.Answer(request, reply)}{(losesReply ? " (lost)" : "")}");
        if (losesReply) return;

        Learn(from, to, reply.State);
        if (this[from].Attempt is not null) Step(from, new ReconfigurationInput.Replied(to, reply));
    }

    private bool TryAdopt(NodeName name, VotingRecord handover)
    {
        if (!ViewOf(name).IsPrimary || !this[name].Has(handover.Clock)) return false;
        foreach (var ballot in handover.Ballots) this[name] = this[name].Store(ballot);
        return true;
    }

    private void Learn(NodeName name, NodeName from, VoterState state)
    {
        if (name == from) return;
        Store(name, this[name].Voters.Join(state.Groups));

        var node = this[name];
        var others = node.Reports.RemoveAll(report => report.Name == from);
        var isNamedSo = node.Group.Configuration.Voters.Contains(new Voter(from, state.Disk));
        var matters = !isNamedSo && (AsksMembers || NewPrimaries.Contains(from) || node.Group.Configuration.Names.Contains(from));
        this[name] = node with { Reports = matters ? others.Add(new Voter(from, state.Disk)) : others };
    }

    private void Store(NodeName name, VoterState voters)
    {
        var node = this[name];
        if (ReferenceEquals(voters, node.Voters)) return;

        voters.RequireFollows(node.Voters);
        var next = voters.Groups[0].Configuration;
        var isNew = !ReferenceEquals(next, node.Group.Configuration);
        this[name] = node with { Voters = voters, Reports = isNew ? [] : node.Reports };
        if (isNew) Log?.Add($"{name} has {Describe.Voters(next)}");
        foreach (var other in _nodes.Select(each => each.Group.Configuration).Append(LostConfiguration))
            History.Require(other.Number != next.Number || other.Id == next.Id, "a configuration has two successors");
        if (next.FirstOf(NewNVal) is { } first) History = History.ChooseFirst(first.Id);
        Review(name);
    }

    /// <summary>Follows a new ring or state. A former voter deletes its data at once, which is sooner than a real node does.</summary>
    private void Review(NodeName name)
    {
        var node = this[name];
        var view = ViewOf(name);
        if (node.Voters.Disk == 0 && view.IsPrimary) this[name] = node with { Voters = node.Voters with { Disk = DiskOf(name) } };
        if (node.Voters.Disk != 0 && view.MayRetire)
        {
            Log?.Add($"{name} deletes its replica");
            this[name] = node with { Voters = node.Voters with { Disk = 0 }, Clock = DotSet.Empty };
        }

        if (node.Attempt is not null && AttemptOf(name).HasEnded) EndAttempt(name);
        if (view.QuorumId != node.Proposer.QuorumId) StepDown(name);
    }
}
