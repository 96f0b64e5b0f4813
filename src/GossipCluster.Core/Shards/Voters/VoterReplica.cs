using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;
using GossipCluster.Core.Shards.Replication;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>A replica has a new configuration, or other past primaries.</summary>
internal sealed record VotersChanged : ShardEffect;

/// <summary>Stores the <see cref="VoterState"/> of one replica, and remembers what other nodes have reported about themselves.</summary>
internal sealed class VoterReplica(ShardContext shard, HostedReplica hosted, VoterRules rules, Backlogs backlogs, PrimaryRoom room)
    : IVoterReader
{
    private readonly Dictionary<string, NodeName[]> _primaries = new(StringComparer.Ordinal);

    // The disks that other nodes have reported since the last new configuration. Older reports could undo what that one has corrected.
    private readonly Dictionary<NodeName, ulong> _reportedDisks = [];

    // The readiness that each other node has reported since the ring last changed.
    private readonly Dictionary<NodeName, Readiness?> _readiness = [];
    private ulong? _homes;

    public ShardContext Shard => shard;

    public HostedReplica Hosted => hosted;

    public VoterRules Rules => rules;

    public Backlogs Backlogs => backlogs;

    public NodeName Self => shard.Self;

    public VoterState State => hosted.Replica.Voters;

    public long Ring => shard.View.Ring.Version;

    /// <summary>The id of the disk, if this process has chosen it; otherwise 0. Such a disk is no old copy.</summary>
    public ulong NewDisk { get; private set; }

    /// <summary>How often a configuration has changed in this process.</summary>
    public int ChangeCount { get; private set; }

    /// <summary>A view of each subject that has a group, and of each whose voters may differ from the common ones.</summary>
    public IEnumerable<GroupView> Views
    {
        get
        {
            var subjects = State.Groups.Select(group => group.Subject).Concat(shard.View.Homes.Keys);
            if (shard.View.LimitNVals.Contains(hosted.Address.N)) subjects = subjects.Append(VoterGroup.Limits);
            return subjects.Distinct(StringComparer.Ordinal).Select(ViewOf);
        }
    }

    /// <summary>All that this replica has voted for, as far as it is on disk.</summary>
    public VotingRecord OwnRecord => new([.. hosted.Replica.Ballots.All], hosted.Replica.Clock);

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

    /// <summary>The subjects that must leave the common group, because they need other voters.</summary>
    public IEnumerable<string> Forks => Views
        .Where(view => !State.HasGroup(view.Subject) && !view.Primaries.ToHashSet().SetEquals(PrimariesOf(VoterGroup.Common)))
        .Select(view => view.Subject);

    private bool IsFilled => hosted.Protocol.Role.HasSynced || (hosted.Protocol.IsPrimary && HasSyncedEnough);

    public GroupView ViewOf(string subject) => new(this, rules, subject);

    /// <summary>All primaries for limits, otherwise the primaries in the home of the subject.</summary>
    public NodeName[] PrimariesOf(string subject)
    {
        if (_primaries.TryGetValue(subject, out var nodes)) return nodes;

        nodes = subject == VoterGroup.Limits ? [.. hosted.Protocol.Role.Primaries] : Homes.PrimariesOf(shard.View, hosted.Address, subject);
        _primaries.Add(subject, nodes);
        return nodes;
    }

    public ulong HomesOf(string subject) => subject == VoterGroup.Limits ? _homes ??= rules.HashOfHomes(shard.View) : 0;

    public void ForgetPrimaries()
    {
        _primaries.Clear();
        _homes = null;
    }

    public bool Reaches(NodeName node) => shard.Reaches(node);

    /// <summary>A decision does not wait for the plain writes of another region.</summary>
    public bool MustSyncWith(NodeName node)
    {
        var role = hosted.Protocol.Role;
        if (node == shard.Self || role.HasSyncedInRing(node)) return false;
        return role.IsLocal(node) || IsRemoved(node);
    }

    public bool IsRemoved(NodeName node) => shard.View.Departed.Contains(node);

    public Readiness? ReadinessOf(NodeName node) => node == shard.Self ? OwnReadiness : _readiness.GetValueOrDefault(node);

    /// <inheritdoc cref="PrimaryRoom.IsSpared"/>
    public bool IsSpared(NodeName node) => room.IsSpared(hosted, node);

    public void NoteReadiness(NodeName node, Readiness readiness) => _readiness[node] = readiness;

    public void ForgetReadiness() => _readiness.Clear();

    public ulong? DiskOf(NodeName node) => node == shard.Self ? State.Disk : _reportedDisks.TryGetValue(node, out var disk) ? disk : null;

    public void NoteDisk(NodeName node, ulong disk) => _reportedDisks[node] = disk;

    public long NewConfigurationId() => (long)(shard.Random() >> 2) + 1;

    /// <summary>Joins groups with the own ones. A full disk learns nothing, so it promises nothing.</summary>
    public void Learn(IEnumerable<VoterGroup> groups)
    {
        if (shard.DiskTakesWrites) Stage(State.Join(groups).See(this, rules));
    }

    /// <summary>Records the primaries of the present ring, and keeps those of the last one as past primaries.</summary>
    public void NoteRing() => Stage(State.See(this, rules));

    /// <summary>Takes an id if this node should vote. Gives it up once there are successors, so that handoff can end.</summary>
    public void UpdateDisk()
    {
        if (State.Disk == 0 && hosted.Protocol.IsPrimary && Views.Any(view => view.IsPrimary))
        {
            NewDisk = shard.Random() | 1;
            Stage(State with { Disk = NewDisk });
        }
        else if (State.Disk != 0 && Views.All(view => view.MayRetire))
        {
            Invariant.Require(!State.IsListed(Self), "a replica keeps its data while a configuration names its disk");
            Stage(State with { Disk = 0 });
            hosted.Protocol.Fallback.TryEmpty();
        }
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
        backlogs.NoteQuestion(to);
        shard.Send(to, hosted.Address, request with { Readiness = OwnReadiness });
    }

    /// <summary>Sends the own state to nodes, which answer with theirs.</summary>
    public void CompareWith(IEnumerable<NodeName> nodes)
    {
        foreach (var node in nodes.Distinct().Where(shard.Reachable.Contains)) Send(node, new VotersRequest(Call: 0, State));
    }

    private void Stage(VoterState next)
    {
        var before = State;
        if (ReferenceEquals(next, before)) return;
        next.RequireFollows(before);
        hosted.Replica.Pending.StageVoters(next);
        hosted.Protocol.Commit.PersistSoon();
        var hasNewConfiguration = HasChanged(group => group.Configuration);
        if (hasNewConfiguration)
        {
            ChangeCount++;
            _reportedDisks.Clear();
        }

        if (hasNewConfiguration || HasChanged(group => group.Past)) shard.Enqueue(hosted.Address, new VotersChanged());

        bool HasChanged<T>(Func<VoterGroup, T> part) => !next.Groups.Select(part).SequenceEqual(before.Groups.Select(part));
    }
}
