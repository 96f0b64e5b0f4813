using System.Collections.Immutable;
using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Connects a <see cref="Reconfiguration"/> to its replica: repeats its requests, and carries out its effects.</summary>
internal sealed class RunningReconfiguration
{
    private static readonly RoundTerms Terms = new()
    {
        ResendAfter = TimeSpan.FromMilliseconds(50),
        BacksOff = true,

        // Changes that a voter has reported may have been lost with its disk.
        Patience = TimeSpan.FromSeconds(5),
    };

    private readonly VoterReplica _replica;
    private readonly Founding _founding;
    private readonly string _subject;
    private readonly Reconfiguration _attempt;
    private readonly HashSet<int> _knownNVals = [];
    private Round? _round;

    /// <param name="replica">The replica of the proposer.</param>
    /// <param name="founding">Its part in the first configurations of other n_vals.</param>
    /// <param name="subject">The subject of the group.</param>
    /// <param name="members">See <see cref="ReconfigurationState.Members"/>.</param>
    public RunningReconfiguration(VoterReplica replica, Founding founding, string subject, NodeName[]? members)
    {
        _replica = replica;
        _founding = founding;
        _subject = subject;

        var id = new ReplicaId(replica.Self, replica.Shard.Random() | 1);
        var state = ReconfigurationState.For(replica.State.GroupOf(subject), id, members, call: replica.Shard.Random() >> 2);
        _attempt = new Reconfiguration(subject, replica.Rules, replica, replica.Hosted.Replica.Ballots, state);
        Step(new ReconfigurationInput.Begin());
    }

    /// <summary>True once a successor is known, another attempt has a higher term, or the nodes have not answered in time.</summary>
    public bool HasEnded => _attempt.HasEnded || _round?.IsOverdue != false;

    /// <summary>True if the attempt counts on a majority of the old voters.</summary>
    public bool AsksVoters => _attempt.State.Members is null;

    public void Receive(NodeName from, VotersReply reply)
    {
        if (reply.Call != _attempt.State.Call) return;
        _knownNVals.UnionWith(reply.NVals);
        Step(new ReconfigurationInput.Replied(from, reply));

        // A node that has not agreed may do so soon, for example when it sees the ring.
        if (_attempt.HasAgreed(from)) _round?.Receive(from, reply.Record?.Clock ?? DotSet.Empty);
        else _round?.AskSoon();
    }

    /// <summary>Takes the next step, if an answer, the disk or the time has made it possible.</summary>
    public void Continue()
    {
        if (_attempt.HasWonRound) Step(new ReconfigurationInput.Advance());
        else _round?.Continue();
    }

    private void Step(ReconfigurationInput input)
    {
        foreach (var effect in _attempt.Step(input)) Carry(effect);
    }

    private void Carry(ReconfigurationEffect effect)
    {
        switch (effect)
        {
            case ReconfigurationEffect.Store store:
                _replica.Learn(store.Groups);
                break;

            case ReconfigurationEffect.Ask ask:
                Ask(ask);
                break;

            case ReconfigurationEffect.Compose compose:
                Compose(compose);
                break;

            case ReconfigurationEffect.Announce { Chosen: var chosen }:
                var forked = chosen.Forks.SelectMany(_replica.PrimariesOf);
                _replica.CompareWith(_attempt.State.Acceptors.Concat(chosen.Configuration.Names).Concat(forked));
                break;

            default:
                throw new UnreachableException($"No shell for effect {effect.GetType().Name}.");
        }
    }

    private void Ask(ReconfigurationEffect.Ask ask)
    {
        Invariant.Require(_replica.State.GroupOf(_subject).IsSealed, "a proposer has stored its own promise before it asks others");
        var fetchesInto = ask.Wanted == WantedRecord.None ? null : _replica.Hosted;
        var terms = Terms with { FetchesInto = fetchesInto, MayRepeat = _replica.Backlogs.MayRepeat };
        _round = new Round(_replica.Shard, ask.Nodes, terms, Send);
        _round.Continue();

        void Send(NodeName node) => _replica.Send(node, new VotersRequest(ask.Call, _replica.State, ask.Wanted, ask.Handover));
    }

    /// <summary>Only the common group has forks, and chooses the first configurations of other n_vals.</summary>
    private void Compose(ReconfigurationEffect.Compose compose)
    {
        var diskCount = compose.Voters.Count(voter => voter.Disk != 0);
        Invariant.Require(diskCount > compose.Voters.Length / 2, "fewer than half of the places in a successor are vacant");

        var isCommon = _subject == VoterGroup.Common;
        var next = new Configuration(compose.Number, _replica.NewConfigurationId(), compose.Voters, _replica.HomesOf(_subject))
        {
            Founded = isCommon ? Founded() : [],
        };
        Step(new ReconfigurationInput.Composed(next, isCommon ? [.. _replica.Forks] : []));
    }

    private ImmutableArray<FirstConfiguration> Founded() =>
        AsksVoters && _attempt.State.Old.Number > 0 ? _founding.ChosenByVoters() : _founding.ChosenByMembers(_knownNVals.Order());
}
