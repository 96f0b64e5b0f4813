using System.Collections.Immutable;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Paxos;

namespace GossipCluster.Core.Tests.Paxos.Model;

/// <summary>A rule of <see cref="DecisionRules"/> or <see cref="ReconfigurationRules"/> that is broken on purpose.</summary>
public enum PaxosMutant
{
    None,
    AcceptWithoutQuorum,
    CommitWithoutQuorum,
    ClocksIgnored,
    SlotsIgnored,
    PromiseIgnored,
    BasisIgnored,
    StoresAnyDraft,
    KeepsAnyDraft,
    DropsAnyDraft,
    VacantPlace,
    HandoverWithoutData,
    HandoverWithoutSlot,
    TwoSuccessors,
    SealedVoterVotes,
    EmptyDiskVotes,
    FoundedByMajority,
    FirstConfigurationForgotten,
}

internal sealed class BrokenDecisionRules(PaxosMutant mutant) : DecisionRules
{
    public override bool IsQuorum(VoteRequest request, JointQuorum quorum, List<NodeName> agreed) => (mutant, request.Step) switch
    {
        (PaxosMutant.AcceptWithoutQuorum, VoteStep.Accept) or (PaxosMutant.CommitWithoutQuorum, VoteStep.Commit) => true,
        _ => base.IsQuorum(request, quorum, agreed),
    };

    public override bool CountsClock(VoteStep step, bool hasItsData) =>
        base.CountsClock(step, hasItsData) || mutant == PaxosMutant.ClocksIgnored;

    public override Proposal? ToFinish(IEnumerable<Proposal> slots) => mutant == PaxosMutant.SlotsIgnored ? null : base.ToFinish(slots);

    public override bool IsDeposed(VoteRequest request, Term promise) =>
        base.IsDeposed(request, promise) && (mutant, request.Step) is not (PaxosMutant.PromiseIgnored, VoteStep.Accept);

    public override bool MayVoteOn(bool hasBasis) => base.MayVoteOn(hasBasis) || mutant == PaxosMutant.BasisIgnored;

    public override bool MayStoreDraft(bool hasSeenAll) => base.MayStoreDraft(hasSeenAll) || mutant == PaxosMutant.StoresAnyDraft;

    public override bool MayKeepDraft(bool hasSeenAll) => base.MayKeepDraft(hasSeenAll) || mutant == PaxosMutant.KeepsAnyDraft;

    public override bool MayDropDraft(bool isStoredNowhere) => base.MayDropDraft(isStoredNowhere) || mutant == PaxosMutant.DropsAnyDraft;
}

internal sealed class BrokenReconfigurationRules(PaxosMutant mutant) : ReconfigurationRules
{
    public override bool HasPlace(ulong listedDisk, ulong disk) =>
        base.HasPlace(mutant == PaxosMutant.EmptyDiskVotes ? disk : listedDisk, disk);

    public override int NeededOf(NodeName[] members) =>
        mutant == PaxosMutant.FoundedByMajority ? (members.Length / 2) + 1 : base.NeededOf(members);

    public override ImmutableArray<FirstConfiguration> PassedOn(ImmutableArray<FirstConfiguration> founded) =>
        mutant == PaxosMutant.FirstConfigurationForgotten ? [] : base.PassedOn(founded);

    public override bool MayBecomeVoter(bool hasReportedDisk) => base.MayBecomeVoter(hasReportedDisk) || mutant == PaxosMutant.VacantPlace;

    public override VotingRecord HandedOver(VotingRecord ofMajority) => mutant switch
    {
        PaxosMutant.HandoverWithoutData => ofMajority with { Clock = DotSet.Empty },
        PaxosMutant.HandoverWithoutSlot => ofMajority with { Ballots = [] },
        _ => base.HandedOver(ofMajority),
    };

    public override Successor? ToFinish(Successor? accepted) => mutant == PaxosMutant.TwoSuccessors ? null : base.ToFinish(accepted);

    public override bool IsSealed(VoterGroup group) => base.IsSealed(group) && mutant != PaxosMutant.SealedVoterVotes;
}
