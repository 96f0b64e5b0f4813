using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>The rules of <see cref="GroupView"/> and <see cref="Reconfiguration"/>.</summary>
/// <remarks>Virtual only for the tests, which break them one by one to prove that they detect each break.</remarks>
internal class ReconfigurationRules
{
    /// <summary>A node votes only with the disk that its configuration names. An empty disk is a new voter.</summary>
    public virtual bool HasPlace(ulong listedDisk, ulong disk) => disk != 0 && listedDisk == disk;

    /// <summary>A new primary replaces a voter only after it has reported its disk.</summary>
    public virtual bool MayBecomeVoter(bool hasReportedDisk) => hasReportedDisk;

    /// <summary>A majority of the new voters has all that the old ones have voted for, before their configuration is proposed.</summary>
    public virtual VotingRecord HandedOver(VotingRecord ofMajority) => ofMajority;

    /// <summary>A configuration has one successor, because a later proposer finishes the highest proposal.</summary>
    public virtual Successor? ToFinish(Successor? accepted) => accepted;

    /// <summary>A voter that has promised a term for a successor votes on nothing else, because its record is final.</summary>
    public virtual bool IsSealed(VoterGroup group) => group.IsSealed;

    /// <summary>An old configuration decides only together with a majority of the primaries, which have the plain writes.</summary>
    public virtual JointQuorum QuorumOf(NodeName[] voters, NodeName[] primaries) => new(voters, primaries);

    /// <summary>A voter that sees other primaries than the proposer does not vote, because the proposer may miss their writes.</summary>
    public virtual long HashOfPrimaries(NodeName[] primaries) => JointQuorum.HashOf(primaries);
}
