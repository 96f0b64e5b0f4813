using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Tests.Doctor;

public sealed class EntropyCommandTests
{
    [Fact]
    public async Task Changes_that_keep_arriving_under_load_are_no_failure()
    {
        var (code, output) = await RunAsync(() => Lacking(7, ageSeconds: 0));

        Assert.Equal(ExitCode.Done, code);
        Assert.Matches("n2 by 7 nearly .*\nAll replicas have all changes from before this command", output);
    }

    [Theory]
    [InlineData(60, true)]
    [InlineData(0, false)]
    public async Task Changes_that_are_old_or_cannot_arrive_are_a_failure_and_not_called_synced(double ageSeconds, bool isReachable)
    {
        var (code, output) = await RunAsync(() => Lacking(7, ageSeconds, isReachable));

        Assert.Equal(ExitCode.WithFailures, code);
        Assert.Matches(" no .*\nSome replicas lack changes", output);
    }

    [Fact]
    public async Task A_young_change_that_does_not_arrive_is_a_failure()
    {
        var ages = new Queue<double>([0, 0, 60]);

        var (code, _) = await RunAsync(() => Lacking(7, ages.Dequeue()));

        Assert.Equal(ExitCode.WithFailures, code);
    }

    [Fact]
    public async Task The_command_waits_for_a_change_that_is_on_its_way()
    {
        var changes = new Queue<long>([7, 0]);

        var (code, output) = await RunAsync(() => Lacking(changes.Dequeue(), ageSeconds: 0));

        Assert.Equal(ExitCode.Done, code);
        Assert.Matches(" yes .*\nAll replicas are equal", output);
    }

    [Theory]
    [InlineData("left", ExitCode.Done)]
    [InlineData("member", ExitCode.WithFailures)]
    public async Task A_dead_node_is_a_failure_only_until_it_is_removed(string standing, int expected)
    {
        var alive = new ScriptedNode(1) { Entropy = () => Lacking(0, ageSeconds: 0) };
        var dead = new ScriptedNode(2, standing) { Reachable = false };

        var (code, _) = await new ScriptedCluster(alive, dead).RunAsync("entropy");

        Assert.Equal(expected, code);
    }

    private static Task<(int Code, string Output)> RunAsync(Func<EntropyAnswer> answer) =>
        new ScriptedCluster(new ScriptedNode(1) { Entropy = answer }).RunAsync("entropy");

    private static EntropyAnswer Lacking(long changes, double ageSeconds, bool isReachable = true) =>
        new(changes, Synced: true, new(0, 0, 0), new(), [new() { Peers = [new("n2", isReachable, changes, 0, ageSeconds)] }]);
}
