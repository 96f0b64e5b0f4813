using GossipCluster.Core.Causality;
using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.AntiEntropy;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>Decides whether a group needs a successor, and when this node proposes one. The new voters take turns.</summary>
internal sealed class SuccessionSchedule(VoterReplica replica, Founding founding, Census census, string subject)
{
    // The head start of each node over the next one. It grows with each attempt, so that slow nodes stop ending each other's terms.
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(250);
    private const int TurnFactorMax = 8;

    private readonly ShardContext _shard = replica.Shard;
    private Succession? _attempt;

    // Since when this node has seen no other proposer at work; null while it has nothing to propose.
    private TimeSpan? _quietSince;

    // The promise when the ring last changed. Its proposer has ended that attempt.
    private Term? _ended;

    public bool IsBusy => _quietSince is not null;

    /// <summary>True if enough old and new voters can be reached.</summary>
    public bool CanSucceed =>
        Wish.Count(_shard.Reaches) > Wish.Length / 2 && (HasMajority || founding.IsExpected || census.CanFinish);

    /// <summary>True if the group needs a successor.</summary>
    public bool IsDue => !replica.HasNextVoters(subject) || Wish.Any(HasOtherDisk) || Succession.ForksOf(replica, subject).Any()
        || (subject == VoterGroup.Common && founding.IsDue);

    private VoterGroup Group => replica.State.GroupOf(subject);

    private NodeName[] Wish => replica.WishOf(subject);

    private bool HasMajority => replica.HasMajority(subject);

    public void RingChanged()
    {
        _ended = Group.Promise;
        StartOver();
    }

    /// <summary>The attempt has ended, or the disk has lost its promise.</summary>
    public void StartOver()
    {
        _attempt = null;
        _quietSince = null;
    }

    /// <summary>Another node has sent a request in a round.</summary>
    public void NoteRequest(NodeName from)
    {
        if (IsBusy && Group.Promise?.Proposer.Node == from) _quietSince = _shard.Now;
    }

    public void Receive(NodeName from, VotersReply reply) => _attempt?.Receive(from, reply);

    public void Continue()
    {
        if (_attempt is { } attempt && !attempt.HasEnded && attempt.AsksVoters == HasMajority && CanSucceed)
        {
            attempt.Continue();
            if (attempt.HasEnded) StartOver();
            return;
        }

        if (_attempt is not null) StartOver();
        if (!MayPropose())
        {
            _quietSince = null;
            return;
        }

        _quietSince ??= _shard.Now;
        if (_shard.Now < _quietSince + Delay()) return;

        _attempt = new Succession(replica, founding, subject, HasMajority ? null : AllNodes());
    }

    /// <summary>Without a majority of old voters, only the census can find their data. Handoff may have moved it anywhere.</summary>
    private bool MayPropose() =>
        Wish.Contains(_shard.Self) && IsDue && CanSucceed && (HasMajority ? MayFetch() && !AwaitsCopies() : CanAskAll());

    /// <summary>The old list votes while new primaries get their data, unless the new one is as strong without them.</summary>
    private bool AwaitsCopies()
    {
        if (Group.IsSealed || !replica.LeadersOf(subject).Any()) return false;
        var reachable = Wish.Where(_shard.Reaches).ToList();
        var filled = reachable.Count(node => MayVote(node) || replica.ReadinessOf(node) is { IsFilled: true });
        if (filled == reachable.Count) return false;
        if (filled <= Wish.Length / 2) return true;

        var losesVoter = Group.List.Names.Except(Wish).Any(MayVote);
        var gainsVoter = reachable.Intersect(Group.List.Names).Any(node => !MayVote(node));
        return losesVoter && !gainsVoter;
    }

    private bool MayFetch() => Group.List.Names.Any(node => RegionQuorums.MayPull(replica.Hosted, _shard.View, node));

    private bool CanAskAll() =>
        !founding.AwaitsFounders && _shard.View.Lacking(Capability.Successions).IsEmpty && census.RingOf(replica.Hosted) is not null;

    /// <summary>A removed node that is unreachable counts as a lost disk.</summary>
    private NodeName[] AllNodes()
    {
        var departed = _shard.View.DepartedWithLists.Where(_shard.Reaches);
        return [.. _shard.View.Ring.Members.Select(member => member.Name).Union(departed)];
    }

    /// <summary>Old voters go first, because they have the data. A node with a slow disk goes last.</summary>
    private TimeSpan Delay()
    {
        var able = Wish.Where(node => _shard.Reaches(node) && replica.ReadinessOf(node) is not { MayLead: false });
        var inOrder = able.OrderBy(node => !MayVote(node)).ToList();
        var place = replica.Hosted.HasSlowDisk ? Wish.Length : inOrder.IndexOf(_shard.Self);
        if (Group.Promise is not { } promise || promise == _ended || !_shard.Reaches(promise.Proposer.Node)) return Turn * place;

        var attempts = promise.Number - (_ended?.Number ?? 0);
        return Turn * (place + 1) * Math.Clamp(attempts, 1, TurnFactorMax);
    }

    private bool MayVote(NodeName node) =>
        Group.List.Names.Contains(node) && replica.MayVote(new Voter(node, Group.List.DiskOf(node)));

    private bool HasOtherDisk(NodeName node) =>
        replica.DiskOf(node) is { } disk && disk != 0 && !replica.Rules.HasPlace(Group.List.DiskOf(node), disk);
}
