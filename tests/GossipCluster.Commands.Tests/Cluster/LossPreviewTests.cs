namespace GossipCluster.Commands.Tests.Cluster;

public sealed class LossPreviewTests
{
    private readonly ScriptedNode[] _nodes = [new(1), new(2), new(3) { Reachable = false, Region = "us" }];

    [Theory]
    [InlineData("NAME", "n3", null, true)]
    [InlineData("NAME", "n3", "yes", true)]
    [InlineData("NAME", "n3", "", false)]
    [InlineData("--region", "us", null, true)]
    [InlineData("--region", "us", "no", false)]
    public async Task A_person_must_agree_to_the_loss_and_a_script_is_only_told(string argument, string value, string? typed, bool leaves)
    {
        var cluster = new ScriptedCluster(_nodes) { Typed = typed, Risks = ["Keys can be lost."] };

        var (code, output) = await cluster.RunAsync("cluster leave", (argument, value));

        Assert.Equal(leaves ? (ExitCode.Done, 1) : (ExitCode.Failed, 0), (code, cluster.Changes.Count));
        Assert.Matches("^Warning: n1 cannot reach n3. Writes that only it has are lost.*\nWarning: Keys can be lost.", output);
    }

    [Fact]
    public async Task Nobody_is_asked_about_a_reachable_node_or_with_yes()
    {
        var cluster = new ScriptedCluster(_nodes) { Typed = "no" };

        await cluster.RunAsync("cluster leave", ("NAME", "n2"));
        var (_, output) = await cluster.RunAsync("cluster leave", ("NAME", "n3"), ("--yes", "true"));

        Assert.Equal(2, cluster.Changes.Count);
        Assert.Contains("older version, and has not checked", output, StringComparison.Ordinal);
    }
}
