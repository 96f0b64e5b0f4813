using GossipCluster.Tests;

namespace GossipCluster.Commands.Tests;

public sealed class ArchitectureTests
{
    [Slow]
    [Fact(DisplayName = "Each folder of Commands uses only those before it")]
    public void Folders_are_in_order() =>
        Assert.Empty(FolderOrder.ViolationsIn(
            typeof(CommandRun).Assembly,
            ".",
            "Nodes",
            "Actors",
            "Data",
            "Types",
            "Cluster",
            "Repairs",
            "Top",
            "Doctor",
            "Catalog"));
}
