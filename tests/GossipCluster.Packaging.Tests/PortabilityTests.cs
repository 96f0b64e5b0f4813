namespace GossipCluster.Packaging.Tests;

/// <summary>The analyzers find calls that only some systems have. They do not look into strings, so this test does.</summary>
public sealed class PortabilityTests
{
    private static readonly string[] SystemFolders = ["proc/", "sys/", "usr/", "bin/", "dev/null"];

    [Fact]
    public void Only_the_class_Platform_names_files_of_the_system()
    {
        var uses =
            from file in Directory.EnumerateFiles(Repository.PathOf("tests"), "*.cs", SearchOption.AllDirectories)
            where Path.GetFileName(file) != "Platform.cs" && !file.Split(Path.DirectorySeparatorChar).Contains("obj")
            from line in File.ReadLines(file)
            where SystemFolders.Any(folder => line.Contains($"\"/{folder}", StringComparison.Ordinal))
            select $"{Path.GetFileName(file)}: {line.Trim()}";

        Assert.Empty(uses);
    }
}
