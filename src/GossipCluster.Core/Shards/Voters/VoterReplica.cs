using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>A replica has a new list of voters.</summary>
internal sealed record VotersChanged : ShardEffect;

/// <summary>What one replica knows about voters: the lists that are in force, and the primaries that should be in them.</summary>
internal sealed class VoterReplica(ShardContext shard, HostedReplica hosted, VoterRules rules, Backlogs backlogs)
{
    private readonly Dictionary<string, NodeName[]> _wishes = new(StringComparer.Ordinal);

    // The disks that other nodes have reported since the last new list. Older reports could undo what that list has corrected.
    private readonly Dictionary<NodeName, ulong> _reportedDisks = [];

    // The readiness that each other node has reported since the ring last changed.
    private readonly Dictionary<NodeName, Readiness?> _readiness = [];
    private ulong? _homes;

    public ShardContext Shard => shard;

    public HostedReplica Hosted => hosted;

    public VoterRules Rules => rules;

    public Backlogs Backlogs => backlogs;

    /// <summary>Including what is not durable yet.</summary>
    public VoterState State => hosted.Replica.Voters;

    /// <summary>The id of the disk, if this process has chosen it; otherwise 0. Such a disk is no old copy.</summary>
    public ulong NewDisk { get; private set; }

    /// <summary>How often a list has changed in this process.</summary>
    public int ListChanges { get; private set; }

    /// <summary>The subjects that have a group, and those whose voters may differ from the common ones.</summary>
    public IEnumerable<string> Subjects
    {
        get
        {
            var subjects = State.Groups.Select(group => group.Subject).Union(shard.View.Homes.Keys, StringComparer.Ordinal);
            var hasLimits = shard.View.LimitNVals.Contains(hosted.Address.N);
            return hasLimits ? subjects.Union([VoterGroup.Limits], StringComparer.Ordinal) : subjects;
        }
    }

    /// <summary>True if this node should vote on any subject.</summary>
    public bool IsWished => hosted.Protocol.IsPrimary && Subjects.Any(subject => WishOf(subject).Contains(shard.Self));

    /// <summary>A replica with a full disk counts as filled, because it gets no more data.</summary>
    public Readiness OwnReadiness => new(IsFilled || !shard.DiskTakesWrites, MayLead: shard.DiskTakesWrites && !hosted.HasSlowDisk);

    /// <summary>True if the replica has synced in this ring with all reachable members, or with all but a minority of n_val.</summary>
    public bool HasSyncedEnough
    {
        get
        {
            var role = hosted.Protocol.Role;
            var unsynced = role.OtherMembers.Where(node => !role.HasSyncedInRing(node)).ToList();
            return unsynced.Count <= hosted.Address.N / 2 || !unsynced.Exists(shard.Reaches);
        }
    }

    private bool IsFilled => hosted.Protocol.Role.HasSynced || (hosted.Protocol.IsPrimary && HasSyncedEnough);

    /// <summary>The nodes that should vote on a subject: all primaries for limits, otherwise the primaries in its home.</summary>
    public NodeName[] WishOf(string subject)
    {
        if (_wishes.TryGetValue(subject, out var wish)) return wish;

        wish = subject == VoterGroup.Limits ? [.. hosted.Protocol.Role.Primaries] : Homes.PrimariesOf(shard.View, hosted.Address, subject);
        _wishes.Add(subject, wish);
        return wish;
    }

    /// <summary>What <see cref="VoterList.Homes"/> must be for a subject.</summary>
    public ulong HomesOf(string subject) => subject == VoterGroup.Limits ? _homes ??= rules.HashOfHomes(shard.View) : 0;

    public void ForgetWishes()
    {
        _wishes.Clear();
        _homes = null;
    }

    /// <summary>True if the voters of a subject are those of the ring, and nobody has asked for others.</summary>
    public bool IsSettled(string subject) => Has(subject, WishOf(subject));

    /// <summary>True if another list would have the same voters.</summary>
    public bool HasNextVoters(string subject) => Has(subject, NextVotersOf(subject));

    /// <summary>The primaries. In place of each new one that has not reported its disk, a former primary stays.</summary>
    /// <remarks>Without its disk, a node could not vote, and only a majority of the other voters could correct that.</remarks>
    public NodeName[] NextVotersOf(string subject)
    {
        var list = State.GroupOf(subject).List;
        var wish = WishOf(subject);
        var known = wish.Where(node => list.Names.Contains(node) || rules.MayBecomeVoter(HasReportedDisk(node)));
        var former = list.Voters.Where(voter => !wish.Contains(voter.Name)).OrderByDescending(MayVote).Select(voter => voter.Name);
        return [.. known.Concat(former).Take(wish.Length)];
    }

    /// <summary>The answers that a round on a subject needs.</summary>
    public JointQuorum QuorumOf(string subject) => rules.QuorumOf([.. State.GroupOf(subject).List.Names], WishOf(subject));

    /// <summary>What requests and answers carry, so that only those for the same voters and primaries count together.</summary>
    public long ElectorateIdOf(string subject)
    {
        var list = State.GroupOf(subject).List;
        return list.Consists(WishOf(subject)) ? list.Id : list.Id ^ rules.HashOfPrimaries(WishOf(subject));
    }

    /// <summary>True if a voter is reachable, and is not known to have lost its disk.</summary>
    public bool MayVote(Voter voter) => shard.Reaches(voter.Name) && rules.HasPlace(voter.Disk, DiskOf(voter.Name) ?? voter.Disk);

    /// <summary>True if a majority of the present list may vote.</summary>
    public bool HasMajority(string subject)
    {
        var list = State.GroupOf(subject).List;
        return list.Voters.Count(MayVote) >= list.Majority;
    }

    /// <summary>The primaries that may vote in the present list. Only they can lead its rounds.</summary>
    public IEnumerable<NodeName> LeadersOf(string subject) =>
        State.GroupOf(subject).List.Voters.Where(MayVote).Select(voter => voter.Name).Intersect(WishOf(subject));

    /// <summary>Null for a node that has not reported in this ring.</summary>
    public Readiness? ReadinessOf(NodeName node) => node == shard.Self ? OwnReadiness : _readiness.GetValueOrDefault(node);

    public void NoteReadiness(NodeName node, Readiness readiness) => _readiness[node] = readiness;

    public void ForgetReadiness() => _readiness.Clear();

    /// <summary>True if a list names this node with its present disk.</summary>
    public bool HasPlaceIn(VoterList list) => list.Names.Contains(shard.Self) && rules.HasPlace(list.DiskOf(shard.Self), State.Disk);

    /// <summary>True if this node should vote on a subject, but its list does not name it with its present disk.</summary>
    public bool LacksPlace(string subject) => WishOf(subject).Contains(shard.Self) && !HasPlaceIn(State.GroupOf(subject).List);

    /// <summary>The disk that a node has now; null if that is unknown.</summary>
    public ulong? DiskOf(NodeName node) => node == shard.Self ? State.Disk : _reportedDisks.TryGetValue(node, out var disk) ? disk : null;

    public void NoteDisk(NodeName node, ulong disk) => _reportedDisks[node] = disk;

    public long NewListId() => (long)(shard.Random() >> 2) + 1;

    /// <summary>Joins groups with the own ones. A full disk learns nothing, so it promises nothing.</summary>
    public void Learn(IEnumerable<VoterGroup> groups)
    {
        if (shard.DiskTakesWrites) Stage(State.Join(groups));
    }

    /// <summary>Takes an id if this node should vote. Gives it up once there are successors, so that handoff can end.</summary>
    public void UpdateDisk()
    {
        if (State.Disk == 0 && IsWished)
        {
            NewDisk = shard.Random() | 1;
            Stage(State with { Disk = NewDisk });
        }
        else if (State.Disk != 0 && !IsWished && Subjects.All(IsSettled))
        {
            Stage(State with { Disk = 0 });
            hosted.Protocol.Fallback.TryEmpty();
        }
    }

    /// <summary>Ends all lists, because older nodes vote without them. The next list needs all members.</summary>
    public void EndLists()
    {
        var inUse = State.Groups.Where(group => group.IsSealed || !group.List.Voters.IsEmpty);
        var ended = State.Join(inUse.Select(group => new VoterGroup(group.Subject, new VoterList(group.List.Number + 1, Id: 0, []))));
        Stage(ended.Disk == 0 ? ended : ended with { Disk = 0 });
    }

    /// <summary>Adopts the ballots of other voters. Returns false if the changes on which they rest have not arrived.</summary>
    public bool TryAdopt(VotingRecord record)
    {
        if (!shard.DiskTakesWrites || !hosted.HasAll(record.Clock)) return false;
        foreach (var ballot in record.Ballots) hosted.Replica.Ballots.Stage(ballot);
        if (hosted.Replica.HasPending) hosted.Protocol.Commit.PersistSoon();
        return true;
    }

    public void Send(NodeName to, VotersRequest request)
    {
        if (to != shard.Self && !shard.View.KeepsLists(to)) return;
        backlogs.NoteQuestion(to);
        shard.Send(to, hosted.Address, request with { Readiness = OwnReadiness });
    }

    /// <summary>Sends the own state to nodes, which answer with theirs.</summary>
    public void CompareWith(IEnumerable<NodeName> nodes)
    {
        foreach (var node in nodes.Distinct().Where(shard.Reachable.Contains)) Send(node, new VotersRequest(Call: 0, State));
    }

    private bool HasReportedDisk(NodeName node) => ReadinessOf(node) is not null && DiskOf(node) > 0;

    private bool Has(string subject, NodeName[] voters)
    {
        var group = State.GroupOf(subject);
        return !rules.IsSealed(group) && group.List.Consists(voters) && group.List.Homes == HomesOf(subject);
    }

    private void Stage(VoterState next)
    {
        var before = State;
        if (ReferenceEquals(next, before)) return;
        hosted.Replica.Pending.StageVoters(next);
        hosted.Protocol.Commit.PersistSoon();
        if (next.Groups.Select(group => group.List).SequenceEqual(before.Groups.Select(group => group.List))) return;

        ListChanges++;
        _reportedDisks.Clear();
        shard.Enqueue(hosted.Address, new VotersChanged());
    }
}
