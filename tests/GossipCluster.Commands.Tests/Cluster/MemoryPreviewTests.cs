using GossipCluster.Commands.Nodes;

namespace GossipCluster.Commands.Tests.Cluster;

public sealed class MemoryPreviewTests
{
    private static readonly MemoryPlan Roomy = new([new("n1", 1000, AfterPercent: 40, UsedBytes: 300)]);

    private static readonly MemoryPlan Tight = new(
        [new("n1", 1000, AfterPercent: 90, UsedBytes: 600) { IncomingBytes = 300, Filled = true }, new("n2", 1000, AfterPercent: 50)],
        "It fills n1.");

    public static TheoryData<string, string, string> Changes => new()
    {
        { "cluster leave", "NAME", "n3" }, { "cluster leave", "--region", "us" }, { "cluster join", "NAME", "n3" },
        { "ring weight", "NAME", "n3" },
    };

    [Fact]
    public async Task A_plan_shows_each_node_and_the_warning()
    {
        var (code, output) = await new ScriptedCluster(new ScriptedNode(1)) { Memory = Tight }.RunAsync("ring plan", ("--leave", "n3"));

        Assert.Equal(ExitCode.Done, code);
        Assert.EndsWith(
            "n1 1000 bytes 60 % 300 bytes 90 % (too full)\nn2 1000 bytes (assumed) ? 0 bytes 50 %\n"
                + "It fills n1. Add a node or memory first, or delete keys.",
            output, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task A_script_is_warned_before_a_change_that_fills_a_node_and_goes_on(string command, string argument, string value)
    {
        var cluster = new ScriptedCluster(new ScriptedNode(1)) { Memory = Tight };
        var changesAtWarning = -1;
        cluster.OnProgress = _ => changesAtWarning = cluster.Changes.Count;

        var (code, output) = await cluster.RunAsync(command, (argument, value), ("W", "200"));

        Assert.StartsWith("Warning: It fills n1.", output, StringComparison.Ordinal);
        Assert.Equal((ExitCode.Done, 0, 1), (code, changesAtWarning, cluster.Changes.Count));
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task With_if_fits_only_a_change_that_is_known_to_fit_is_made(string command, string argument, string value)
    {
        foreach (var memory in new[] { Roomy, Tight, null })
        {
            var cluster = new ScriptedCluster(new ScriptedNode(1)) { Memory = memory };

            var (code, _) = await cluster.RunAsync(command, (argument, value), ("W", "200"), ("--if-fits", "true"));

            Assert.Equal(memory == Roomy ? (ExitCode.Done, 1) : (ExitCode.ConditionFailed, 0), (code, cluster.Changes.Count));
        }
    }

    [Fact]
    public async Task A_person_at_a_terminal_can_interrupt_after_the_warning()
    {
        using var interrupt = new CancellationTokenSource();
        var cluster = new ScriptedCluster(new ScriptedNode(1)) { Memory = Tight, IsWatched = true, Cancel = interrupt.Token };
        cluster.OnProgress = line =>
        {
            if (line.Contains("Ctrl-C", StringComparison.Ordinal)) interrupt.Cancel();
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cluster.RunAsync("ring weight", ("NAME", "n3"), ("W", "9")));

        Assert.Empty(cluster.Changes);
    }

    [Theory]
    [InlineData("no", "--output", 0)]
    [InlineData("yes", "--output", 1)]
    [InlineData("no", "--yes", 1)]
    public async Task A_person_at_a_terminal_is_asked_before_a_node_leaves(string typed, string option, int changes)
    {
        var cluster = new ScriptedCluster(new ScriptedNode(1)) { Memory = Tight, IsWatched = true, Typed = typed };

        var (code, _) = await cluster.RunAsync("cluster leave", ("NAME", "n3"), (option, "text"));

        Assert.Equal((changes, changes == 1), (cluster.Changes.Count, code == ExitCode.Done));
    }

    [Fact]
    public async Task The_status_and_the_plan_say_why_a_removal_waits()
    {
        var dead = new ScriptedNode(3) { Reachable = false, Removal = new(0, "memory", "It does not fit.") };

        var (_, status) = await new ScriptedCluster(new(1), new(2), dead).RunAsync("cluster status");
        var (_, plan) = await new ScriptedCluster(new(1), new(2), dead) { Memory = Tight }.RunAsync("ring plan", ("--dead", "true"));

        Assert.EndsWith("It does not fit.", status, StringComparison.Ordinal);
        Assert.Contains("90 % (too full)", plan, StringComparison.Ordinal);
    }
}
