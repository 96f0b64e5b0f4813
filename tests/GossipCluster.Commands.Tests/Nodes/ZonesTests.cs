namespace GossipCluster.Commands.Tests.Nodes;

/// <summary>A hundred nodes in two regions with two zones each.</summary>
public sealed class ZonesTests
{
    [Fact]
    public async Task The_status_of_a_healthy_cluster_has_a_line_for_each_zone()
    {
        var (code, output) = await ClusterOf(number => new ScriptedNode(number)).RunAsync("cluster status");

        Assert.Equal(ExitCode.Done, code);
        Assert.Equal(
            ["eu a 25 25 0 0 0", "eu b 25 25 0 0 0", "us a 25 25 0 0 0", "us b 25 25 0 0 0"], output.Split('\n')[..^1]);
    }

    [Fact]
    public async Task The_status_lists_only_nodes_that_are_away_or_move_data()
    {
        var cluster = ClusterOf(number => new ScriptedNode(number) { Reachable = number != 70, Outgoing = number == 7 ? 5 : 0 });

        var (code, output) = await cluster.RunAsync("cluster status");

        Assert.Equal(ExitCode.WithFailures, code);
        Assert.Equal(["n70", "n7"], output.Split('\n').Where(line => line.StartsWith('n')).Select(line => line.Split(' ')[0]));
        Assert.Contains("eu a 25 25 5 5 0", output, StringComparison.Ordinal);
        Assert.Contains("us a 25 24 0 0 0", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_status_lists_all_nodes_on_request()
    {
        var (_, output) = await ClusterOf(number => new ScriptedNode(number)).RunAsync("cluster status", ("--all", "true"));

        Assert.Equal(100, output.Split('\n').Count(line => line.StartsWith('n')));
    }

    [Fact]
    public async Task The_doctor_names_a_zone_that_is_down()
    {
        var cluster = ClusterOf(number => new ScriptedNode(number) { Reachable = number <= 75 });

        var (_, output) = await cluster.RunAsync("doctor", ("--quick", "true"));

        Assert.Contains("Zone us/b is down or cut off", output, StringComparison.Ordinal);
        Assert.Contains("us b 25 0 25", output, StringComparison.Ordinal);
        Assert.InRange(output.Length, 0, 3_000);
    }

    [Fact]
    public async Task The_doctor_writes_out_only_a_few_problems_of_one_kind()
    {
        var cluster = ClusterOf(number => new ScriptedNode(number) { DiskTrouble = number > 60 ? "The disk is full." : string.Empty });

        var (_, output) = await cluster.RunAsync("doctor", ("--quick", "true"));

        Assert.Equal(3, output.Split('\n').Count(line => line.Contains("The disk is full.", StringComparison.Ordinal)));
        Assert.Matches(@"The same problem \(disk-fails\) is on n\d+, .* and 26 more\.", output);
    }

    private static ScriptedCluster ClusterOf(Func<int, ScriptedNode> nodeOf)
    {
        ScriptedNode[] nodes = [.. Enumerable.Range(1, 100).Select(nodeOf)];
        foreach (var (index, node) in nodes.Index())
        {
            node.Region = index < 50 ? "eu" : "us";
            node.Zone = index % 50 < 25 ? "a" : "b";
        }

        return new ScriptedCluster(nodes);
    }
}
