namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>One node falls silent at each step of a reconfiguration (docs/deciding.md).</summary>
[Slow]
public sealed class SilentNodeTests
{
    public static TheoryData<RingChange> Changes => [.. Enum.GetValues<RingChange>()];

    [Theory]
    [MemberData(nameof(Changes))]
    public void A_majority_decides_again_within_three_seconds(RingChange change)
    {
        var seeds = Enumerable.Range(0, Seeds.AreLong ? 3 : 1);

        var failures = seeds.SelectMany(seed => FailuresOf(change, seed, DecidingMutant.None)).ToList();

        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(40)));
    }

    [Fact]
    public void A_majority_stops_deciding_if_a_voter_is_replaced_before_its_successor_has_started() =>
        Assert.NotEmpty(FailuresOf(RingChange.Join, seed: 0, DecidingMutant.VacantPlace).Take(1));

    private static IEnumerable<string> FailuresOf(RingChange change, int seed, DecidingMutant mutant)
    {
        // The short form takes every fourth step, and other ones for each node.
        var stride = Seeds.AreLong ? 1 : 4;
        for (var silent = 0; silent < 4; silent++)
        {
            var hasStep = true;
            for (var step = 1 + (silent % stride); hasStep; step += stride)
            {
                var run = new SilentNodeRun(seed, mutant);
                if (Xunit.Record.Exception(() => hasStep = run.Run(change, silent, step)) is { } broken)
                    yield return $"seed {seed}, node {silent}, step {step}: {broken.Message}";
            }
        }
    }
}
