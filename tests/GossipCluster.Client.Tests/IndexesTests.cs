namespace GossipCluster.Client.Tests;

public sealed class IndexesTests
{
    [Fact]
    public async Task The_client_names_only_the_new_index_unless_the_node_is_too_old_for_that()
    {
        const string unknown = """{"title":"bad-properties","detail":"add_indexes is not a property of buckets with data types"}""";
        await using var server = new ScriptedServer(
            ScriptedServer.Answer("200 OK", """{"props":{"indexes":["/a"]}}"""),
            ScriptedServer.Answer("400 Bad Request", unknown, Problem.MediaType),
            "HTTP/1.1 204 No Content\r\n\r\n",
            ScriptedServer.Answer("200 OK", """{"props":{"indexes":["/a","/b"]}}"""));
        using var client = new GossipClusterClient(server.Url);

        await client.AddIndexesAsync("documents", ["/b"], TestContext.Current.CancellationToken);

        Assert.EndsWith("""{"props":{"add_indexes":["/b"]}}""", server.Requests[1], StringComparison.Ordinal);
        Assert.EndsWith("""{"props":{"indexes":["/a","/b"]}}""", server.Requests[2], StringComparison.Ordinal);
    }
}
