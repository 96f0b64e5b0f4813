using GossipCluster.Core.Tests.Paxos.Model;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Core.Tests.Paxos;

/// <summary>In every state within the bounds, decisions agree, and any connected majority can decide again.</summary>
public sealed class SearchTests
{
    private static readonly Bounds Failover = new() { Terms = "B", Batches = "AB", FaultsMax = 1 };
    private static readonly Bounds EarlyDrafts = new() { Terms = "A", Batches = "A", HasPlainWrite = true, FaultsMax = 1 };
    private static readonly Bounds TwoAttempts = new() { Attempts = "BD", FaultsMax = 1 };
    private static readonly Bounds Founding = new() { IsNew = true, Attempts = "AC", LostDisk = "AB", KeepsRing = true };

    private static readonly Dictionary<string, Bounds> Small = new(StringComparer.Ordinal)
    {
        ["a failover"] = Failover,
        ["early drafts"] = EarlyDrafts,
        ["two attempts"] = TwoAttempts,
        ["a decision in an old ring"] = new() { Batches = "A", Attempts = "B", Lagging = "A" },
        ["a lost disk"] = new() { Batches = "AA", Attempts = "C", LostDisk = "ABC", KeepsRing = true },
        ["a founding with a lost disk"] = Founding with { Terms = "A", Batches = "A" },
        ["a new n_val"] = new() { Attempts = "AB", HasNewNVal = true, LostDisk = "ABC", KeepsRing = true },
    };

    private static readonly Dictionary<string, Bounds> Large = new(StringComparer.Ordinal)
    {
        ["a failover with a plain write"] = new() { Terms = "B", Batches = "AB", HasPlainWrite = true },
        ["a decision and two attempts"] = new() { Batches = "A", Attempts = "BD" },
        ["a failover and a reconfiguration"] = new() { Terms = "B", Batches = "AB", Attempts = "B" },
        ["a failover with a lost disk"] = new() { Terms = "C", Batches = "AC", Attempts = "C", LostDisk = "AB", KeepsRing = true },
        ["a new ring with a lost disk"] = new() { Batches = "A", Attempts = "B", LostDisk = "ABC" },
        ["a founding with a lost disk and a fault"] = Founding with { FaultsMax = 1 },
    };

    private static readonly Dictionary<PaxosMutant, Bounds> BoundsOfMutants = new()
    {
        [PaxosMutant.AcceptWithoutQuorum] = Failover,
        [PaxosMutant.CommitWithoutQuorum] = Failover,
        [PaxosMutant.ClocksIgnored] = Failover,
        [PaxosMutant.SlotsIgnored] = Failover,
        [PaxosMutant.PromiseIgnored] = Failover,
        [PaxosMutant.BasisIgnored] = new() { Terms = "B", Batches = "A", HasPlainWrite = true },
        [PaxosMutant.StoresAnyDraft] = EarlyDrafts,
        [PaxosMutant.KeepsAnyDraft] = EarlyDrafts,
        [PaxosMutant.DropsAnyDraft] = EarlyDrafts,
        [PaxosMutant.VacantPlace] = TwoAttempts,
        [PaxosMutant.HandoverWithoutData] = new() { Batches = "AA", Attempts = "A" },
        [PaxosMutant.HandoverWithoutSlot] = new() { Batches = "A", Attempts = "B" },
        [PaxosMutant.TwoSuccessors] = TwoAttempts,
        [PaxosMutant.SealedVoterVotes] = new() { Terms = "A", Batches = "A", Attempts = "B" },
        [PaxosMutant.EmptyDiskVotes] = new() { Terms = "C", Batches = "AC", LostDisk = "B" },
        [PaxosMutant.FoundedByMajority] = Founding,
        [PaxosMutant.FirstConfigurationForgotten] = new() { Attempts = "AAA", HasNewNVal = true },
    };

    public static TheoryData<string> SmallNames => [.. Small.Keys];

    public static TheoryData<string> LargeNames => [.. Large.Keys];

    public static TheoryData<PaxosMutant> Mutants => [.. Enum.GetValues<PaxosMutant>().Skip(1)];

    [Slow]
    [Theory]
    [MemberData(nameof(SmallNames))]
    public void Small_bounds_keep_all_promises(string name) => AssertKept(Small[name]);

    [Theory]
    [MemberData(nameof(LargeNames))]
    public void Large_bounds_keep_all_promises(string name)
    {
        LongTests.Require();
        AssertKept(Large[name]);
    }

    [Fact(Explicit = true)]
    public void A_failover_and_a_reconfiguration_keep_all_promises_through_any_fault() =>
        AssertKept(new Bounds { Terms = "B", Batches = "AB", Attempts = "B", FaultsMax = 1 });

    [Slow]
    [Theory]
    [MemberData(nameof(Mutants))]
    public void The_search_finds_a_broken_rule(PaxosMutant mutant) => Assert.NotNull(Run(BoundsOfMutants[mutant], mutant).Counterexample);

    [Fact]
    public void A_voter_that_is_replaced_before_its_successor_has_started_stops_a_majority()
    {
        var run = Run(new Bounds { Attempts = "B" }, PaxosMutant.VacantPlace).Counterexample;

        Assert.Contains("configuration 2: A B D (vacant)", run, StringComparison.Ordinal);
        Assert.EndsWith("falls silent now, the others never decide again", run, StringComparison.Ordinal);
    }

    private static void AssertKept(Bounds bounds)
    {
        var result = Run(bounds, PaxosMutant.None);

        Assert.True(result.Counterexample is null, result.Counterexample);
        Assert.InRange(result.StateCount, 5_000, int.MaxValue);
    }

    private static SearchResult Run(Bounds bounds, PaxosMutant mutant)
    {
        var search = new Search(bounds, new BrokenDecisionRules(mutant), new BrokenReconfigurationRules(mutant));
        var result = search.Run(TestContext.Current.CancellationToken);
        TestContext.Current.TestOutputHelper?.WriteLine($"{result.StateCount:N0} states of {bounds}");
        return result;
    }
}
