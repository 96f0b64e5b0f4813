using System.Text.Json;
using GossipCluster.Cli.Writing;

namespace GossipCluster.Cli.Tests.Writing;

public sealed class RebuildTests
{
    [Theory]
    [InlineData("counter", "-7", "-7")]
    [InlineData("counter", "0", "0")]
    [InlineData("set", """["a","b"]""", """{"add_all":["a","b"]}""")]
    [InlineData("gset", "[]", """{"add_all":[]}""")]
    [InlineData("register", "\"x\"", """{"assign":"x"}""")]
    [InlineData("flag", "false", "\"disable\"")]
    [InlineData("map", "{}", """{"update":{}}""")]
    [InlineData("map", """{"a_b_counter":2,"m_map":{"s_set":["x"]}}""", """{"update":{"a_b_counter":2,"m_map":{"update":{"s_set":{"add_all":["x"]}}}}}""")]
    public void A_value_becomes_the_operation_that_makes_it(string datatype, string value, string operation) =>
        Assert.Equal([operation], OperationsOf(datatype, value));

    [Fact]
    public void A_large_value_takes_several_operations_and_counts_only_once()
    {
        var elements = JsonSerializer.Serialize(Enumerable.Range(0, 2_500).Select(number => $"{number}"));

        Assert.Equal(3, OperationsOf("set", elements).Count());
        var large = Enumerable.Range(0, 4).Select(number => new string((char)('a' + number), 1_100_000));
        Assert.Equal(4, OperationsOf("set", JsonSerializer.Serialize(large)).Count());
        var ofMap = OperationsOf("map", $$"""{"n_counter":2,"s_set":{{elements}}}""");
        Assert.Single(ofMap, operation => operation.Contains("n_counter", StringComparison.Ordinal));
        var steps = OperationsOf("counter", "36893488147419103232").Select(step => JsonSerializer.Deserialize<long>(step));
        Assert.Equal((Int128)1 << 65, steps.Aggregate((Int128)0, (sum, step) => sum + step));
    }

    [Fact]
    public void A_map_of_many_small_sets_stays_below_the_items_of_one_operation()
    {
        var set = Enumerable.Range(0, 900).Select(number => $"{number}").ToArray();
        var map = JsonSerializer.Serialize(Enumerable.Range(0, 200).ToDictionary(field => $"{field}_set", _ => set));

        Assert.All(OperationsOf("map", map), operation => Assert.InRange(operation.Count(c => c == ','), 1, 90_000));
    }

    [Theory]
    [InlineData("stream", "[]")]
    [InlineData("map", """{"a_stream":[]}""")]
    [InlineData("counter", "1.5")]
    [InlineData("set", "7")]
    [InlineData("hll", "{}")]
    public void An_unknown_data_type_or_a_value_that_does_not_fit_is_an_error(string datatype, string value) =>
        Assert.Throws<CommandException>(() => OperationsOf(datatype, value).ToList());

    private static IEnumerable<string> OperationsOf(string datatype, string value) =>
        Rebuild.OperationsOf(new KeyContent(0, "t", "b", "k", datatype, JsonElement.Parse(value)))
            .Select(operation => operation.ToJsonString());
}
