using GossipCluster.Core.Data.Types;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Documents;

/// <summary>The elements of lists in a cluster (docs/design.md#documents).</summary>
public sealed class ElementTests
{
    private static readonly Promise[] Promises =
    [
        ElementRun.AreWellFormed, ElementRun.ChangesStay, ElementRun.OrderStays, DocumentChecks.LeaveNothing, Promise.WritesSurvive,
        Promise.Converges,
    ];

    [Fact]
    public void Changes_of_elements_stay_through_all_faults() =>
        Seeds.Run(Seeds.AreLong ? 500 : 96, Promises, (seed, trace) => new ElementRun(seed, trace: trace));

    [Theory]
    [InlineData(DocumentMutant.RewritesArray, 0)]
    [InlineData(DocumentMutant.ReplacesElement, 0)]
    [InlineData(DocumentMutant.NamesByIndex, 0)]
    [InlineData(DocumentMutant.NamesByVersion, 0)]
    [InlineData(DocumentMutant.ReordersByRewriting, 0)]
    public void A_wrong_design_loses_a_change(DocumentMutant mutant, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(new ElementRun(seed, mutant), ListChecks.Wrong));
}
