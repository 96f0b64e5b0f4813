using System.Text.Json;
using GossipCluster.Cli.DataTypes;
using GossipCluster.Cli.Transfer.Files;

namespace GossipCluster.Cli.Tests.Transfer.Files;

public sealed class SparseJsonTests
{
    private const int BytesMax = 1 << 16;

    [Fact]
    public void Every_string_reads_back_equal_and_takes_room_only_for_its_used_chunks()
    {
        var random = new Random(1);
        for (var round = 0; round < 200; round++)
        {
            var text = new byte[random.Next(1, BytesMax)];
            var count = random.Next(1 << random.Next(9));
            for (var set = 0; set < count; set++) text[random.Next(text.Length)] = (byte)random.Next(256);

            var json = SparseJson.Shorten(JsonSerializer.SerializeToElement(JsonValues.Of(text)));

            Assert.Equal(text, SparseJson.Read(json, BytesMax));
            if (count < 8 && text.Length > 8_192) Assert.InRange(json.GetRawText().Length, 1, 50 + (720 * count));
        }
    }

    [Theory]
    [InlineData("""{"pieces":[]}""", "needs a length")]
    [InlineData("""{"length":65537,"pieces":[]}""", "needs a length")]
    [InlineData("""{"length":1,"pieces":[[1,"AQ=="]]}""", "within the length")]
    [InlineData("""{"length":9,"pieces":[[-1,"AQ=="]]}""", "within the length")]
    [InlineData("""{"length":9,"pieces":[[2,"AQ=="],[2,"AQ=="]]}""", "must not overlap")]
    [InlineData("""{"length":9,"pieces":[[2,"?"]]}""", "base64")]
    public void A_wrong_value_names_its_cause(string json, string cause)
    {
        var refused = Assert.Throws<InvalidDataException>(() => SparseJson.Read(JsonElement.Parse(json), BytesMax));

        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
    }
}
