using GossipCluster.Actors.Hosting;
using GossipCluster.Tests;

namespace GossipCluster.Actors.Tests;

public sealed class ArchitectureTests
{
    [Slow]
    [Fact(DisplayName = "Each folder of Actors uses only those before it")]
    public void Folders_are_in_order() =>
        Assert.Empty(FolderOrder.ViolationsIn(
            typeof(NodeActor).Assembly,
            "Configuration",
            "Telemetry",
            "Scripts",
            "Loop",
            "Memory",
            "Membership",
            "Links",
            "Dissemination",
            "Storage",
            "Storage.Format",
            "Storage.AkkaPersistence",
            "Storage.Sqlite",
            "Storage.Postgres",
            "Storage.Recovery",
            "Storage.Service",
            "Feeds",
            "Profiling",
            "Shards",
            "AntiEntropy",
            "Queries",
            "Store",
            "Metadata",
            "Load",
            "Removal",
            "Hosting",
            "Runtime",
            "Testing"));
}
