using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Indexes;

namespace GossipCluster.Simulation.Tests;

/// <summary>The present rules of a world. A test can replace them after its nodes have started.</summary>
internal sealed class IndexRulesOf(Simulation world) : IndexRules
{
    public override bool TrustsOneCopy => world.IndexRules.TrustsOneCopy;

    public override bool DecidesFirst => world.IndexRules.DecidesFirst;

    public override bool ComparesSums => world.IndexRules.ComparesSums;

    public override int SearchBytesMax => world.IndexRules.SearchBytesMax;

    public override bool SearchesDrafts => world.IndexRules.SearchesDrafts;

    public override bool Indexes(in ItemView version, ItemTree tree) => world.IndexRules.Indexes(version, tree);

    public override int CompleteCount(int limit) => world.IndexRules.CompleteCount(limit);

    public override byte[]? PositionOf(byte[] ofEntry, byte[]? ofValue) => world.IndexRules.PositionOf(ofEntry, ofValue);
}

internal static class ReplacedIndexRules
{
    extension(Simulation world)
    {
        public IndexRules IndexRules
        {
            get => world.ReplacedRules.Find<IndexRules>() ?? IndexRules.Default;
            set => world.ReplacedRules = world.ReplacedRules.With(value);
        }
    }
}
