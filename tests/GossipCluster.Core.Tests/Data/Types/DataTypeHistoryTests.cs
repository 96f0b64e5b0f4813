using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Tests.Data.Types;

public sealed class DataTypeHistoryTests
{
    [Theory(DisplayName = "Every data type behaves like its model in any history of writes, contexts, batches, syncs, repairs, transfers and restarts")]
    [InlineData(DataType.Counter)]
    [InlineData(DataType.Set)]
    [InlineData(DataType.GSet)]
    [InlineData(DataType.Register)]
    [InlineData(DataType.Flag)]
    [InlineData(DataType.Hll)]
    [InlineData(DataType.List)]
    [InlineData(DataType.SortedSet)]
    [InlineData(DataType.Map)]
    public void Every_history_agrees_with_the_model(DataType type) =>
        Property.ForAll(Histories.Of(type), steps => World.Run(type, steps), times: 150, print: steps => string.Join('\n', steps.Select(step => step.ToString())));
}
