using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Json.Tests.Edits;

public sealed class ElementIndexTests
{
    private static readonly string[] Values =
        ["1", "1.0", "10e-1", "2", "-0", "0", "\"a\"", "\"\\u0061\"", "\"1\"", "null", "true", "[1]"];

    [Fact]
    public void It_finds_what_a_scan_finds()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var array = new JsonArray([.. Enumerable.Range(0, 30).Select(_ => ElementOf(random))]);
            var index = new ElementIndex();

            for (var search = 0; search < 40; search++)
            {
                var match = new ElementMatch(ElementOf(random), number: random.Next(3));
                Assert.Equal(match.IndexesIn(array), index.IndexesOf(match, array));

                if (array[random.Next(array.Count)] is not JsonObject changed || random.Next(8) > 0) continue;

                changed["id"] = ValueOf(random);
                index.NoteChange("id");
            }
        }
    }

    private static JsonNode? ValueOf(Random random) => JsonNode.Parse(Values[random.Next(Values.Length)]);

    private static JsonNode? ElementOf(Random random) => random.Next(5) switch
    {
        0 => ValueOf(random),
        1 => new JsonObject(),
        2 => new JsonObject { ["id"] = ValueOf(random) },
        3 => new JsonObject { ["name"] = ValueOf(random), ["id"] = ValueOf(random) },
        _ => new JsonObject { ["id"] = ValueOf(random), ["name"] = ValueOf(random) },
    };
}
