using GossipCluster.EndToEnd.Tests.Nemesis.Checking;

namespace GossipCluster.EndToEnd.Tests.Nemesis;

/// <summary>The checker of collected numbers accepts what the guarantees allow, and nothing else.</summary>
public sealed class CollectedNumberTests
{
    [Theory]
    [InlineData(4 + 16, "")]
    [InlineData(4 + 16 + 64, "")]
    [InlineData(4 + 16 + 256, "too-many")]
    [InlineData(4 + 16 + 64 + 64, "too-many")]
    [InlineData(4 + 4 + 16, "too-many lost")]
    [InlineData(1 + 4 + 16, "not-reset")]
    [InlineData(16, "lost")]
    public void The_rest_has_each_increment_once_that_was_not_collected(long rest, string violations)
    {
        var number = ThreeIncrements();
        number.RecordIncrement(64, Phase.Unknown);
        number.RecordIncrement(256, Phase.Failed);

        number.RecordCollection(1, Phase.Ok);

        Assert.Equal(violations, ViolationsOf(number, rest));
    }

    [Fact]
    public void Two_collections_may_return_the_same_increment()
    {
        var number = ThreeIncrements();

        number.RecordCollection(1 + 4, Phase.Ok);
        number.RecordCollection(1, Phase.Ok);

        Assert.Empty(number.Check(16));
    }

    [Theory]
    [InlineData(4 + 4)]
    [InlineData(-4)]
    public void A_wrong_value_is_a_violation_although_the_rest_is_right(long value)
    {
        var replied = ThreeIncrements();
        var read = ThreeIncrements();

        replied.RecordValue(value);
        read.RecordCollection(value, Phase.Failed);

        Assert.Equal("too-many", ViolationsOf(replied, 1 + 4 + 16));
        Assert.Equal("too-many", ViolationsOf(read, 1 + 4 + 16));
    }

    [Theory]
    [InlineData(1 + 4 + 16, "")]
    [InlineData(4 + 16, "")]
    [InlineData(16, "lost")]
    public void A_remove_without_an_answer_excuses_only_what_was_read(long rest, string violations)
    {
        var number = ThreeIncrements();

        number.RecordCollection(1, Phase.Unknown);

        Assert.Equal(violations, ViolationsOf(number, rest));
    }

    [Fact]
    public void A_refused_collection_excuses_nothing()
    {
        var number = ThreeIncrements();

        number.RecordCollection(1, Phase.Failed);
        number.RecordCollection(null, Phase.Failed);

        Assert.Equal("lost", ViolationsOf(number, 4 + 16));
    }

    [Fact]
    public void A_collection_without_a_value_excuses_losses_but_no_double_count_and_ends_the_key()
    {
        var number = ThreeIncrements();

        number.RecordCollection(null, Phase.Unknown);

        Assert.Empty(number.Check(0));
        Assert.Equal("too-many", ViolationsOf(number, 4 + 4));
        Assert.Null(number.NextAmount());
    }

    [Fact]
    public void The_amounts_of_a_key_are_powers_of_four_whose_sum_is_exact_in_a_score()
    {
        var number = new CollectedNumber("k");

        var amounts = Enumerable.Range(0, 100).Select(_ => number.NextAmount()).OfType<long>().ToList();

        Assert.Equal(Enumerable.Range(0, CollectedNumber.IncrementsMax).Select(power => (long)Math.Pow(4, power)), amounts);
        Assert.InRange(2 * amounts.Sum(), 0, 1L << 53);
    }

    private static CollectedNumber ThreeIncrements()
    {
        var number = new CollectedNumber("k");
        number.RecordIncrement(1, Phase.Ok);
        number.RecordIncrement(4, Phase.Ok);
        number.RecordIncrement(16, Phase.Ok);
        return number;
    }

    private static string ViolationsOf(CollectedNumber number, long rest) =>
        string.Join(' ', number.Check(rest).Select(violation => violation.Kind));
}
