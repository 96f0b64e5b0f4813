using System.Diagnostics;
using System.Reflection;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Cli.Tests;

public sealed class ReadmeTests
{
    [Fact]
    public async Task The_first_command_of_the_README_finds_a_project_that_can_be_run()
    {
        // .../src/GossipCluster.Cli/bin/CONFIGURATION/FRAMEWORK/gossip.dll
        var binary = Path.GetFullPath(typeof(ReadmeTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(data => data.Key == "Gossip").Value!);
        var framework = Path.GetDirectoryName(binary)!;
        var configuration = Path.GetFileName(Path.GetDirectoryName(framework))!;
        var project = Path.GetFullPath(Path.Combine(framework, "..", "..", ".."));
        string[] arguments = ["run", "--no-build", "-c", configuration, "--project", project, "--", "--help"];
        using var run = Platform.Start(
            new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true, UseShellExecute = false });

        var output = await run.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await run.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.True(run.ExitCode == 0, output);
        Assert.Contains("gossip", output, StringComparison.Ordinal);
    }
}
