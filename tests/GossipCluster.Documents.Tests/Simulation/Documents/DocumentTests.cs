using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Replication;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Simulation.Tests.Documents;

/// <summary>Documents in a cluster (docs/design.md#documents).</summary>
public sealed class DocumentTests
{
    private static readonly Key Order = Key.Of("documents", "b", "order");

    private static readonly Promise[] Promises =
    [
        DocumentChecks.AreWhole, DocumentChecks.CountOnce, DocumentChecks.EditsStay, DocumentChecks.RemovesHold,
        DocumentChecks.LastWritesShow, DocumentChecks.LeaveNothing, Promise.WritesSurvive, Promise.WatcherIsCurrent, Promise.Converges,
    ];

    [Fact]
    public void Documents_stay_whole_through_all_faults() =>
        Seeds.Run(Seeds.AreLong ? 500 : 96, Promises, (seed, trace) => new DocumentRun(seed, trace: trace));

    [Slow]
    [Fact]
    public void Guarded_checkouts_never_oversell_through_all_faults() => Seeds.Run(
        Seeds.AreLong ? 150 : 40,
        [CheckoutClients.AreWhole, CheckoutClients.GuardsHold, CheckoutClients.AreFound, Promise.Converges],
        (seed, trace) => new DecidingRun(seed, CheckoutClients.Of, trace: trace));

    [Theory]
    [InlineData(DocumentMutant.EditsRenewMarkers, 0)]
    [InlineData(DocumentMutant.PutWritesDifferences, 5)]
    public void A_wrong_design_leaves_a_husk(DocumentMutant mutant, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(new DocumentRun(seed, mutant), DocumentChecks.Husk));

    [Fact]
    public void Buyers_notice_a_query_that_does_not_decide_first()
    {
        Seeds.AssertAny(known: 82, seed => Seeds.Shows(new DecidingRun(seed, Buyers), "a query has missed the order"));

        static IDecidingClients Buyers(Random random) => new CheckoutClients(random, Queries.QueryMutant.TrustQuorumForDecisions);
    }

    [Fact]
    public void Buyers_notice_a_failed_guard_that_is_not_rolled_back() => Seeds.AssertAny(
        known: 0, seed => Seeds.Shows(new DecidingRun(seed, CheckoutClients.Of, DecidingMutant.NoRollBack), DecidingRun.Noticed));

    [Theory]
    [InlineData(Mutant.None, """{"a":2}""")]
    [InlineData(Mutant.NoBarrier, """{"a":2,"b":1}""")]
    public void A_put_through_a_lagging_primary_replaces_what_was_acknowledged(Mutant mutant, string expected)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        world.Hold<PeerMessage.Copies>(to: world[2]);
        world.WriteDocument(world[0], Order, Put("{'a':1,'b':1}"));

        world.WriteDocument(world[2], Order, Put("{'a':2}"));

        Assert.Equal(expected, world.Value(world[0], Order));
    }

    [Theory]
    [InlineData(Mutant.None, OperationProblem.NotPresent)]
    [InlineData(Mutant.NoBarrier, null)]
    public void A_lagging_primary_refuses_an_edit_of_a_deleted_document(Mutant mutant, OperationProblem? expected)
    {
        var world = new Scenario(mutant, nodes: 3, n: 3);
        world.WriteDocument(world[0], Order, Put("{'a':1}"));
        world.Hold<PeerMessage.Copies>(to: world[2]);
        world.WriteDocument(world[0], Order, Operation.Delete.Instance);

        Assert.Equal(expected, world.WriteDocument(world[2], Order, Edit("/a", Set("2"))).Problem);
    }

    [Fact]
    public void Without_a_primary_a_put_is_stored_and_an_edit_is_refused()
    {
        var world = new Scenario(Mutant.None, nodes: 5, n: 3);
        for (var primary = 0; primary < 3; primary++) world.Crash(world[primary]);
        world.Settle();

        var put = world.WriteDocument(world[3], Order, Put("{'a':1}"));
        Operation[] others = [Edit("/a", Set("2")), Patch("{'a':2}"), Operation.Delete.Instance];
        Assert.All(others, other => Assert.IsType<WriteOutcome.NoCoordinator>(world.WriteDocument(world[3], Order, other).Outcome));
        world.End();

        Assert.True(put.IsAcknowledged);
        Assert.Equal("""{"a":1}""", world.Value(world[0], Order));
    }
}
