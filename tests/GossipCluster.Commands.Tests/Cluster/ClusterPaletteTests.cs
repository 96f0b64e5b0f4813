namespace GossipCluster.Commands.Tests.Cluster;

public sealed class ClusterPaletteTests
{
    private const string AllIsWell = "All data is where it belongs";

    [Fact]
    public async Task A_leave_that_the_node_cannot_store_names_its_disk()
    {
        var cluster = new ScriptedCluster(new(1), new(2), new(3, "left") { KnowsChange = false, DiskTrouble = "It is full." });

        var (code, output) = await cluster.RunAsync("cluster leave", ("NAME", "n3"), ("--timeout", "1ms"));

        Assert.Equal(ExitCode.NotYet, code);
        Assert.DoesNotContain(AllIsWell, output, StringComparison.Ordinal);
        Assert.EndsWith("n3 does not know the change yet. n3 cannot write to its disk. It is full.", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leave_is_not_done_if_the_node_vanishes_with_its_data()
    {
        var leaver = new ScriptedNode(3, "left") { Outgoing = 5 };
        var cluster = new ScriptedCluster(new(1), new(2), leaver);
        cluster.OnProgress = line => leaver.Reachable &= !line.StartsWith("To hand off", StringComparison.Ordinal);

        var (code, _) = await cluster.RunAsync("cluster leave", ("NAME", "n3"), ("--timeout", "1s"));

        Assert.Equal(ExitCode.NotYet, code);
    }

    [Fact]
    public async Task A_dead_node_can_be_removed_but_is_not_said_to_have_handed_off()
    {
        var cluster = new ScriptedCluster(new(1), new(2), new(3, "left") { Reachable = false });

        var (code, output) = await cluster.RunAsync("cluster leave", ("NAME", "n3"), ("--timeout", "1m"));

        Assert.Equal(ExitCode.Done, code);
        Assert.Contains("not handed off: n3", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_status_does_not_vouch_for_the_data_of_an_unreachable_member()
    {
        var (code, output) = await new ScriptedCluster(new(1), new(2), new(3) { Reachable = false }).RunAsync("cluster status");

        Assert.Equal(ExitCode.WithFailures, code);
        Assert.DoesNotContain(AllIsWell, output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "eu", true, true)]
    [InlineData(2, "eu", false, false)]
    [InlineData(2, "us", true, false)]
    [InlineData(3, "eu", true, false)]
    public async Task The_status_fails_while_a_removed_node_runs_beside_too_few_members(int members, string region, bool runs, bool fails)
    {
        var ring = Enumerable.Range(1, members).Select(number => new ScriptedNode(number) { Region = "eu" });
        var cluster = new ScriptedCluster([.. ring, new(9, "left") { Region = region, Reachable = runs }]);

        var (code, output) = await cluster.RunAsync("cluster status");

        Assert.Equal(fails ? ExitCode.WithFailures : ExitCode.Done, code);
        Assert.Equal(fails, output.Contains("gossip cluster join n9", StringComparison.Ordinal));
    }
}
