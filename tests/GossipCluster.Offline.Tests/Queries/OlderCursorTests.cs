using System.Buffers.Text;
using System.Text;
using GossipCluster.Json.Conditions;
using GossipCluster.Offline.Queries;

namespace GossipCluster.Offline.Tests.Queries;

public sealed class OlderCursorTests
{
    /// <summary>The package of release 0.6 has encoded these values.</summary>
    [Theory]
    [InlineData("", "AA")]
    [InlineData("null", "Ag")]
    [InlineData("false", "AwA")]
    [InlineData("true", "AwE")]
    [InlineData("{}", "AQ")]
    [InlineData("0", "BAE")]
    [InlineData("12.5", "BAKAAAACMTI1")]
    [InlineData("-12.5", "BAB____9zs3K_w")]
    [InlineData("1e-30", "BAJ____jMQ")]
    [InlineData("-7e40", "BAB____WyP8")]
    [InlineData("\"\"", "BQ")]
    [InlineData("\"Größe\"", "BUdyw7bDn2U")]
    [InlineData("\"2027-01-04T10:00:00+02:00\"", "BTIwMjctMDEtMDRUMDg6MDA6MDA")]
    public void A_value_keeps_its_place_in_the_order(string json, string older) =>
        Assert.Equal(Operand.OfElement.ValueOf(Encoding.UTF8.GetBytes(json)), OlderCursor.ValueOf(Base64Url.DecodeFromChars(older)));

    [Theory]
    [InlineData("")]
    [InlineData("06")]
    [InlineData("0302")]
    [InlineData("040280")]
    [InlineData("04028000000165")]
    public void Other_bytes_are_no_value(string hex) => Assert.Null(OlderCursor.ValueOf(Convert.FromHexString(hex)));
}
