using GossipCluster.Tests;

namespace GossipCluster.Node.Tests;

public sealed class ArchitectureTests
{
    [Fact(DisplayName = "Each folder of Node uses only those before it")]
    public void Folders_are_in_order() =>
        Assert.Empty(FolderOrder.ViolationsIn(
            typeof(NodeHost).Assembly,
            "Settings",
            "Logging",
            "Telemetry",
            "Http.Messages",
            "Security",
            "Testing",
            "Network",
            "Http.Server",
            "Http.Data.Types",
            "Http.Data",
            "Http.Schema",
            "Http.Cluster",
            "Http.Overview",
            "Http.Admin",
            "Dashboard",
            "Redis",
            "Http",
            "."));
}
