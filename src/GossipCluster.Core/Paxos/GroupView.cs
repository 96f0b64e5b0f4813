using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>The part of a replica in the decisions on a subject.</summary>
internal enum VoterRole
{
    /// <summary>It is neither a primary nor a voter.</summary>
    None,

    /// <summary>A primary that votes. It may be the proposer.</summary>
    Voter,

    /// <summary>A former primary that still votes.</summary>
    FormerPrimary,

    /// <summary>A new primary that answers in rounds, but has no vote yet.</summary>
    Learner,

    /// <summary>It can take part only after a reconfiguration.</summary>
    Waiting,
}

/// <summary>Compares the configuration of a subject with the ring, as one node sees both (docs/deciding.md#configurations).</summary>
internal sealed class GroupView(IVoterReader node, ReconfigurationRules rules, string subject)
{
    public string Subject => subject;

    public VoterGroup Group => node.State.GroupOf(subject);

    public Configuration Configuration => Group.Configuration;

    /// <summary>The target of a reconfiguration.</summary>
    public NodeName[] Primaries => node.PrimariesOf(subject);

    public bool IsPrimary => Primaries.Contains(node.Self);

    /// <summary>True if the configuration names this node with its present disk.</summary>
    public bool HasPlace => HasPlaceWith(node.Self, node.State.Disk);

    /// <summary>True for a primary that the configuration does not name with its present disk.</summary>
    public bool LacksPlace => IsPrimary && !HasPlace;

    /// <summary>True if the voters are the primaries, there are no past primaries, and nobody has asked for other voters.</summary>
    public bool IsSettled => Has(Primaries) && Group.Past.IsEmpty;

    /// <summary>True if this node is no longer needed. It may then give up its disk id, and delete its data.</summary>
    public bool MayRetire => IsSettled && !IsPrimary;

    /// <summary>The answers that a round needs.</summary>
    public JointQuorum Quorum => rules.QuorumOf([.. Configuration.Names], Primaries);

    /// <summary>What requests carry, so that only votes for the same voters and the same primaries count together.</summary>
    public long QuorumId => Configuration.Id ^ rules.HashOfPast(Group.Past, node.Ring)
        ^ (Configuration.Consists(Primaries) ? 0 : rules.HashOfPrimaries(Primaries));

    /// <summary>The past primaries with which this replica has not synced, where they are enough to hide a plain write.</summary>
    public IEnumerable<NodeName> UnsyncedPast => Group.Past.SelectMany(UnsyncedOf);

    /// <summary>True until this replica has each plain write that a majority of some past primaries has acknowledged.</summary>
    public bool LacksPastWrites => !Group.Past.IsEmpty && UnsyncedPast.Any();

    /// <summary>True if this node must sync with past primaries before it can propose a new successor.</summary>
    public bool AwaitsPastWrites => Group.Accepted is null && rules.HandsOverPast && LacksPastWrites;

    /// <summary>True if a majority of the voters may vote.</summary>
    public bool HasMajority => Configuration.Names.Count(MayVote) >= Configuration.Majority;

    /// <summary>True if a majority of the primaries is reachable.</summary>
    public bool ReachesPrimaries => Primaries.Count(node.Reaches) > Primaries.Length / 2;

    /// <summary>The primaries that may vote. Only they can be the proposer.</summary>
    public IEnumerable<NodeName> Leaders => Primaries.Where(MayVote);

    /// <summary>True if the configuration is sealed, or the next one would be different.</summary>
    public bool NeedsSuccessor => !Has(NextVoters(informed: [])) || Primaries.Where(IsNamed).Any(HasOtherDisk);

    /// <summary>True if a node is a voter, is reachable, and is not known to have lost its disk.</summary>
    public bool MayVote(NodeName voter) => node.Reaches(voter) && HasPlaceWith(voter, node.DiskOf(voter) ?? Configuration.DiskOf(voter));

    public bool IsNamed(NodeName voter) => Configuration.Includes(voter);

    /// <summary>The role of this node. If <paramref name="needsMajority"/> is false, old voters go on although most are away.</summary>
    public VoterRole RoleOf(bool needsMajority = true)
    {
        if (!IsPrimary && !HasPlace) return VoterRole.None;
        if (rules.IsSealed(Group) || Group.HasSeenOtherThan(node.PrimariesOf(Group.Subject))) return VoterRole.Waiting;
        if (!IsPrimary) return VoterRole.FormerPrimary;

        var canDecide = IsSettled || (Leaders.Any() && (HasMajority || !needsMajority));
        if (!canDecide) return VoterRole.Waiting;
        if (HasPlace) return VoterRole.Voter;

        // A node that is named with another disk may have voted with that one, so it cannot count as a learner.
        return IsNamed(node.Self) ? VoterRole.Waiting : VoterRole.Learner;
    }

    /// <summary>The primaries. In the place of each new one that has not reported its disk, a former primary stays.</summary>
    /// <remarks>Otherwise that primary would get a vacant place, and could vote only after a further reconfiguration.</remarks>
    /// <param name="informed">The primaries that have taken the handover.</param>
    public NodeName[] NextVoters(NodeName[] informed)
    {
        // A home breaks ties only if it has exactly half of the places.
        if (node.HomesOf(subject) != 0) return Primaries;

        var ready = Primaries.Where(primary => informed.Contains(primary) || MayBeNamed(primary));
        var former = Configuration.Names.Except(Primaries).OrderByDescending(MayVote);
        return [.. ready.Concat(former).Take(Primaries.Length)];
    }

    /// <summary>True if a reconfiguration should wait, because it would replace a working voter by one that has no data yet.</summary>
    public bool AwaitsCopies()
    {
        if (Group.IsSealed || !Leaders.Any()) return false;
        var reachable = Primaries.Where(node.Reaches).ToList();
        var filledCount = reachable.Count(IsFilled);
        if (filledCount == reachable.Count) return false;
        if (filledCount <= Primaries.Length / 2) return true;

        // A voter with a new disk cannot vote until the reconfiguration. Giving it its place makes up for the voter that is replaced.
        var losesVoter = Configuration.Names.Except(Primaries).Any(MayVote);
        var gainsVoter = !reachable.Where(IsNamed).All(MayVote);
        return losesVoter && !gainsVoter;
    }

    private List<NodeName> UnsyncedOf(PastPrimaries past)
    {
        var majority = (past.Nodes.Length / 2) + 1;
        var unsynced = past.Nodes.Where(node.MustSyncWith).ToList();
        if (unsynced.Count < majority) return [];

        // Beside a lost disk, one more node may have the last copy. But one dead member must not stop all decisions.
        unsynced.RemoveAll(name => node.IsRemoved(name) && !node.Reaches(name));
        return unsynced.Count < majority ? unsynced.FindAll(node.Reaches) : unsynced;
    }

    private bool Has(NodeName[] voters) =>
        !rules.IsSealed(Group) && Configuration.Consists(voters) && Configuration.Homes == node.HomesOf(subject);

    private bool HasPlaceWith(NodeName voter, ulong disk) => IsNamed(voter) && rules.HasPlace(Configuration.DiskOf(voter), disk);

    private bool MayBeNamed(NodeName primary) =>
        IsNamed(primary) || rules.MayBecomeVoter(hasReportedDisk: node.ReadinessOf(primary) is not null && node.DiskOf(primary) > 0);

    private bool IsFilled(NodeName primary) => MayVote(primary) || node.ReadinessOf(primary) is { IsFilled: true };

    private bool HasOtherDisk(NodeName primary) =>
        node.DiskOf(primary) is { } disk && disk != 0 && !rules.HasPlace(Configuration.DiskOf(primary), disk);
}
