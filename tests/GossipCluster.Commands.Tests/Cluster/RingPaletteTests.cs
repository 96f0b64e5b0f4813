namespace GossipCluster.Commands.Tests.Cluster;

public sealed class RingPaletteTests
{
    private const string NoEstimate = "There is no estimate of memory: the node has just started, or runs an older version.";

    [Theory]
    [InlineData(null, "The plan.\nn3 n1 48\n48 of 192 replicas would move, 25.0 % of the data.\n" + NoEstimate)]
    [InlineData("handoff", "The plan.")]
    public async Task The_plan_for_a_dead_member_shows_what_moves_unless_a_guard_holds_it_back(string? guard, string expected)
    {
        var cluster = new ScriptedCluster(new(1), new(2), new(3) { Reachable = false, Removal = new(5_000, guard, "The plan.") });

        Assert.Equal((ExitCode.Done, expected), await cluster.RunAsync("ring plan", ("--dead", "true")));
    }

    [Theory]
    [InlineData(true, "all members are reachable")]
    [InlineData(false, "it has remove-dead-after off")]
    public async Task Without_a_plan_the_command_says_why(bool isReachable, string expected)
    {
        var cluster = new ScriptedCluster(new(1), new(2), new(3) { Reachable = isReachable });

        var (code, output) = await cluster.RunAsync("ring plan", ("--dead", "true"));

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains(expected, output, StringComparison.Ordinal);
    }
}
