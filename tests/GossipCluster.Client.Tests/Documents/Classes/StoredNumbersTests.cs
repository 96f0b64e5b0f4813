using System.Text.Json;
using System.Text.Json.Nodes;

namespace GossipCluster.Client.Tests.Documents.Classes;

public sealed class StoredNumbersTests
{
    [Fact]
    public void A_double_or_a_float_becomes_the_decimal_that_its_JSON_shows()
    {
        var random = new Random(1);
        for (var round = 0; round < 1000; round++)
        {
            var number = random.Next(-1_000_000, 1_000_000) / Math.Pow(10, random.Next(12));

            Assert.Equal(Shown(number), StoredNumbers.ChangeType(number, typeof(decimal)));
            Assert.Equal(Shown((float)number), StoredNumbers.ToDecimal((float)number));
        }

        static decimal Shown(JsonNode number) => JsonElement.Parse(number.ToJsonString()).GetDecimal();
    }

    [Theory]
    [InlineData(double.NaN)]
    [InlineData(double.PositiveInfinity)]
    [InlineData(1e29)]
    public void A_double_that_no_decimal_holds_is_refused(double number) =>
        Assert.Throws<OverflowException>(() => StoredNumbers.ToDecimal(number));
}
