using System.Text.Json;

namespace GossipCluster.Node.Tests.Http.Data;

public sealed class PartRequestTests(MemoryNode node) : IClassFixture<MemoryNode>
{
    [Theory]
    [InlineData("start=1&stop=2", "bc", 1)]
    [InlineData("start=-2", "de", 3)]
    [InlineData("stop=1&descending=true", "ed", 0)]
    [InlineData("start=-9223372036854775808&stop=9223372036854775807", "abcde", 0)]
    [InlineData("start=3&stop=1", "", 3)]
    [InlineData("start=9", "", 5)]
    [InlineData("stop=-9&view=full", "", 0)]
    public async Task Ranks_select_the_same_part_of_a_list_and_a_sorted_set(string query, string names, int rank)
    {
        Assert.Equal((names, rank), await ReadAsync("lists", query));
        Assert.Equal((names, rank), await ReadAsync("sortedsets", query));
    }

    [Theory]
    [InlineData("min_score=2&max_score=2", "bc", 1)]
    [InlineData("min_score=(2&max_score=+inf", "de", 3)]
    [InlineData("min_score=(-inf&max_score=(inf", "bcd", 1)]
    [InlineData("max_score=3.5&descending=true&start=1&stop=2", "cb", 2)]
    [InlineData("max_score=2&start=-1", "c", 2)]
    [InlineData("min_score=4&max_score=1", "", 4)]
    public async Task Scores_select_first_and_ranks_count_within_them(string query, string names, int rank) =>
        Assert.Equal((names, rank), await ReadAsync("sortedsets", query));

    [Theory]
    [InlineData("lists", "min_score=1", "no scores")]
    [InlineData("lists", "start=", "integers")]
    [InlineData("sortedsets", "max_score=nan", "numbers")]
    [InlineData("sortedsets", "descending=1", "true or false")]
    public async Task A_bad_parameter_is_explained(string type, string query, string cause) =>
        Assert.Matches($"^400 .*{cause}", (await node.GetAsync($"{node.PathOf(type)}?{query}")).ToString());

    private async Task<(string Names, int Rank)> ReadAsync(string type, string query)
    {
        var path = node.PathOf(type);
        await node.PostAsync(path, type == "lists"
            ? """{"append":["a","b","c","d","e"]}"""
            : """{"add_all":[["e","inf"],["c",2],["b",2],["d",3.5],["a","-inf"]]}""");

        var reply = await node.GetAsync($"{path}?{query}");

        var part = JsonElement.Parse(reply.Body);
        Assert.Equal(5, part.GetProperty("total").GetInt32());
        Assert.Null(reply.Header("ETag") ?? reply.Header("GossipCluster-Ignored"));
        var names = part.GetProperty("value").EnumerateArray().Select(element => type == "lists" ? element : element[0]);
        return (string.Concat(names), part.GetProperty("rank").GetInt32());
    }
}
