using System.Text.RegularExpressions;

namespace GossipCluster.Packaging.Tests.Platforms;

/// <summary>What can be checked of the workflows for GitHub Actions without running them.</summary>
public sealed partial class WorkflowTests
{
    private readonly string[] _workflows = Directory.GetFiles(Repository.PathOf(".github", "workflows"));

    [Fact]
    public Task The_workflows_pass_actionlint() => Command.SucceedAsync([Prepared.PathOf("checkers", "bin", "actionlint"), .. _workflows]);

    [Fact]
    public void The_workflows_use_targets_that_exist()
    {
        var script = File.ReadAllText(Repository.PathOf("build.cake"));

        var targets = _workflows.SelectMany(file => Target().Matches(File.ReadAllText(file))).ToList();

        Assert.NotEmpty(targets);
        Assert.All(targets, target => Assert.Contains($"Task(\"{target.Value}\")", script, StringComparison.Ordinal));
    }

    [GeneratedRegex(@"(?<=--target=)\w+", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Target();
}
