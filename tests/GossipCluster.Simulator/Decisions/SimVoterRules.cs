using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Replicas;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Voters;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>The rules of voters on one node, with one broken if the run asks for it.</summary>
internal sealed class SimVoterRules(DecidingMutant mutant, NodeName self, SimDisk ownDisk) : VoterRules
{
    public override bool HasPlace(ulong listedDisk, ulong disk) =>
        base.HasPlace(listedDisk, disk) || mutant == DecidingMutant.EmptyDiskKeepsPlace;

    public override VotingRecord HandedOver(VotingRecord ofMajority) => mutant switch
    {
        DecidingMutant.VotesBeforeFetching => ofMajority with { Clock = DotSet.Empty },
        DecidingMutant.HandoverWithoutSlot => ofMajority with { Ballots = [] },
        _ => base.HandedOver(ofMajority),
    };

    public override Successor? ToFinish(Successor? accepted) => mutant == DecidingMutant.TwoSuccessors ? null : base.ToFinish(accepted);

    public override bool MayBecomeVoter(bool hasReportedDisk) =>
        base.MayBecomeVoter(hasReportedDisk) || mutant == DecidingMutant.VacantPlace;

    public override bool IsSealed(VoterGroup group) => base.IsSealed(group) && mutant != DecidingMutant.SealedVoterVotes;

    public override JointQuorum QuorumOf(NodeName[] voters, NodeName[] primaries) =>
        base.QuorumOf(voters, primaries) is var quorum && mutant == DecidingMutant.OldListAlone && quorum.IsJoint
            ? new JointQuorum(voters, Primaries: [self])
            : quorum;

    public override long HashOfPrimaries(NodeName[] primaries) =>
        mutant == DecidingMutant.AnyPrimaries ? 0 : base.HashOfPrimaries(primaries);

    public override bool TrustsDisk(bool isPeerAway) =>
        (base.TrustsDisk(isPeerAway) && !ownDisk.IsKnownAsOldCopy) || mutant == DecidingMutant.RestartWithoutRecovery;

    public override ulong HashOfHomes(ShardView view) => mutant == DecidingMutant.TieMovesWithRing ? 0 : base.HashOfHomes(view);

    public override ImmutableArray<FirstConfiguration> PassedOn(ImmutableArray<FirstConfiguration> founded) =>
        mutant == DecidingMutant.FirstListForgotten ? [] : base.PassedOn(founded);

    public override IEnumerable<int> MayHaveVotes(IEnumerable<int> knownNVals) =>
        mutant == DecidingMutant.FirstListAfterVotes ? [] : base.MayHaveVotes(knownNVals);

    public override bool HasPlainWrites(bool hasSynced) => base.HasPlainWrites(hasSynced) || mutant == DecidingMutant.UnsyncedVoterVotes;

    public override bool WaitsForPast(bool lacksPastWrites) =>
        base.WaitsForPast(lacksPastWrites) && mutant != DecidingMutant.LeadsWithoutPast;

    public override long HashOfPast(ImmutableArray<PastPrimaries> past, long ring) =>
        mutant == DecidingMutant.AnyPast ? 0 : base.HashOfPast(past, ring);

    public override bool HandsOverPast => base.HandsOverPast && mutant != DecidingMutant.HandoverWithoutPast;

    public override long LastNumberOfPast(VoterGroup group) =>
        mutant == DecidingMutant.PastEndsEarly ? group.Configuration.Number : base.LastNumberOfPast(group);
}
