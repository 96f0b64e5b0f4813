using System.Collections.Concurrent;
using System.Text;

namespace GossipCluster.Simulation.Tests;

/// <summary>Tests of the simulator: it detects every rule that is broken on purpose.</summary>
public sealed class MutantTests(ITestOutputHelper output)
{
    /// <summary>
    /// Mutants that random runs detect in fewer than one of a hundred seeds. Each has a scenario in <see cref="DirectedChains"/>.
    /// </summary>
    private static readonly Mutant[] Seldom =
    [
        Mutant.AnyView, Mutant.RepairBasis, Mutant.StreamStart, Mutant.PastUnsure, Mutant.GateForever, Mutant.NothingToSend, Mutant.CompactedUnasked,
        Mutant.UnsyncedRemoves, Mutant.FallbackRemoves, Mutant.NoHedge, Mutant.BehindIsEvidence, Mutant.SecondHandUpToDate, Mutant.AnyCopyIsAPrimarys, Mutant.AnyRingIsUpToDate,
        Mutant.FeedGapsIgnored, Mutant.FullQueueIsUnsynced, Mutant.NodesGiveNoIds, Mutant.SettledUnasked, Mutant.ExpiredAccepted,
    ];

    public static TheoryData<Mutant> Often => [.. Enum.GetValues<Mutant>().Except([Mutant.None, Mutant.NoBarrier, .. Seldom, .. LimitTests.Mutants])];

    public static TheoryData<Mutant> Chains => [.. DirectedChains.All.Keys];

    [Theory]
    [MemberData(nameof(Chains))]
    public void A_scenario_that_needs_a_rule_fails_if_the_rule_is_broken(Mutant mutant)
    {
        var chain = DirectedChains.All[mutant];

        var noticed = Assert.Throws<InvariantException>(() => chain.Run(mutant));

        Assert.Contains(chain.Shows, noticed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Often))]
    public void Random_runs_detect_a_broken_rule(Mutant mutant)
    {
        Assert.Contains(Enumerable.Range(0, 400), seed => Simulation.BrokenBy(SimPlan.Of(seed, mutant)) is InvariantException);
    }

    [Fact]
    public void Every_rule_that_random_runs_rarely_need_has_a_scenario()
    {
        Assert.Empty(Seldom.Except(DirectedChains.All.Keys));
    }

    /// <summary>
    /// For development: prints in how many of 400 seeds each mutant, or those in GOSSIPCLUSTER_MUTANT, are detected, with the errors and
    /// an example seed.
    /// </summary>
    [Fact(Explicit = true)]
    public void Count_how_often_each_mutant_is_detected()
    {
        var only = Environment.GetEnvironmentVariable("GOSSIPCLUSTER_MUTANT")?.Split(' ');
        foreach (var mutant in Enum.GetValues<Mutant>().Where(mutant => only is null || only.Contains(mutant.ToString())))
        {
            var reasons = new ConcurrentDictionary<string, (int Count, int Seed)>(StringComparer.Ordinal);
            Parallel.For(0, 400, LowPriority.OneThreadPerCore, seed =>
            {
                if (Simulation.BrokenBy(SimPlan.Of(seed, mutant)) is { } broken) reasons.AddOrUpdate(Wordless(broken), (1, seed), (_, entry) => (entry.Count + 1, seed));
            });
            output.WriteLine($"{mutant} {reasons.Values.Sum(entry => entry.Count)}");
            foreach (var (reason, (count, seed)) in reasons.OrderByDescending(entry => entry.Value)) output.WriteLine($"    {count,4} {reason}(seed {seed})");
        }
    }

    /// <summary>Returns an error message without names and numbers.</summary>
    private static string Wordless(Exception broken)
    {
        var text = new StringBuilder();
        if (broken is not InvariantException) text.Append(broken.GetType().Name).Append(' ');
        foreach (var word in broken.Message.Split('\n')[0].Split(' '))
        {
            if (word.All(char.IsAsciiLetterLower)) text.Append(word).Append(' ');
        }

        return text.ToString(0, Math.Min(text.Length, 100));
    }
}
