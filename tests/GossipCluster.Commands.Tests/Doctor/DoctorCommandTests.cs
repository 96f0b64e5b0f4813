namespace GossipCluster.Commands.Tests.Doctor;

public sealed class DoctorCommandTests
{
    [Fact]
    public async Task Removed_nodes_are_not_counted()
    {
        var cluster = new ScriptedCluster(new(1), new(2), new(3), new(4, "left"), new(5, "left") { Reachable = false });

        var (_, output) = await cluster.RunAsync("doctor", ("--quick", "true"));

        Assert.Contains("3 of 3 nodes answered", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_refuses_the_token_is_not_called_silent()
    {
        var cluster = new ScriptedCluster(new(1), new(2), new(3) { RefusesToken = true });

        var (_, output) = await cluster.RunAsync("doctor", ("--quick", "true"));

        Assert.Contains("n3 is running, but refuses the token", output, StringComparison.Ordinal);
        Assert.DoesNotContain("does not answer", output, StringComparison.Ordinal);
    }
}
