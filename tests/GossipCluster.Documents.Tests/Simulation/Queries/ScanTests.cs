using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Scans and computed indexes in a cluster with random faults (docs/design.md#queries).</summary>
public sealed class ScanTests
{
    [Slow]
    [Fact]
    public void Scans_of_a_plain_bucket_equal_the_reads_of_a_quorum() => Seeds.Run(
        countDefault: 100, [Promise.Converges, Promise.IndexesEqualScans, ScreenCheck.PagesEqualScans, ScreenCheck.TotalsEqualScans],
        (seed, trace) => new ScreenRun(seed, trace: trace, isFree: true));

    /// <summary>The node that has found a large value dies, and the read of that value shows an older version on the same page.</summary>
    [Fact]
    public void A_large_value_takes_the_place_that_its_read_shows() => new ScreenRun(3_003_649, isFree: true).Run();

    [Slow]
    [Fact]
    public void Scans_of_an_atomic_bucket_show_one_moment() => Seeds.Run(
        countDefault: 40, [Promise.Converges, TransferClients.ShowOneMoment],
        (seed, trace) => new DecidingRun(seed, random => new TransferClients(random, scans: true), trace: trace));

    [Slow]
    [Theory]
    [InlineData(QueryMutant.AskOneCopy, ScreenKind.Compared, ScreenCheck.Wrong, 0)]
    [InlineData(QueryMutant.AskOneCopy, ScreenKind.Grouped, ScreenCheck.Wrong, 0)]
    [InlineData(QueryMutant.PlanEachPage, ScreenKind.Overtaken, ScreenCheck.WrongOrder, 0)]
    public void A_scan_that_drops_candidates_or_changes_its_plan_is_detected(QueryMutant mutant, ScreenKind kind, string sign, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(new ScreenRun(seed, mutant, kind, isFree: true), sign));
}
