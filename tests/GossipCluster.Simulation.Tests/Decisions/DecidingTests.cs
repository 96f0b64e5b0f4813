using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests.Decisions;

/// <summary>Decisions in random runs (docs/design.md#consensus).</summary>
public sealed class DecidingTests
{
    /// <summary>For each mutant without a story, a seed that detects it.</summary>
    private static readonly Dictionary<DecidingMutant, int> KnownSeeds = new()
    {
        [DecidingMutant.NoCatchUp] = 105,
        [DecidingMutant.PromiseIgnored] = 580,
    };

    public static TheoryData<DecidingMutant> Mutants =>
    [
        .. Enum.GetValues<DecidingMutant>().Skip(1)
            .Except([.. StoryTests.All.Keys, .. ReconfigurationTests.Stories.Keys, .. OldVotersTests.Stories.Keys])
            .Except([.. FoundingTests.Stories.Keys, .. EarlyDraftTests.Stories.Keys, LimitMajorityTests.MutantOfVoters])
            .Except([.. Atomic.BucketTests.OwnMutants, .. PastPrimariesTests.Stories.Keys, DecidingMutant.VacantPlace])
            .Except([DecidingMutant.ReadsAnyCopy, DecidingMutant.ReadsChangedKey]),
    ];

    [Fact]
    public void Decisions_are_linearizable_through_all_faults() => Seeds.Run(
        countDefault: 150, [Workload.Kept, Workload.SeesPlainWrites, Promise.Converges],
        (seed, trace) => new DecidingRun(seed, KeyClients.Of, trace: trace));

    [Slow]
    [Fact]
    public void Decisions_and_sales_go_on_beside_one_bad_node() =>
        Seeds.Run(countDefault: 50, [OneBadNodeRun.Decides, OneBadNodeRun.Sells], (seed, trace) => new OneBadNodeRun(seed, trace));

    [Fact]
    public void Decisions_go_on_soon_after_a_split_during_a_reconfiguration() =>
        Seeds.Run(countDefault: 30, [HealedCutRun.Decides], (seed, trace) => new HealedCutRun(seed, trace));

    [Fact]
    public void Decisions_see_the_plain_writes_of_rings_that_end_early() =>
        Seeds.Run(countDefault: 30, [BriefRingsRun.Sees, BriefRingsRun.Decides], (seed, trace) => new BriefRingsRun(seed, trace: trace));

    [Theory]
    [MemberData(nameof(Mutants))]
    public void Clients_notice_a_broken_rule(DecidingMutant mutant) =>
        Seeds.AssertAny(KnownSeeds[mutant], seed => Seeds.Shows(new DecidingRun(seed, KeyClients.Of, mutant), DecidingRun.Noticed));

    [Fact]
    public void The_search_refuses_two_winners_a_stale_read_and_an_effect_that_is_undone()
    {
        Assert.False(Holds(Take("a", 0, 3), Take("b", 1, 2)));
        Assert.False(Holds(Take("a", 0, 1), Read("", 2, 3)));
        Assert.False(Holds(Take("a", 0, end: null), Read("a", 1, 2), Read("", 3, 4)));
        Assert.True(Holds(Take("a", 0, end: null), Read("", 1, 2), Read("a", 3, 4)));

        static bool Holds(params Step[] steps) => Linearizability.Holds(steps, _ => true);
        static Step Read(string found, int start, int end) => new("read", new(start), new(end), found, value => value);
        static Step Take(string owner, int start, int? end) =>
            new(owner, new(start), new(end ?? long.MaxValue), string.Empty, value => value.Length == 0 ? owner : value);
    }
}
