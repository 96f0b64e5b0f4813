using System.Globalization;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Tests;
using GossipCluster.Documents.Data;
using static GossipCluster.Core.Data.Types.DocumentSteps;

namespace GossipCluster.Documents.Tests.Data;

/// <summary>Increments with decimal places (see <c>MemberSum</c>).</summary>
public sealed class DecimalSumTests
{
    private readonly DocumentCopies _copies = new();

    [Theory]
    [InlineData("{'l':null,'n':null}", "", "{'l':[1,2],'n':3.0}")]
    [InlineData("{'a':[{'l':null,'n':null}]}", "/a/~={}", "{'a':[{'l':[1,2],'n':3.0}]}")]
    [InlineData(DocumentCopies.Missing, "", "{'l':[1,2],'n':3.0}")]
    public void Sums_and_lists_that_start_in_place_of_a_null_merge(string start, string place, string merged)
    {
        _copies.Start(start);

        _copies.Write(_copies.A, Begin("1"), _copies.NewId());
        _copies.Write(_copies.B, Begin("2"), _copies.NewId());

        Assert.Equal(merged, _copies.Settled());

        EditDocument Begin(string element) => Edit(
            place, Default("{'l':null,'n':null}", Enter(("l", Default("[]", Append(element))), ("n", Default("0", Increment(1.5m))))));
    }

    [Theory]
    [InlineData("0", "1.5", "2", "3.5")]
    [InlineData("0.1", "0.2", "-0.3", "0.0")]
    [InlineData("1.50", "1", "-3", "-0.50")]
    [InlineData("25e-1", "1", "1", "4.5")]
    [InlineData("1E+3", "1", "1", "1002")]
    [InlineData("1000", "0.3333333333333333333333333333", "-7.000000000001", "993.3333333333323333333333333333")]
    public void Concurrent_increments_add_up_exactly(string start, string one, string other, string sum)
    {
        _copies.Start($"{{'n':{start}}}");
        var id = _copies.NewId();

        _copies.Write(_copies.A, Add(one), id);
        _copies.Write(_copies.C, Add(one), id);
        _copies.Write(_copies.B, Add(other));

        Assert.Equal($"{{'n':{sum}}}", _copies.Settled());
    }

    [Theory]
    [InlineData("1e999999999", OperationProblem.WrongKind)]
    [InlineData("1e-29", OperationProblem.WrongKind)]
    [InlineData("1e19", OperationProblem.WrongKind)]
    [InlineData("0.00000000000000000000000000000000000000000000000000000000000000000000001e70", OperationProblem.WrongKind)]
    [InlineData("'1.5'", OperationProblem.WrongKind)]
    [InlineData("true", OperationProblem.WrongKind)]
    [InlineData("9223372036854775806.9", OperationProblem.CounterOverflow)]
    public void A_number_beyond_the_limits_is_refused(string stored, OperationProblem expected)
    {
        _copies.Start($"{{'n':{stored}}}");

        Assert.Equal(expected, _copies.Try(_copies.A, Add("0.5")).Error?.Problem);
    }

    [Fact]
    public void A_bound_is_exact()
    {
        _copies.Start("{'n':0.3}");
        var take = new Operation.Conditional(Edit("/n", Increment(-.1m, atLeast: .10m)));

        _copies.Write(_copies.A, take);
        _copies.Write(_copies.A, take);

        Assert.Equal("'/n' would be 0.0, but must be at least 0.10.", _copies.Try(_copies.A, take).Error?.Sentence);
    }

    [Fact]
    public void An_increment_that_has_lost_against_a_fraction_does_not_return()
    {
        _copies.Start("{'n':1}");
        _copies.Write(_copies.A, Edit("/n", Set("3.5")));
        _copies.Write(_copies.B, Add("100"));
        Assert.Equal("{'n':3.5}", _copies.Merged());

        _copies.Write(_copies.B, Add("1"));

        Assert.Equal("{'n':4.5}", _copies.Settled());
    }

    private static EditDocument Add(string amount) => Edit("/n", Increment(decimal.Parse(amount, CultureInfo.InvariantCulture)));
}
