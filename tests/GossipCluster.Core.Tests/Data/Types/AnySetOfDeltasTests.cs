using GossipCluster.Core.Data.Items;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Core.Tests.Data.Types;

/// <summary>Rule 9 (any set of deltas), for every data type.</summary>
public sealed class AnySetOfDeltasTests
{
    private const int Seeds = 60;
    private const int OrdersPerHistory = 3;

    /// <summary>A new data type is in this list by itself.</summary>
    public static TheoryData<DataType> TypesWithElements =>
        [.. Enum.GetValues<DataType>().Except([DataType.Counter, DataType.Limit, DataType.Document])];

    [Slow]
    [Theory(DisplayName = "No increment counts twice in any set of deltas, and all deltas give exactly the increments that no reset saw")]
    [InlineData(NumberKind.Counter)]
    [InlineData(NumberKind.CounterInMap)]
    [InlineData(NumberKind.Score)]
    [InlineData(NumberKind.Float)]
    public void A_number_is_right_for_every_set_of_deltas(NumberKind kind)
    {
        var histories = Enumerable.Range(0, Seeds).Select(seed => Check(kind, seed)).ToList();

        Assert.Contains(histories, history => history.HasResetWithContext);
        Assert.Contains(histories, history => history.HasMergedShare);
        Assert.Equal(kind is NumberKind.Counter or NumberKind.CounterInMap, histories.Exists(history => history.HasSubtotal));
    }

    [Theory]
    [MemberData(nameof(TypesWithElements))]
    public void Any_set_of_deltas_shows_each_of_its_elements_once_unless_it_has_a_remove_that_saw_it(DataType type)
    {
        for (var seed = 0; seed < LongTests.Cases(Seeds); seed++)
        {
            var history = new ElementHistory(type, seed);
            var changes = history.Changes.ToArray();
            new Random(seed).Shuffle(changes);
            var replica = TestReplicas.New(5);
            for (var count = 1; count <= changes.Length; count++)
            {
                TestReplicas.Feed(replica, [changes[count - 1].Delta]);
                history.AssertExplained(replica, changes[..count]);
            }
        }
    }

    [Fact]
    public void No_amount_of_a_limit_counts_twice_in_any_set_of_deltas()
    {
        for (var seed = 0; seed < LongTests.Cases(Seeds); seed++)
        {
            var history = new LimitHistory(seed);
            var changes = history.Changes.ToArray();
            new Random(seed).Shuffle(changes);
            var replica = TestReplicas.New(5);
            TestReplicas.Feed(replica, history.Beginning);
            foreach (var change in changes)
            {
                TestReplicas.Feed(replica, [change]);
                history.ValueOf(replica);
            }

            Assert.Equal(history.Expected, history.ValueOf(replica));
        }
    }

    private static NumberHistory Check(NumberKind kind, int seed)
    {
        var history = new NumberHistory(kind, seed);
        var random = new Random(seed);
        foreach (var replica in history.Replicas) AssertExact(history, history.ValueOf(replica));
        for (var i = 0; i < OrdersPerHistory; i++) AssertExact(history, JoinInAnyOrder(history, random));
        return history;
    }

    /// <summary>Joins all deltas into a new replica. The value is checked after each, so for a random subset of each size.</summary>
    private static long JoinInAnyOrder(NumberHistory history, Random random)
    {
        var replica = TestReplicas.New(5);
        var changes = history.Changes.ToArray();
        random.Shuffle(changes);
        var value = 0L;
        foreach (var change in changes)
        {
            TestReplicas.Feed(replica, change);
            value = history.ValueOf(replica);
        }

        return value;
    }

    private static void AssertExact(NumberHistory history, long value) =>
        history.Require(value == history.Expected, $"The whole history gives {value:x}, not {history.Expected:x}");
}
