using System.Xml.Linq;
using GossipCluster.MultiNode.TestKit;
using GossipCluster.Packaging.Tests.Images;

namespace GossipCluster.Packaging.Tests.Packages;

/// <summary>The programs, the packages, the image and the changelog name the same version.</summary>
public sealed class VersionTests
{
    /// <summary>The version of all packages, such as 0.4.0.</summary>
    internal static string OfPackages { get; } =
        XDocument.Load(Repository.PathOf("Directory.Build.props")).Descendants("Version").Single().Value;

    [Fact]
    public Task The_command_prints_the_version_of_the_packages() => AssertPrintsVersionAsync(typeof(Cli.GossipCommand).Assembly.Location);

    [Fact]
    public Task The_node_prints_the_version_of_the_packages() => AssertPrintsVersionAsync(ProcessCluster.BuiltAlong);

    /// <summary>The heading of 0.4.0 is 0.4, and that of 0.4.1 is 0.4.1. Changes since that release can come before it.</summary>
    [Fact]
    public void The_changelog_begins_with_the_version_of_the_packages()
    {
        var version = Version.Parse(OfPackages);
        var expected = version.ToString(version.Build == 0 ? 2 : 3);

        var headings = File.ReadLines(Repository.PathOf("CHANGELOG.md")).Where(line => line.StartsWith("## ", StringComparison.Ordinal));
        var heading = headings.SkipWhile(line => line == "## Unreleased").First();

        Assert.Equal($"## {expected}", heading);
    }

    [Fact]
    public void The_image_has_the_version_of_the_packages_as_a_label() =>
        Assert.Contains($"org.opencontainers.image.version=\"{OfPackages}\"", Dockerfile.Read().Single("LABEL").Arguments.Split(' '));

    private static async Task AssertPrintsVersionAsync(string program)
    {
        var output = await Command.SucceedAsync(["dotnet", program, "--version"]);

        Assert.Equal($"{OfPackages}\n", output);
    }
}
