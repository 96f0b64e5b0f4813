using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Queries;

/// <summary>Queries in a cluster with random faults (docs/design.md#queries).</summary>
public sealed class QueryTests
{
    [Fact]
    public void Queries_show_what_reads_would_show() =>
        Seeds.Run(countDefault: 150, Promise.OfQueries, (seed, trace) => new QueryRun(seed, trace: trace));

    [Theory]
    [InlineData(QueryMutant.TrustCandidates, 5, "but its reads show")]
    [InlineData(QueryMutant.CheckOnlyRange, 7, "but its reads show")]
    [InlineData(QueryMutant.AskOneCopy, 48, "has missed")]
    public void A_wrong_design_is_detected(QueryMutant mutant, int known, string error) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(new QueryRun(seed, mutant), error));
}
