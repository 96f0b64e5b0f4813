using GossipCluster.EndToEnd.Tests.Nemesis.Checking;
using GossipCluster.EndToEnd.Tests.Nemesis.Running;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.EndToEnd.Tests.Nemesis;

/// <summary>One node breaks a promise on purpose, without other faults. The responsible checker must notice this.</summary>
public sealed class MutantTests : ClusterTest
{
    // On a busy machine there are only a few writes a second.
    private static readonly TimeSpan LoadFor = TimeSpan.FromSeconds(15);

    [Fact]
    public async Task The_set_and_counter_checks_notice_a_node_that_drops_acknowledged_writes()
    {
        TakesLong();
        var verdict = await RunAsync("drop-acknowledged");

        Assert.Contains(verdict.Violations, violation => violation is { Check: SetChecker.Name, Kind: "lost" });
        Assert.Contains(verdict.Violations, violation => violation is { Check: CounterChecker.Name, Kind: "below" });
        AssertKept(verdict, ConvergenceChecker.Name);
    }

    [Fact]
    public async Task The_remove_check_notices_a_node_that_restores_removed_elements()
    {
        TakesLong();
        var verdict = await RunAsync("resurrect");

        Assert.Contains(verdict.Violations, violation => violation is { Check: ObservedRemoveChecker.Name, Kind: "came back" });
        AssertKept(verdict, SetChecker.Name, CounterChecker.Name, ConvergenceChecker.Name);
    }

    /// <summary>The message of a failure has only the violations of these checks, because the mutant causes hundreds of others.</summary>
    private static void AssertKept(Verdict verdict, params string[] checks)
    {
        var broken = verdict.Violations
            .Where(violation => checks.Contains(violation.Check, StringComparer.Ordinal))
            .Select(violation => $"{violation.Check}, {violation.Kind}: {violation.Sentence}")
            .ToArray();
        Assert.True(broken.Length == 0, string.Join(Environment.NewLine, broken));
    }

    private async Task<Verdict> RunAsync(string mutant)
    {
        var breaks = new Dictionary<string, string>(StringComparer.Ordinal) { ["GOSSIPCLUSTER_TESTING"] = "1", ["GOSSIPCLUSTER__TESTING__MUTANT"] = mutant };
        var cluster = await StartCompleteAsync(3, new ClusterPlan { EnvironmentOf = name => name == "n2" ? breaks : [] });
        var plan = new NemesisPlan(1, LoadFor, 3, []);
        using var run = new NemesisRun(cluster, plan);
        var verdict = await run.RunAsync(LoadFor, Cancel);
        TestContext.Current.TestOutputHelper?.WriteLine(verdict.Report($"{plan}, n2 with {mutant}"));
        return verdict;
    }
}
