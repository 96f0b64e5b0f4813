using GossipCluster.Core.Cluster.Placement;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Limits;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Simulation.Tests.Checks;

namespace GossipCluster.Simulation.Tests;

/// <summary>Limits never go below zero (see <c>Escrow</c>).</summary>
public sealed class LimitTests
{
    internal static readonly Mutant[] Mutants =
    [
        Mutant.NoCensus, Mutant.RightsWithoutMajority, Mutant.VotesUnread, Mutant.SoldOnOneDisk, Mutant.SoldInAnyRing,
        Mutant.OldAccountUsed,
    ];

    private static readonly Key Stock = Key.Of("limits", "b", "k");

    [Fact]
    public void Random_runs_sell_nothing_twice_and_everything_in_the_end() =>
        Seeds.Run(countDefault: 100, Promise.OfLimits, (seed, trace) => new LimitRun(seed, trace: trace));

    [Theory]
    [InlineData(Mutant.NoCensus, "is oversold", 22)]
    [InlineData(Mutant.RightsWithoutMajority, "is oversold", 4)]
    [InlineData(Mutant.RightsWithoutMajority, "deleted is oversold", 15)]
    [InlineData(Mutant.RightsWithoutMajority, "expiring is oversold", 7)]
    [InlineData(Mutant.SoldOnOneDisk, "is oversold", 404)]
    public void Random_runs_oversell_if_a_rule_is_broken(Mutant mutant, string shows, int knownSeed) =>
        Seeds.AssertAny(knownSeed, seed => Seeds.Shows(new LimitRun(seed, mutant), shows));

    [Theory]
    [InlineData(Mutant.None, false)]
    [InlineData(Mutant.SoldInAnyRing, true)]
    public void A_node_that_does_not_know_that_it_was_removed_sells_nothing(Mutant mutant, bool isOversold)
    {
        var world = WithStock(600, mutant: mutant);
        Assert.Null(Take(world, 0, 1));
        world.CutOff(world[0]);
        world.Change(ring => ring.Without(world[0].Name), world[1], world[2]);
        world.Pass(3);
        Assert.Null(Take(world, 1, 599));
        world.Heal();
        world.SettleUntil(() => !world[0].Suspects(world[1].Name));

        var late = world.WriteLimit(world[0], Stock, new Operation.ChangeLimit(-1));

        Assert.Equal(isOversold, late.IsAcknowledged);
        Assert.False(world.WriteLimit(world[1], Stock, late.Operation, again: late).IsAcknowledged);
    }

    [Theory]
    [InlineData(Mutant.None, false)]
    [InlineData(Mutant.VotesUnread, true)]
    public void A_node_learns_from_the_majority_what_was_sold_without_it(Mutant mutant, bool isOversold)
    {
        var world = WithStock(10, mutant: mutant);
        world.Cut(world[0], world[2]);
        world.Settle();
        world.Late(() => Assert.Null(Take(world, 0, 10)), to: world[2]);

        Assert.Equal(isOversold, Take(world, 2, 10) is null);
    }

    [Fact]
    public void Both_sides_of_a_split_sell_what_is_within_their_reach()
    {
        var world = WithStock(600, nodes: 4);
        Assert.Null(Take(world, 0, 1));
        foreach (var (one, other) in ((int, int)[])[(0, 1), (0, 2), (3, 1), (3, 2)]) world.Cut(world[one], world[other]);
        world.Settle();

        Assert.Equal("only 100 within reach", Take(world, 3, 101));
        Assert.Null(Take(world, 3, 90));
        Assert.Equal("only 499 within reach", Take(world, 1, 500));
        Assert.Null(Take(world, 2, 499));

        world.Heal();
        world.Settle();
        Assert.Null(Take(world, 1, 10));
        Assert.Equal("only 0 within reach", Take(world, 0, 1));
    }

    [Fact]
    public void Stock_that_a_dead_node_holds_is_out_of_reach_until_it_is_sold()
    {
        var world = WithStock(79);
        Assert.Null(Take(world, 0, 1));
        world.Crash(world[0]);
        world.Settle();
        Assert.Null(Take(world, 1, 65));

        Assert.Equal("13", world.Value(world[1], Stock));
        Assert.Equal(OperationProblem.LimitReached, ProblemOf(world, 1, 1));
        Assert.Equal(OperationProblem.LimitReached, ProblemOf(world, 1, 13));
        Assert.Equal(OperationProblem.SoldOut, ProblemOf(world, 1, 14));

        world.Start(world[0]);
        Assert.Null(Take(world, 1, 13));
        Assert.Equal(OperationProblem.SoldOut, ProblemOf(world, 1, 1));
        world.Crash(world[0]);
        world.Settle();
        Assert.Equal(OperationProblem.SoldOut, ProblemOf(world, 2, 1));
    }

    [Fact]
    public void Only_a_majority_can_say_that_stock_is_sold_out()
    {
        var world = WithStock(5, nodes: 4);
        Assert.Null(Take(world, 0, 5));
        Assert.Equal(OperationProblem.SoldOut, ProblemOf(world, 3, 1));
        foreach (var (one, other) in ((int, int)[])[(0, 1), (0, 2), (3, 1), (3, 2)]) world.Cut(world[one], world[other]);
        world.Settle();

        Assert.Equal(OperationProblem.LimitReached, ProblemOf(world, 3, 1));
        Assert.Equal(OperationProblem.SoldOut, ProblemOf(world, 1, 1));
    }

    [Fact]
    public void A_node_gets_more_rights_before_it_has_used_all()
    {
        var world = WithStock(600);
        Assert.Null(Take(world, 0, 1));
        Assert.Null(Take(world, 0, 59));
        world.Settle();

        var ledger = world[0].ReplicaOf(0).LedgerOf(Stock, new Tenure(world.Ring.Version), withReceipts: false);
        Assert.Equal(90, ledger.AccountOf(world[0].Name)!.Rights);
    }

    [Fact]
    public void New_stock_can_be_sold_while_a_node_is_down_and_its_rights_return_with_it()
    {
        var world = WithStock(600);
        Assert.Null(Take(world, 0, 1));
        world.Crash(world[0]);
        world.Settle();
        world.WriteLimit(world[1], Stock, new Operation.ChangeLimit(1));

        Assert.Null(Take(world, 2, 500));
        world.Start(world[0]);
        Assert.Null(Take(world, 2, 100));
    }

    [Fact]
    public void A_deleted_limit_begins_again_although_a_node_that_was_away_has_sold_from_the_old_one()
    {
        var world = WithStock(600, nodes: 4);
        Assert.Null(Take(world, 0, 50));
        foreach (var (one, other) in ((int, int)[])[(0, 1), (0, 2), (3, 1), (3, 2)]) world.Cut(world[one], world[other]);
        world.Settle();
        Assert.True(world.WriteLimit(world[1], Stock, Operation.Delete.Instance).IsAcknowledged);
        Assert.Equal("nothing", world.Value(world[1], Stock));
        world.WriteLimit(world[2], Stock, new Operation.ChangeLimit(7));
        Assert.True(world.WriteLimit(world[0], Stock, new Operation.ChangeLimit(-5), timeToLive: TimeSpan.FromHours(1)).IsAcknowledged);

        world.Heal();
        world.Pass(3);

        Assert.Equal("only 7 within reach", Take(world, 0, 8));
        Assert.Null(Take(world, 0, 7));
    }

    /// <summary>The clocks of the nodes are half a second apart.</summary>
    [Fact]
    public void A_limit_can_be_deleted_and_created_again_through_any_nodes_and_nothing_of_it_stays()
    {
        var world = new Scenario(hasLimits: true);
        for (var i = 0; i < 27; i++)
        {
            world.WriteLimit(world[i % 3], Stock, new Operation.ChangeLimit(10));
            Assert.Null(Take(world, i / 3 % 3, 3));
            Assert.Equal("only 7 within reach", Take(world, i / 9, 8));
            Assert.True(world.WriteLimit(world[i / 9], Stock, Operation.Delete.Instance).IsAcknowledged);
            world.Settle();
        }

        world.Pass(120);
        Assert.All(world.Nodes, node => Assert.Equal(0, world.KeyCount(node)));
    }

    [Fact]
    public void A_node_with_a_slow_clock_does_not_mix_an_expired_limit_with_the_next_one()
    {
        var world = new Scenario(hasLimits: true);
        var (slow, fast, life) = (world.Nodes[0], world.Nodes[2], TimeSpan.FromSeconds(10));
        world.WriteLimit(slow, Stock, new Operation.ChangeLimit(-5, Initial: 5), timeToLive: life);
        world.Pass(9.2);

        Assert.True(world.WriteLimit(fast, Stock, new Operation.ChangeLimit(-1, Initial: 5), timeToLive: life).IsAcknowledged);
        Assert.True(world.WriteLimit(slow, Stock, new Operation.ChangeLimit(-4, Initial: 5), timeToLive: life).IsAcknowledged);
    }

    [Fact]
    public void An_id_cannot_be_used_for_another_amount()
    {
        var world = WithStock(600);
        var first = world.WriteLimit(world[0], Stock, new Operation.ChangeLimit(-1));

        Assert.Equal(OperationProblem.IdReused, world.WriteLimit(world[0], Stock, new Operation.ChangeLimit(-100), again: first).Problem);
    }

    [Fact]
    public void Permits_return_when_their_limit_has_expired_and_nothing_of_it_stays()
    {
        var world = new Scenario(hasLimits: true);
        for (var window = 0; window < 2; window++)
        {
            var permits = Enumerable.Range(0, 9).Select(i => world.WriteLimit(world[i % 3], Stock, new Operation.ChangeLimit(-1, Initial: 5), timeToLive: TimeSpan.FromSeconds(10)));
            Assert.Equal(5, permits.Count(permit => permit.IsAcknowledged));
            world.Pass(15);
        }

        world.Pass(120);
        Assert.All(world.Nodes, node => Assert.Equal(0, world.KeyCount(node)));
    }

    [Fact]
    public void Receipts_of_settled_writes_become_one_number()
    {
        var world = WithStock(600);
        for (var i = 0; i < 100; i++) Assert.Null(Take(world, i % 3, 1));
        world.Pass(70);

        for (var i = 0; i < 2; i++) Assert.Null(Take(world, 0, 1));

        Assert.Equal("498", world.Value(world[0], Stock));
        Assert.InRange(world[0].ReplicaOf(0).Durable.Keys[Stock].ByteCount, 1, 400);
    }

    private static Scenario WithStock(long stock, int nodes = 3, Mutant mutant = Mutant.None)
    {
        var world = new Scenario(nodes, hasLimits: true, mutant: mutant);
        world.WriteLimit(world[0], Stock, new Operation.ChangeLimit(stock));
        world.Pass(2);
        return world;
    }

    private static OperationProblem? ProblemOf(Scenario world, int node, long amount) =>
        world.WriteLimit(world[node], Stock, new Operation.ChangeLimit(-amount)).Problem;

    /// <summary>Returns null if the decrement succeeds; otherwise the reason.</summary>
    private static string? Take(Scenario world, int node, long amount) => world.WriteLimit(world[node], Stock, new Operation.ChangeLimit(-amount)).Reply switch
    {
        WriteReply.Written => null,
        WriteReply.Refused refused => refused.Error.Sentence,
        var other => other!.ToString(),
    };
}
