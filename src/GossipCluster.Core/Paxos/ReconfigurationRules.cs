using System.Collections.Immutable;
using GossipCluster.Core.Causality;

namespace GossipCluster.Core.Paxos;

/// <summary>The rules of <see cref="GroupView"/> and <see cref="Reconfiguration"/>.</summary>
/// <remarks>Virtual only for the tests, which break them one by one to prove that they detect each break.</remarks>
internal class ReconfigurationRules
{
    /// <summary>A node votes only with the disk that its configuration names. An empty disk is a new voter.</summary>
    public virtual bool HasPlace(ulong listedDisk, ulong disk) => disk != 0 && listedDisk == disk;

    /// <summary>Without a majority of old voters, each member must agree. Any one may be the last that knows a configuration.</summary>
    public virtual int NeededOf(NodeName[] members) => members.Length;

    /// <summary>The founders remember each first configuration, so that they never choose a second one.</summary>
    public virtual ImmutableArray<FirstConfiguration> PassedOn(ImmutableArray<FirstConfiguration> founded) => founded;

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

    /// <summary>A voter with other past primaries does not vote. So the proposer knows all that a majority has stored.</summary>
    /// <remarks>The ring must be the same too, because the syncs of a proposer in an earlier ring may precede the writes.</remarks>
    public virtual long HashOfPast(ImmutableArray<PastPrimaries> past, long ring)
    {
        if (past.IsEmpty) return 0;

        // A sum, because the same node in two sets would cancel out of an exclusive or.
        var sum = (ulong)ring;
        foreach (var each in past) sum += (ulong)JointQuorum.HashOf(each.Nodes);
        return (long)(sum & long.MaxValue);
    }

    /// <summary>After a promise, the handover may be on its way without the writes of a ring. The successor then fetches them.</summary>
    public virtual long LastNumberOfPast(VoterGroup group) => group.Configuration.Number + (group.IsSealed ? 1 : 0);

    /// <summary>A handover includes the plain writes of past primaries, because the successor forgets these nodes.</summary>
    public virtual bool HandsOverPast => true;
}
