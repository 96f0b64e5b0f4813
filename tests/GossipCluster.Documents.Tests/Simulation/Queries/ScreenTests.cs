using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Conditions, orders, counts and sums in a cluster with random faults (docs/design.md#queries).</summary>
public sealed class ScreenTests
{
    [Slow]
    [Fact]
    public void Searches_of_a_plain_bucket_equal_a_scan() => Seeds.Run(
        countDefault: 150, [Promise.Converges, Promise.IndexesEqualScans, ScreenCheck.PagesEqualScans, ScreenCheck.TotalsEqualScans],
        (seed, trace) => new ScreenRun(seed, trace: trace));

    [Slow]
    [Fact]
    public void Searches_of_an_atomic_bucket_show_one_moment() => Seeds.Run(
        countDefault: 60, [Promise.Converges, TransferClients.ShowOneMoment],
        (seed, trace) => new DecidingRun(seed, random => new TransferClients(random), trace: trace));

    [Slow]
    [Theory]
    [InlineData(QueryMutant.AskOneCopy, ScreenKind.Pair, 15)]
    [InlineData(QueryMutant.AskOneCopy, ScreenKind.Filter, 12)]
    [InlineData(QueryMutant.AskOneCopy, ScreenKind.Count, 27)]
    public void A_search_that_trusts_one_replica_is_detected(QueryMutant mutant, ScreenKind kind, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(new ScreenRun(seed, mutant, kind), ScreenCheck.Wrong));

    [Fact]
    public void A_proposer_that_ignores_its_drafts_is_detected() => Seeds.AssertAny(known: 0, seed =>
        Seeds.Shows(new DecidingRun(seed, random => new TransferClients(random, QueryMutant.IgnoreDrafts)), DecidingRun.Noticed));
}
