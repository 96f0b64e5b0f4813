using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Simulation.Tests.Devices.Fleets.FleetPromises;

namespace GossipCluster.Simulation.Tests.Devices.Fleets;

/// <summary>Devices with selections, in clusters that are lost and restored.</summary>
public sealed class FleetTests
{
    private static readonly Dictionary<FleetMutant, (Promise Broken, int Seed)> Known = new()
    {
        [FleetMutant.SelectionIgnored] = (NothingForeign, 0),
        [FleetMutant.SumsShared] = (NothingForeign, 0),
        [FleetMutant.LeaversUnnoticed] = (OfflinePromises.TagsMatchScan, 0),
        [FleetMutant.EmptyWithoutIndex] = (OfflinePromises.TagsMatchScan, 0),
        [FleetMutant.NoCheckBefore] = (WritesInside, 0),
        [FleetMutant.NoCheckAfter] = (WritesInside, 0),
        [FleetMutant.WorkLeavesWithDocument] = (CountsOrIsReported, 0),
        [FleetMutant.AppliedDropped] = (CountsOrIsReported, 0),
        [FleetMutant.NoMarks] = (CountsOnce, 0),
        [FleetMutant.MarksFirst] = (CountsOnce, 0),
        [FleetMutant.MarksLast] = (CountsOrIsReported, 0),
        [FleetMutant.RefusedSentAgain] = (CountsOnce, 0),
        [FleetMutant.OutcomesFinal] = (CountsOrIsReported, 0),
        [FleetMutant.ServedDuringRestore] = (CountsOnce, 0),
        [FleetMutant.EraCounted] = (ReportsHaveCause, 0),
        [FleetMutant.RevisionBeforeEra] = (ReportsHaveCause, 0),
        [FleetMutant.ForgottenReturns] = (CountsOnce, 0),
        [FleetMutant.NoIdentities] = (SameDocument, 0),
        [FleetMutant.NoIds] = (CountsOrIsReported, 0),
        [FleetMutant.IdOfContent] = (ReportsHaveCause, 0),
        [FleetMutant.NoRepeats] = (CountsOnce, 0),
        [FleetMutant.NothingSaved] = (NothingOverwritten, 0),
    };

    public static TheoryData<FleetMutant> Mutants => [.. Enum.GetValues<FleetMutant>().Skip(1)];

    [Fact]
    public void Sales_count_once_and_selections_hold_through_all_faults() => Seeds.Run(
        Seeds.AreLong ? 400 : 60, Common, (seed, trace) => new DecidingRun(seed, random => new FleetOnShards(random), trace: trace));

    [Fact]
    public void Sales_count_once_in_long_histories_of_restores() =>
        Seeds.Run(Seeds.AreLong ? 1000 : 200, [.. Common, Repeated, Forked], (seed, trace) => new FleetOnReplica(seed, trace: trace));

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_wrong_design_breaks_its_promise(FleetMutant mutant) =>
        Seeds.AssertAny(Known[mutant].Seed, seed => Seeds.Shows(new FleetOnReplica(seed, mutant), Known[mutant].Broken.Name));
}
