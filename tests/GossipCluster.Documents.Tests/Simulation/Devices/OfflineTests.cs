using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Simulation.Tests.Devices.OfflinePromises;

namespace GossipCluster.Simulation.Tests.Devices;

/// <summary>The real rules of devices against the real shards, in random runs (docs/design.md#offline-devices).</summary>
public sealed class OfflineTests
{
    private static readonly Dictionary<OfflineMutant, (Promise Broken, int Seed)> Known = new()
    {
        [OfflineMutant.OneNumber] = (AppliedOrReported, 3),
        [OfflineMutant.RunsDroppedSilently] = (AppliedOnce, 17),
        [OfflineMutant.MarkIsSecondWrite] = (AppliedOnce, 12),
        [OfflineMutant.RefusalsNotStored] = (AppliedOrReported, 0),
        [OfflineMutant.LeavesAtAcknowledgement] = (ShownOnce, 3),
        [OfflineMutant.DownloadsWithoutMark] = (MarksAreComplete, 20),
        [OfflineMutant.AnyMark] = (AppliedOnce, 131),
        [OfflineMutant.AnyEpoch] = (ResetsAreTold, 42),
        [OfflineMutant.IgnoresRefusedCreation] = (CreationsComeFirst, 17),
        [OfflineMutant.EditsCreate] = (StaysDeleted, 7),
        [OfflineMutant.TagsIgnoreDrafts] = (ShownOnce, 0),
        [OfflineMutant.NoRollBack] = (OnlyOperations, 3),
        [OfflineMutant.RefusalBypassesMark] = (RefusalsAreTrue, 5),
        [OfflineMutant.FailuresInMemory] = (AppliedOrReported, 6),
        [OfflineMutant.DeletesNotSent] = (CopiesAreEqual, 5),
        [OfflineMutant.ShowsEachReply] = (OneMoment, 0),
        [OfflineMutant.NeverWakes] = (WaitsEnd, 0),
    };

    private static readonly OfflineMutant[] InStories =
        [OfflineMutant.None, OfflineMutant.AnyRevision, OfflineMutant.OutboxSurvivesMark, OfflineMutant.MarkTooSmall];

    public static TheoryData<OfflineMutant> Mutants => [.. Enum.GetValues<OfflineMutant>().Except(InStories)];

    [Fact]
    public void Changes_of_devices_count_once_through_all_faults() =>
        Seeds.Run(Seeds.AreLong ? 500 : 60, All, (seed, trace) => RunOf(seed, trace: trace));

    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_wrong_design_breaks_its_promise(OfflineMutant mutant) =>
        Seeds.AssertAny(Known[mutant].Seed, seed => Seeds.Shows(RunOf(seed, mutant), Known[mutant].Broken.Name));

    [Fact]
    public void A_reply_can_lack_an_outcome_if_the_mark_is_a_second_write() =>
        Seeds.AssertAny(known: 29, seed => Seeds.Shows(RunOf(seed, OfflineMutant.MarkIsSecondWrite), MarksAreComplete.Name));

    /// <summary>The runs are short. This shows that their faults still reach the rules of consensus.</summary>
    [Theory]
    [InlineData(DecidingMutant.NoRecovery, 194)]
    [InlineData(DecidingMutant.NoCatchUp, 273)]
    public void Devices_notice_a_broken_rule_of_decisions(DecidingMutant mutant, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(RunOf(seed, deciding: mutant), DecidingRun.Noticed));

    [Fact]
    public void A_seed_gives_the_same_run_again()
    {
        var first = RunOf(seed: 1, trace: true);
        var second = RunOf(seed: 1, trace: true);

        first.Run();
        second.Run();

        Assert.Equal(first.World.TraceText, second.World.TraceText);
    }

    private static DecidingRun RunOf(
        int seed, OfflineMutant mutant = OfflineMutant.None, DecidingMutant deciding = DecidingMutant.None, bool trace = false) =>
        new(seed, random => new DeviceClients(random, mutant), deciding, trace);
}
