using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Regions;

namespace GossipCluster.Core.Shards.Voters;

/// <summary>The rules by which voters choose their successors (docs/design.md#0057).</summary>
/// <remarks>Virtual only for the simulator, which breaks them one by one to prove that it detects each break.</remarks>
internal class VoterRules
{
    public static readonly VoterRules Default = new();

    /// <summary>A node votes only with the disk that its list names. An empty disk is a new voter.</summary>
    public virtual bool HasPlace(ulong listedDisk, ulong disk) => disk != 0 && listedDisk == disk;

    /// <summary>A majority of the new voters has all that the old ones have voted for, before their list is proposed.</summary>
    public virtual VotingRecord HandedOver(VotingRecord ofMajority) => ofMajority;

    /// <summary>A new primary replaces a voter only after it has reported its disk.</summary>
    public virtual bool MayBecomeVoter(bool hasReportedDisk) => hasReportedDisk;

    /// <summary>A list has one successor, because a later proposer finishes the highest proposal.</summary>
    public virtual Successor? ToFinish(Successor? accepted) => accepted;

    /// <summary>A voter that has promised a term for a successor votes on nothing else, because its record is final.</summary>
    public virtual bool IsSealed(VoterGroup group) => group.IsSealed;

    /// <summary>An old list decides only together with a majority of the primaries, which have the plain writes.</summary>
    public virtual JointQuorum QuorumOf(NodeName[] voters, NodeName[] primaries) => new(voters, primaries);

    /// <summary>A voter that sees other primaries than the proposer does not vote, because the proposer may miss their writes.</summary>
    public virtual long HashOfPrimaries(NodeName[] primaries) => JointQuorum.HashOf(primaries);

    /// <summary>After a restart, a voter trusts its disk without the records of its fellows only if one of them is away.</summary>
    public virtual bool TrustsDisk(bool isFellowAway) => isFellowAway;

    /// <summary>A home that breaks ties moves only with a succession. Otherwise both halves could give away the same stock.</summary>
    public virtual ulong HashOfHomes(ShardView view) => Homes.HashOf(view);

    /// <summary>The founders remember each first list, so that they never choose a second one.</summary>
    public virtual ImmutableArray<FirstList> PassedOn(ImmutableArray<FirstList> firstLists) => firstLists;

    /// <summary>The founders choose no first list for an n_val that a member has known in a time without lists.</summary>
    public virtual IEnumerable<int> MayHaveVotes(IEnumerable<int> knownNVals) => knownNVals;

    /// <summary>A new primary votes once it has the plain writes of earlier rings, for which there may never have been a list.</summary>
    public virtual bool HasPlainWrites(bool hasSynced) => hasSynced;
}
