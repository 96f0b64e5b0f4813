using GossipCluster.Tests;

namespace GossipCluster.Cli.Tests;

public sealed class ArchitectureTests
{
    [Slow]
    [Fact(DisplayName = "Each folder of Cli uses only those before it")]
    public void Folders_are_in_order() =>
        Assert.Empty(FolderOrder.ViolationsIn(
            "GossipCluster.Cli",
            typeof(GossipCommand).Assembly,
            "Paths",
            "Processes",
            "Palettes",
            "DataTypes",
            "Writing",
            "Transfer.Redis",
            "Transfer.Files",
            "Transfer",
            "Backup.Storage",
            "Backup.Encryption",
            "Backup",
            "Bench",
            "Dev",
            "Kubernetes",
            "Shell",
            "."));
}
