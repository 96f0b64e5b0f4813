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
        [FleetMutant.SumsShared] = (NothingForeign, 3),
        [FleetMutant.LeaversUnnoticed] = (OfflinePromises.TagsMatchScan, 2),
        [FleetMutant.EmptyWithoutIndex] = (OfflinePromises.TagsMatchScan, 0),
        [FleetMutant.NoCheckBefore] = (WritesInside, 33),
        [FleetMutant.NoCheckAfter] = (WritesInside, 11),
        [FleetMutant.WorkLeavesWithDocument] = (CountsOrIsReported, 2),
        [FleetMutant.AppliedDropped] = (CountsOrIsReported, 0),
        [FleetMutant.NoMarks] = (CountsOnce, 2),
        [FleetMutant.MarksFirst] = (CountsOnce, 2),
        [FleetMutant.MarksLast] = (CountsOrIsReported, 5),
        [FleetMutant.RefusedSentAgain] = (CountsOnce, 56),
        [FleetMutant.OutcomesFinal] = (CountsOrIsReported, 1),
        [FleetMutant.ServedDuringRestore] = (CountsOnce, 1),
        [FleetMutant.EraCounted] = (ReportsHaveCause, 0),
        [FleetMutant.RevisionBeforeEra] = (ReportsHaveCause, 0),
        [FleetMutant.ForgottenReturns] = (CountsOnce, 157),
        [FleetMutant.NoIdentities] = (SameDocument, 20),
        [FleetMutant.NoIds] = (CountsOrIsReported, 52),
        [FleetMutant.IdOfContent] = (ReportsHaveCause, 2),
        [FleetMutant.NoRepeats] = (CountsOnce, 27),
        [FleetMutant.NothingSaved] = (NothingOverwritten, 1),
    };

    public static TheoryData<FleetMutant> Mutants => [.. Enum.GetValues<FleetMutant>().Skip(1)];

    [Fact]
    public void Sales_count_once_and_selections_hold_through_all_faults() => Seeds.Run(
        Seeds.AreLong ? 300 : 50, Common, (seed, trace) => new DecidingRun(seed, random => new FleetOnShards(random), trace: trace));

    [Fact]
    public void Sales_count_once_in_long_histories_of_restores() =>
        Seeds.Run(Seeds.AreLong ? 400 : 80, [.. Common, Repeated, Forked], (seed, trace) => new FleetOnReplica(seed, trace: trace));

    [Fact]
    public void A_repeated_creation_does_not_wait_behind_an_edit_of_its_document() =>
        Assert.Null(Xunit.Record.Exception(new FleetOnReplica(seed: 4_002_256).Run));

    [Fact]
    public void A_replica_that_lacks_only_a_delete_does_not_stand_for_its_cluster() =>
        Assert.Null(Xunit.Record.Exception(new DecidingRun(seed: 5_024_738, random => new FleetOnShards(random)).Run));

    [Theory]
    [InlineData(4_040_421)]
    [InlineData(4_052_661)]
    public void A_repeat_waits_for_a_person_if_a_restored_mark_may_have_its_first_change(int seed) =>
        Assert.Null(Xunit.Record.Exception(new FleetOnReplica(seed).Run));

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_wrong_design_breaks_its_promise(FleetMutant mutant) =>
        Seeds.AssertAny(Known[mutant].Seed, seed => Seeds.Shows(new FleetOnReplica(seed, mutant), Known[mutant].Broken.Name));
}
