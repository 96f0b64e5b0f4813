using System.Globalization;
using System.Text;
using CsCheck;

namespace GossipCluster.Json.Tests;

public sealed class ExactNumberTests
{
    // Small enough that a decimal holds each sum exactly.
    private static readonly Gen<decimal> Amounts = Gen.Select(
        Gen.Int, Gen.Bool, Gen.Byte[0, 12], (digits, isNegative, places) => new decimal(digits, 0, 0, isNegative && digits != 0, places));

    [Fact]
    public void Sums_and_their_order_are_those_of_decimals() => Property.ForAll(Gen.Select(Amounts, Amounts), pair =>
    {
        var (left, right) = (Parse(TextOf(pair.Item1))!.Value, ExactNumber.Of(pair.Item2));

        Assert.Equal(TextOf(pair.Item1 + pair.Item2), (left + right).ToString());
        Assert.Equal(pair.Item1 < pair.Item2, left.IsLessThan(right));
    }, times: 2000);

    [Theory]
    [InlineData("1.50", "1.50")]
    [InlineData("-15e-1", "-1.5")]
    [InlineData("1E+3", "1000")]
    [InlineData("9223372036854775807", "9223372036854775807")]
    [InlineData("9223372036854775807.1", null)]
    [InlineData("1e-29", null)]
    [InlineData("0e50", null)]
    [InlineData("1e999999999", null)]
    [InlineData("\"1\"", null)]
    public void An_increment_takes_numbers_within_its_limits(string json, string? number) => Assert.Equal(number, Parse(json)?.ToString());

    private static ExactNumber? Parse(string json) => ExactNumber.Parse(Encoding.UTF8.GetBytes(json));

    private static string TextOf(decimal number) => number.ToString(CultureInfo.InvariantCulture);
}
