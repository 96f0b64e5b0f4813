using System.Collections.Concurrent;
using System.Text;

namespace GossipCluster.Simulation.Tests;

/// <summary>Tests of the simulator: it detects every rule that is broken on purpose.</summary>
public sealed class MutantTests(ITestOutputHelper output)
{
    /// <summary>For each mutant that random runs detect often, a seed that does. The others have a scenario.</summary>
    private static readonly Dictionary<Mutant, int> KnownSeeds = new()
    {
        [Mutant.OneDot] = 0,
        [Mutant.SpeakFirst] = 0,
        [Mutant.ClockFirst] = 1,
        [Mutant.NoPull] = 68,
        [Mutant.GenIncrement] = 8,
        [Mutant.KeptId] = 37,
        [Mutant.RepairNone] = 381,
        [Mutant.RepairLive] = 24,
        [Mutant.RepairLog] = 24,
        [Mutant.RepairAdds] = 145,
        [Mutant.StreamEnd] = 0,
        [Mutant.DropKeep] = 22,
        [Mutant.NoPast] = 0,
        [Mutant.EmptiedOnW] = 13,
        [Mutant.CountedTwice] = 1,
        [Mutant.AnswersFirst] = 0,
        [Mutant.KeptIdAfterRefusal] = 149,
        [Mutant.EarlyWithoutPending] = 71,
        [Mutant.UncountedCounts] = 0,
        [Mutant.LateIsGone] = 0,
        [Mutant.Repeats] = 1,
        [Mutant.BeginsLate] = 0,
        [Mutant.FallbackIsEvidence] = 15,
        [Mutant.SlowIsGone] = 0,
        [Mutant.DigestsAlike] = 2,
        [Mutant.TokenIgnored] = 9,
        [Mutant.RepairsFallbacks] = 36,
        [Mutant.SupersededForgotten] = 1,
        [Mutant.JoinedWithoutSuperseded] = 1,
        [Mutant.JoinedWithoutEvents] = 1,
        [Mutant.JoinedWithoutPlaces] = 2,
        [Mutant.FeedResumesAtPresent] = 46,
        [Mutant.PaceForgets] = 65,
        [Mutant.PeerStarved] = 1,
        [Mutant.SummariesAlike] = 0,
        [Mutant.HintsOfferedOnce] = 25,
        [Mutant.StopsUndrained] = 27,
        [Mutant.HintsUnlimited] = 235,
        [Mutant.IdsIgnored] = 0,
        [Mutant.SettledAtOnce] = 7,
        [Mutant.NothingExpires] = 64,
        [Mutant.CoversOnlyItsWrite] = 199,
        [Mutant.CoversLaterWrites] = 199,
        [Mutant.AllSharesCount] = 5,
        [Mutant.ResetWithoutNote] = 5,
    };

    public static TheoryData<Mutant> Often => [.. KnownSeeds.Keys];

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
    public void Random_runs_detect_a_broken_rule(Mutant mutant) =>
        Seeds.AssertAny(KnownSeeds[mutant], seed => Simulation.BrokenBy(SimPlan.Of(seed, mutant)) is InvariantException);

    [Fact]
    public void Every_mutant_has_a_seed_or_a_scenario()
    {
        Mutant[] tested =
        [
            Mutant.None, Mutant.NoBarrier, Mutant.OldBarrier, Mutant.ExpiredByOwnClock, Mutant.LoneSeedIsTheCluster,
            Mutant.ResetIgnoresFolds, Mutant.FallbacksUnlisted, Mutant.ClocksAlike, Mutant.RefusedDiskCounts,
            Mutant.EarlyIsElsewhere, Mutant.ReadsWhatItHas, Mutant.ExpiryUnconfirmed,
            .. KnownSeeds.Keys, .. DirectedChains.All.Keys, .. LimitTests.Mutants, .. RegionTests.Mutants,
            .. Shards.Hosting.PrimaryRoomTests.Mutants, Mutant.ReplacedIsRemoved,
        ];

        Assert.Empty(Enum.GetValues<Mutant>().Except(tested));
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
            Parallel.For(0, 400, Seeds.OneThreadPerCore, seed =>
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
