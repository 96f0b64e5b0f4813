namespace GossipCluster.Commands.Tests.Doctor;

public sealed class AdviceTests
{
    [Fact]
    public async Task A_seed_that_would_form_a_second_cluster_is_named_and_the_cluster_still_counts_as_healthy()
    {
        var cluster = new ScriptedCluster(new(1) { FormsAlone = true }, new(2), new(3));

        var (code, output) = await cluster.RunAsync("doctor", ("--quick", "true"));

        Assert.Equal(ExitCode.Done, code);
        Assert.Matches("(?s)^Advice: If n1 loses its disk.*Set seeds-to-form to 3 on n1.*no problems found", output);
    }

    [Fact]
    public async Task The_only_node_has_no_cluster_to_miss()
    {
        var (_, output) = await new ScriptedCluster(new ScriptedNode(1) { FormsAlone = true }).RunAsync("doctor", ("--quick", "true"));

        Assert.DoesNotContain("Advice", output, StringComparison.Ordinal);
    }
}
