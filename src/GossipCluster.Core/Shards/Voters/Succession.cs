using System.Collections.Immutable;
using System.Diagnostics;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Rounds;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>One attempt to choose the successor of a list of voters, in one term of Paxos (docs/design.md#0057).</summary>
/// <remarks>
/// <code>
///   Preparing      the old voters promise the term, stop voting, and report their records
///   HandingOver    a majority of the new voters adopts these records; skipped if a successor was accepted before
///   Accepting      the old voters accept the new list
/// </code>
/// </remarks>
internal sealed class Succession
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
    private readonly ShardContext _shard;
    private readonly string _subject;
    private readonly VoterList _old;
    private readonly NodeName[]? _members;
    private readonly Term _term;
    private readonly Dictionary<NodeName, VotersReply> _replies = [];
    private readonly HashSet<int> _knownNVals = [];
    private Phase _phase;
    private Round _round = null!;
    private ulong _call;

    /// <param name="replica">The replica of the proposer.</param>
    /// <param name="founding">Its part in the first lists of other n_vals.</param>
    /// <param name="subject">The subject of the group.</param>
    /// <param name="members">Null if the old list has a majority. Otherwise all nodes that may have voted; each must answer.</param>
    public Succession(VoterReplica replica, Founding founding, string subject, NodeName[]? members)
    {
        _replica = replica;
        _founding = founding;
        _shard = replica.Shard;
        _subject = subject;
        _members = members;
        _old = Group.List;
        _term = new Term((Group.Promise?.Number ?? 0) + 1, new ReplicaId(_shard.Self, _shard.Random() | 1));

        // The new voters are asked too. So they learn that somebody is at work, and report their disks.
        replica.Learn([Group with { Promise = _term }]);
        Ask(Phase.Preparing, Deciders.Union(Wish));
    }

    private enum Phase
    {
        Preparing,
        HandingOver,
        Accepting,
    }

    /// <summary>True once a successor is known, another proposer has a higher term, or the nodes have not answered in time.</summary>
    public bool HasEnded => Group.List.Rank != _old.Rank || Group.Promise != _term || _round.IsOverdue;

    /// <summary>True if the attempt counts on a majority of the old list.</summary>
    public bool AsksVoters => _members is null;

    private VoterGroup Group => _replica.State.GroupOf(_subject);

    private NodeName[] Wish => _replica.WishOf(_subject);

    private IEnumerable<NodeName> Deciders => _members ?? _old.Names;

    public void Receive(NodeName from, VotersReply reply)
    {
        if (reply.Call != _call) return;
        _knownNVals.UnionWith(reply.NVals);
        if (!Agrees(from, reply)) _round.AskSoon();
        else if (_round.Receive(from, reply.Record?.Clock ?? DotSet.Empty)) _replies.Add(from, reply);
    }

    /// <summary>Takes the next step, if an answer, the disk or the time has made it possible.</summary>
    public void Continue()
    {
        var counted = _replies.Where(Counts).ToDictionary();
        if (!IsWon(counted))
        {
            _round.Continue();
            return;
        }

        switch (_phase)
        {
            case Phase.Preparing when _replica.Rules.ToFinish(Group.Accepted) is { } accepted:
                Propose(accepted with { Term = _term });
                break;

            case Phase.Preparing:
                var record = VotingRecord.Join([.. counted.Values.Select(reply => reply.Record!)]);
                Ask(Phase.HandingOver, Wish, _replica.Rules.HandedOver(record));
                break;

            case Phase.HandingOver:
                Propose(new Successor(_term, NewList(), [.. ForksOf(_replica, _subject)]));
                break;

            case Phase.Accepting:
                Announce(Group.Accepted!);
                break;

            default:
                throw new UnreachableException($"No step after {_phase}.");
        }
    }

    /// <summary>The subjects that must leave a group, because they need other voters.</summary>
    public static IEnumerable<string> ForksOf(VoterReplica replica, string subject) => subject != VoterGroup.Common ? []
        : replica.Subjects.Where(other => !replica.State.HasGroup(other) && !HaveOneWish(replica, other, subject));

    private static bool HaveOneWish(VoterReplica replica, string one, string other) =>
        replica.WishOf(one).ToHashSet().SetEquals(replica.WishOf(other));

    /// <summary>False for a reply that may change if the node is asked again.</summary>
    private bool Agrees(NodeName from, VotersReply reply)
    {
        var group = reply.State.GroupOf(_subject);
        if (group.List.Rank != _old.Rank || group.Promise != _term) return false;
        if (_phase == Phase.HandingOver) return reply is { HasHandover: true, State.Disk: not 0 };
        if (!reply.IsRecovered && HasPlace(from, reply)) return false;

        // A voter that sees an earlier ring may still acknowledge plain writes in it.
        return _phase == Phase.Preparing
            ? reply.Record is not null && reply.Ring == _shard.View.Ring.Version
            : group.Accepted?.Term == _term;
    }

    private bool HasPlace(NodeName node, VotersReply reply) =>
        _old.Names.Contains(node) && _replica.Rules.HasPlace(_old.DiskOf(node), reply.State.Disk);

    private bool Counts(KeyValuePair<NodeName, VotersReply> reply)
    {
        if (_phase == Phase.HandingOver) return true;
        var decides = _members?.Contains(reply.Key) ?? HasPlace(reply.Key, reply.Value);
        return decides && _round.Counts(reply.Key);
    }

    private bool IsWon(Dictionary<NodeName, VotersReply> counted) =>
        counted.Count >= (_phase == Phase.HandingOver ? (Wish.Length / 2) + 1 : _members?.Length ?? _old.Majority);

    /// <summary>A voter that lacks the handover is like one that has missed some votes: each majority has another that has it.</summary>
    private VoterList NewList()
    {
        var voters = _replica.NextVotersOf(_subject).Select(node => new Voter(node, _replies.GetValueOrDefault(node)?.State.Disk ?? LastDiskOf(node)));
        return new VoterList(_old.Number + 1, _replica.NewListId(), [.. voters], _replica.HomesOf(_subject)) { FirstLists = FirstLists() };
    }

    private ImmutableArray<FirstList> FirstLists()
    {
        if (_subject != VoterGroup.Common) return [];
        return AsksVoters ? _founding.ChosenByVoters() : _founding.ChosenByMembers(_knownNVals.Order());
    }

    private ulong LastDiskOf(NodeName node) => _replica.DiskOf(node) ?? _old.DiskOf(node);

    private void Propose(Successor successor)
    {
        _replica.Learn([Group with { Accepted = successor }]);
        Ask(Phase.Accepting, Deciders);
    }

    private void Announce(Successor chosen)
    {
        _replica.Learn(chosen.Forks.Prepend(_subject).Select(subject => new VoterGroup(subject, chosen.List)));
        _replica.CompareWith(Deciders.Concat(chosen.List.Names).Concat(chosen.Forks.SelectMany(_replica.WishOf)));
    }

    private void Ask(Phase phase, IEnumerable<NodeName> nodes, VotingRecord? handover = null)
    {
        _phase = phase;
        _call = _shard.NextNumber();
        _replies.Clear();

        var isPrepare = phase == Phase.Preparing;
        var wanted = isPrepare ? WantedRecord.WithOwed : WantedRecord.None;
        var terms = Terms with { FetchesInto = isPrepare ? _replica.Hosted : null, MayRepeat = _replica.Backlogs.MayRepeat };
        _round = new Round(_shard, nodes, terms, Send);
        _round.Continue();

        void Send(NodeName node) => _replica.Send(node, new VotersRequest(_call, _replica.State, wanted, handover));
    }
}
