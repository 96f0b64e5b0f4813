using GossipCluster.Core.Data.Transactions;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Atomic;
using GossipCluster.Simulation.Tests.Checks;
using GossipCluster.Simulation.Tests.Decisions;
using static GossipCluster.Core.Data.Types.DocumentSteps;
using static GossipCluster.Simulation.Tests.Atomic.UserCall;

namespace GossipCluster.Simulation.Tests.Atomic;

/// <summary>Unique values and numbers (docs/design.md#transactions). In the stories, A, B and C vote, and A proposes.</summary>
public sealed class UniqueTests
{
    // Writes go on, but no new index is built.
    private static readonly MemoryUse NoRoomForIndex = new(72_000, 100_000);

    [Slow]
    [Fact]
    public void Values_are_unique_and_numbers_have_no_gaps_through_all_faults() => Seeds.Run(
        Seeds.AreLong ? 60 : 10,
        [SignUpClients.AreUnique, SignUpClients.AreFree, SignUpClients.HaveNoGaps, SignUpClients.KeepNumbers, Promise.Converges],
        (seed, trace) => new DecidingRun(seed, SignUpClients.Of, trace: trace));

    [Slow]
    [Theory]
    [InlineData(DecidingMutant.DurableCounter, 0)]
    [InlineData(DecidingMutant.DurableValuesOnly, 0)]
    [InlineData(DecidingMutant.NoRollBack, 0)]
    [InlineData(DecidingMutant.NoReceipts, 0)]
    public void Clients_notice_a_broken_rule(DecidingMutant mutant, int known) =>
        Seeds.AssertAny(known, seed => Seeds.Shows(new DecidingRun(seed, SignUpClients.Of, mutant), DecidingRun.Noticed));

    [Theory]
    [InlineData(DecidingMutant.None, true)]
    [InlineData(DecidingMutant.UnbuiltIndex, false)]
    public void A_proposer_without_the_index_leaves_the_write_to_the_next(DecidingMutant mutant, bool isRefused)
    {
        var s = new Story(mutant);
        Run(s, s.A, SignUp("ann"));
        s.A.Do(shard => shard.SeeMemory(NoRoomForIndex));
        Declare(s.World);

        Assert.Equal(isRefused, Run(s, s.A, SignUp("bob")).IsDuplicate);
    }

    [Fact]
    public void A_stream_of_writes_goes_on_while_the_first_primary_lacks_the_index()
    {
        var s = new Story();
        Run(s, s.A, SignUp("ann"));
        s.A.Do(shard => shard.SeeMemory(NoRoomForIndex));
        Declare(s.World);

        List<UserCall> calls = [];
        for (var i = 0; i < 200; i++)
        {
            calls.Add(new UserCall(s.World, BatchOf(StepOf($"u{i}", Put($"{{'email':{i}}}")))).SendTo(s.Member(i % 3)));
            s.Wait(.01);
        }

        Assert.Equal(calls.Count, calls.Count(call => call.Await().Result is not null));
    }

    [Fact]
    public void Without_any_built_index_only_new_values_are_refused()
    {
        var s = new Story();
        Run(s, s.A, SignUp("ann"));
        foreach (var node in s.World.Nodes) node.Do(shard => shard.SeeMemory(NoRoomForIndex));
        Declare(s.World);

        var refused = Assert.IsType<WriteReply.Unavailable>(Run(s, s.A, SignUp("bob")).Reply);

        Assert.Contains("unique index", refused.Sentence, StringComparison.Ordinal);
        Assert.NotNull(Run(s, s.A, BatchOf(StepOf("ann", Edit("/name", Set("'Ann'"))))).Result);
        Assert.Null(Run(s, s.A, ReadOf("bob")).Documents[0]);
    }

    [Theory]
    [InlineData(DecidingMutant.None, 1)]
    [InlineData(DecidingMutant.ExpiredHolderStays, 2)]
    public void Expiry_frees_a_value_for_good_although_the_next_proposer_has_a_slower_clock(DecidingMutant mutant, int holders)
    {
        var s = new Story(mutant);
        Declare(s.World);
        s.B.ClockBehind = TimeSpan.FromSeconds(30);
        Run(s, s.A, BatchOf(SignUp("ann").Steps[0] with { TimeToLive = new TimeToLive(TimeSpan.FromSeconds(.2)) }));
        s.Wait(.25);

        Assert.NotNull(Run(s, s.A, SignUp("bob")).Result);
        s.CutOff(s.A);

        Assert.Equal(holders, Run(s, s.B, ReadOf("ann", "bob")).Documents.Count(document => document is not null));
    }

    [Fact]
    public void A_search_sees_a_duplicate_that_its_proposer_has_missed()
    {
        var s = new Story();
        Run(s, s.A, SignUp("ann"));
        s.CutOff(s.B);
        Run(s, s.A, SignUp("bob"));
        Declare(s.World);
        s.CutOff(s.A);

        var page = Assert.IsType<DuplicatePage>(Run(s, s.C, new FindDuplicates(UserCall.Index, previous: default)).Result);

        Assert.Equal([new Duplicate("b", "ann", "bob")], page.Found);
    }

    private static AtomicBatch SignUp(string name) => BatchOf(StepOf(name, Put("{'email':'a'}")));

    private static UserCall Run(Story s, SimNode node, Operation operation) => new UserCall(s.World, operation).SendTo(node).Await();
}
