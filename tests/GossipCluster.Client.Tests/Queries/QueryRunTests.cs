using System.Text.Json;
using System.Text.Json.Serialization;

namespace GossipCluster.Client.Tests.Queries;

public sealed partial class QueryRunTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_parts_of_a_long_sum_are_added()
    {
        await using var server = new ScriptedServer(Ok("""{"sum":0.1,"next":"c1"}"""), Ok("""{"sum":0.2}"""));
        using var client = new GossipClusterClient(server.Url);

        var sum = await Sales(client).With(new() { PR = Quorum.Majority }).SumAsync(sale => sale.Total, Cancel);

        Assert.Equal(0.3m, sum);
        Assert.Contains("query?pr=quorum ", server.Requests[1], StringComparison.Ordinal);
        Assert.Contains("\"after\":\"c1\"", server.Requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_result_hides_that_it_is_partial()
    {
        await using var server = new ScriptedServer([.. Enumerable.Repeat(Ok("""{"results":[],"count":3,"sum":1,"partial":true}"""), 7)]);
        using var client = new GossipClusterClient(server.Url);
        var sales = Sales(client);
        var reports = 0;

        await Assert.ThrowsAsync<GossipClusterException>(() => sales.CountAsync(Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => sales.SumAsync(sale => sale.Total, Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => sales.FirstOrDefaultAsync(Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(() => sales.ToListAsync(Cancel));
        await Assert.ThrowsAsync<GossipClusterException>(async () => await sales.ToAsyncEnumerable(Cancel).AnyAsync(Cancel));
        Assert.True((await sales.PageAsync(5, cancel: Cancel)).IsPartial);
        Assert.Equal(3, await sales.With(new() { OnPartial = () => reports++ }).CountAsync(Cancel));
        Assert.Equal(1, reports);
    }

    [Fact]
    public async Task An_older_node_gets_the_queries_that_it_knows_and_is_named_as_the_cause_for_others()
    {
        await using var server = new ScriptedServer(
            Ok("""{"results":[{"key":"cart/1","value":{"total":"none"}},{"key":"sale/1","value":{"total":1}}]}"""),
            ScriptedServer.Answer("405 Method Not Allowed", ""));
        using var client = new GossipClusterClient(server.Url);

        var page = await client.Documents.With(QueryRunJson.Default).QueryPageAsync<Sale>("b", sale => sale.Total, cancel: Cancel);
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Sales(client).CountAsync(Cancel));

        Assert.Equal([new("sale/1", new(1))], page.Results);
        Assert.Contains("query?index=%2Ftotal&limit=100 ", server.Requests[0], StringComparison.Ordinal);
        Assert.Equal("older-nodes", refused.Title);
    }

    [Fact]
    public void A_page_is_read_in_one_call_although_the_context_has_no_array() => Assert.Equal(
        [new Sale(1), new Sale(2)],
        DocumentJson.Of(QueryRunJson.Default).TryReadAll<Sale>(
            [new("a", JsonElement.Parse("""{"total":1}""")), new("b", JsonElement.Parse("""{"total":2}"""))])!);

    [Fact]
    public async Task A_document_that_does_not_fit_is_named_after_the_results_before_it()
    {
        const string Page = """{"results":[{"key":"sale/1","value":{"total":1}},{"key":"sale/2","value":{"total":"none"}}]}""";
        await using var server = new ScriptedServer(Ok(Page));
        using var client = new GossipClusterClient(server.Url);
        await using var results = Sales(client).ToAsyncEnumerable(Cancel).GetAsyncEnumerator(Cancel);

        Assert.True(await results.MoveNextAsync());
        Assert.Equal(new Found<Sale>("sale/1", new(1)), results.Current);
        var wrong = await Assert.ThrowsAsync<JsonException>(async () => await results.MoveNextAsync());
        Assert.StartsWith("The document b/sale/2 is not the JSON of a Sale", wrong.Message, StringComparison.Ordinal);
    }

    private static string Ok(string body) => ScriptedServer.Answer("200 OK", body);

    private static DocumentQuery<Sale> Sales(GossipClusterClient client) => client.Documents.With(QueryRunJson.Default).Query<Sale>("b");

    [KeyPrefix("sale/")]
    private sealed record Sale(decimal Total);

    [JsonSerializable(typeof(Sale))]
    private sealed partial class QueryRunJson : JsonSerializerContext;
}
