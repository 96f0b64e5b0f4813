using System.Runtime.CompilerServices;
using System.Text;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Documents;
using GossipCluster.Documents.Atomic;
using GossipCluster.Documents.Data;
using GossipCluster.Simulation.Tests.Decisions;

namespace GossipCluster.Simulation.Tests;

/// <summary>The clusters of this project have documents, and no Redis.</summary>
internal sealed class DocumentsFeature : SimFeature
{
    [ModuleInitializer]
    internal static void Register()
    {
        Catalog.Register(new DocumentsModule());
        Current = new DocumentsFeature();
    }

    public override IEnumerable<object> RulesFor(Simulation world) =>
    [
        new IndexRulesOf(world),
        new UniqueRules
        {
            CountsInDrafts = world.Plan.Deciding != DecidingMutant.DurableCounter,
            FindsDraftedValues = world.Plan.Deciding != DecidingMutant.DurableValuesOnly,
            WaitsForIndex = world.Plan.Deciding != DecidingMutant.UnbuiltIndex,
            DeletesExpiredHolders = world.Plan.Deciding != DecidingMutant.ExpiredHolderStays,
        },
    ];

    public override string Render(DataValue value) => Encoding.UTF8.GetString(((DocumentValue)value).Json.Span);
}
