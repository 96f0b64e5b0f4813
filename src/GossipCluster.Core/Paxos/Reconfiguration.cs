using System.Diagnostics;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>One attempt to choose the successor of a configuration: one term of Paxos (docs/deciding.md#a-reconfiguration).</summary>
/// <remarks>
/// <code>
///   Preparing -> HandingOver -> Accepting -> Announce
///   Preparing ----------------> Accepting -> Announce     if an earlier attempt has proposed a successor
/// </code>
/// Requests and replies carry the whole <see cref="VoterState"/>, and each receiver joins it with its own. So a prepare is a state with a
/// higher promise, and an accept is one with a successor. The proposer finds an earlier successor in its own joined state.
/// </remarks>
internal sealed class Reconfiguration(
    string subject, ReconfigurationRules rules, IVoterReader node, IReplicaReader replica, ReconfigurationState state)
{
    private readonly GroupView _view = new(node, rules, subject);
    private readonly List<ReconfigurationEffect> _effects = [];

    public ReconfigurationState State { get; private set; } = state;

    /// <summary>True once a successor is known, or another attempt has a higher term.</summary>
    public bool HasEnded => !IsOfThisAttempt(_view.Group);

    /// <summary>True if enough nodes have agreed to the last request, and this replica has all that it must hand over.</summary>
    public bool HasWonRound => Counted.Count() >= NeededCount && !(State.Phase == ReconfigurationPhase.Preparing && _view.AwaitsPastWrites);

    private int NeededCount =>
        State.Phase == ReconfigurationPhase.HandingOver ? (_view.Primaries.Length / 2) + 1
        : State.Members is { } members ? rules.NeededOf(members)
        : State.Old.Majority;

    private IEnumerable<VotersReply> Counted => State.Replies.Where(each => Counts(each.From, each.Reply)).Select(each => each.Reply);

    /// <summary>True if a node has agreed to the last request.</summary>
    public bool HasAgreed(NodeName peer) => State.Replies.Any(each => each.From == peer);

    /// <summary>Takes one input, and returns its effects.</summary>
    public ReconfigurationEffect[] Step(ReconfigurationInput input)
    {
        _effects.Clear();
        switch (input)
        {
            case ReconfigurationInput.Begin: Prepare(); break;
            case ReconfigurationInput.Replied replied: Count(replied.From, replied.Reply); break;
            case ReconfigurationInput.Advance: Advance(); break;
            case ReconfigurationInput.Composed next: Propose(new Successor(State.Term, next.Configuration, next.Forks)); break;
            default: throw new UnreachableException($"No step for {input.GetType().Name}.");
        }

        return [.. _effects];
    }

    /// <summary>The primaries are asked too. So they learn that an attempt is running, and report their disks.</summary>
    private void Prepare()
    {
        _effects.Add(new ReconfigurationEffect.Store([_view.Group with { Promise = State.Term }]));
        Ask(ReconfigurationPhase.Preparing, State.Acceptors.Union(_view.Primaries), WantedRecord.WithOwed);
    }

    private void Count(NodeName from, VotersReply reply)
    {
        if (reply.Call != State.Call || HasAgreed(from) || !Agrees(from, reply)) return;
        State = State with { Replies = State.Replies.Add((from, reply)) };
    }

    private bool Agrees(NodeName from, VotersReply reply)
    {
        var group = reply.State.GroupOf(subject);
        if (!IsOfThisAttempt(group)) return false;
        if (State.Phase == ReconfigurationPhase.HandingOver) return reply is { HasHandover: true, State.Disk: not 0 };

        // A voter that has not recovered may run on an old copy of its disk, which lacks its last votes.
        if (!reply.IsRecovered && HasPlace(from, reply)) return false;
        if (State.Phase == ReconfigurationPhase.Accepting) return group.Accepted?.Term == State.Term;

        // A voter that sees an earlier ring may still acknowledge plain writes in it.
        return reply.Record is not null && reply.Ring == node.Ring;
    }

    /// <summary>A promise counts only when this replica has the changes that it reports, so that the primaries can fetch them.</summary>
    private bool Counts(NodeName from, VotersReply reply)
    {
        if (State.Phase == ReconfigurationPhase.HandingOver) return _view.Primaries.Contains(from);
        var isAcceptor = State.Members?.Contains(from) ?? HasPlace(from, reply);
        return isAcceptor && (reply.Record is null || replica.Has(reply.Record.Clock));
    }

    private void Advance()
    {
        Invariant.Require(!HasEnded && HasWonRound, "a reconfiguration advances only in its own term, and with a quorum");
        switch (State.Phase)
        {
            case ReconfigurationPhase.Preparing when rules.ToFinish(_view.Group.Accepted) is { } accepted:
                Invariant.Require(State.Term.IsAbove(accepted.Term), "promises report only successors of earlier terms");
                Propose(accepted with { Term = State.Term });
                break;

            case ReconfigurationPhase.Preparing:
                HandOver();
                break;

            case ReconfigurationPhase.HandingOver:
                Compose();
                break;

            case ReconfigurationPhase.Accepting:
                Announce();
                break;

            default:
                throw new UnreachableException($"No step after {State.Phase}.");
        }
    }

    private void HandOver()
    {
        var record = VotingRecord.Join([.. Counted.Select(reply => reply.Record!)]);
        if (rules.HandsOverPast && !_view.Group.Past.IsEmpty) record = record with { Clock = record.Clock.Union(replica.Clock) };
        Ask(ReconfigurationPhase.HandingOver, _view.Primaries, handover: rules.HandedOver(record));
    }

    /// <summary>A voter that lacks the handover is like one that has missed some votes: each majority has another that has it.</summary>
    private void Compose()
    {
        NodeName[] informed = [.. State.Replies.Select(each => each.From)];
        var voters = _view.NextVoters(informed);
        Invariant.Require(voters.Intersect(informed).Count() > voters.Length / 2, "a majority of the new voters has the handover");
        _effects.Add(new ReconfigurationEffect.Compose(State.Old.Number + 1, [.. voters.Select(name => new Voter(name, DiskOf(name)))]));
    }

    private void Propose(Successor successor)
    {
        Invariant.Require(successor.Configuration.Number == State.Old.Number + 1, "a successor has the next number");
        _effects.Add(new ReconfigurationEffect.Store([_view.Group with { Accepted = successor }]));
        Ask(ReconfigurationPhase.Accepting, State.Acceptors);
    }

    private void Announce()
    {
        var chosen = _view.Group.Accepted;
        Invariant.Require(chosen?.Term == State.Term, "the proposer has accepted its own successor");
        var groups = chosen.Forks.Prepend(subject).Select(each => new VoterGroup(each, chosen.Configuration));
        _effects.Add(new ReconfigurationEffect.Store([.. groups]));
        _effects.Add(new ReconfigurationEffect.Announce(chosen));
    }

    private void Ask(
        ReconfigurationPhase phase, IEnumerable<NodeName> nodes, WantedRecord wanted = WantedRecord.None, VotingRecord? handover = null)
    {
        State = State with { Phase = phase, Call = State.Call + 1, Replies = [] };
        _effects.Add(new ReconfigurationEffect.Ask([.. nodes], State.Call, wanted, handover));
    }

    /// <summary>The disk that has the handover, or else the last one that the node is known to have.</summary>
    private ulong DiskOf(NodeName name)
    {
        var reply = State.Replies.FirstOrDefault(each => each.From == name).Reply;
        return reply?.State.Disk ?? node.DiskOf(name) ?? State.Old.DiskOf(name);
    }

    private bool IsOfThisAttempt(VoterGroup group) => group.Configuration.Rank == State.Old.Rank && group.Promise == State.Term;

    private bool HasPlace(NodeName voter, VotersReply reply) =>
        State.Old.Includes(voter) && rules.HasPlace(State.Old.DiskOf(voter), reply.State.Disk);
}
