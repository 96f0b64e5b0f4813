using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GossipCluster.Client.Tests.Documents;

public sealed class DocumentChangeTests
{
    private const string Fitted = """{"increment":{"/stock":{"by":-1,"limit":-2147483648}},"default":{"/stock":10}}""";

    private static readonly string Done = ScriptedServer.Answer("204 No Content", "");
    private static readonly string Empty = ScriptedServer.Answer("200 OK", """{"value":{}}""");
    private static readonly string Missing = Refusal(412, "local-guard-failed");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_change_is_usually_one_request_that_needs_no_majority() => Assert.EndsWith(
        """{"increment":{"/stock":{"by":-1,"limit":-2147483648}},"expect_present":["/stock"],"local":true}""",
        Assert.Single(await RequestsOfAsync(SellAsync, Done)),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_fitted_change_needs_no_majority()
    {
        var requests = await RequestsOfAsync(SellAsync, Missing, Empty, Done);

        Assert.EndsWith(Fitted, requests[2], StringComparison.Ordinal);
        Assert.DoesNotContain("decide", string.Concat(requests), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(400, "bad-operation")]
    [InlineData(409, "older-nodes")]
    public async Task Older_nodes_get_no_limit_and_still_older_ones_no_check(int status, string title)
    {
        var refused = Refusal(status, title);

        var requests = await RequestsOfAsync(SellAsync, refused, refused, Empty, refused, Done);

        Assert.EndsWith("""{"increment":{"/stock":-1},"expect_present":["/stock"],"local":true}""", requests[1], StringComparison.Ordinal);
        Assert.EndsWith("""{"increment":{"/stock":-1},"default":{"/stock":10}}""", requests[4], StringComparison.Ordinal);
        Assert.DoesNotContain("decide", string.Concat(requests), StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_a_lost_answer_the_fitted_change_has_the_same_key()
    {
        var requests = await RequestsOfAsync(SellAsync, "", Missing, Empty, Done);

        Assert.EndsWith(Fitted, requests[3], StringComparison.Ordinal);
        Assert.Equal(KeyOf(requests[0]), KeyOf(requests[3]));

        static string KeyOf(string request) => request.Split('\n').Single(line => line.StartsWith("Idempotency", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_change_needs_no_permission_to_read() =>
        Assert.Equal(3, (await RequestsOfAsync(SellAsync, Missing, Refusal(403, "forbidden"), Done)).Count);

    [Fact]
    public async Task A_setter_is_not_skipped_without_that_permission()
    {
        await using var server = new ScriptedServer(Refusal(403, "forbidden"));
        using var client = new GossipClusterClient(server.Url);
        var documents = client.Documents.With(new JsonSerializerOptions { TypeInfoResolver = new DefaultJsonTypeInfoResolver() });

        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            documents.UpdateAsync<Trimmed>("b", "k", change => change.Set(one => one.Name, " a "), cancel: Cancel));

        Assert.StartsWith("GET ", Assert.Single(server.Requests), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_subclass_is_put_whole_unless_the_nodes_are_older()
    {
        var requests = await RequestsOfAsync(
            documents => documents.PutAsync("b", "k", new Dog(1), cancel: Cancel), Refusal(400, "bad-operation"), Done);

        Assert.EndsWith("""{"replace":{"":{"kind":"dog","tricks":1}}}""", requests[0], StringComparison.Ordinal);
        Assert.EndsWith("""{"put":{"kind":"dog","tricks":1}}""", requests[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_object_is_set_whole_unless_it_is_too_large()
    {
        // If a member were missing whose initial value reads the clock, a tick during the call would rewrite the document.
        var requests = await RequestsOfAsync(
            documents => documents.UpdateAsync<Ticket>("b", "k", change => change.Set(one => one.Reply, new("a")), cancel: Cancel),
            ScriptedServer.Answer("200 OK", """{"value":{"due":"2030-01-01","month":1,"seconds":1}}"""),
            Refusal(413, "operation-too-large"),
            Done);

        Assert.Contains("\"replace\":{\"/reply\"", requests[1], StringComparison.Ordinal);
        Assert.DoesNotContain("\"replace\"", requests[2], StringComparison.Ordinal);
        Assert.Contains("\"/reply\":", requests[2], StringComparison.Ordinal);
    }

    [Fact]
    public void Steps_that_cannot_be_sent_are_refused()
    {
        Refuses(change => change.Increment(account => account.Balance, 1.5m));
        Refuses(change => change.RemoveAll(account => account.Days, day => day > 1));
        Refuses(change => change.Remove(account => account.Days.First(day => day == account.Balance)));
        Refuses(change => change.MoveToEnd(account => account.Tags));
        Refuses(change => change.MoveAfter(one => one.Tags.First(tag => tag == "a"), one => one.Labels.First(tag => tag == "b")));

        static void Refuses(Action<DocumentChange<Account>> change) =>
            Assert.Throws<ArgumentException>(() => DocumentChange<Account>.Of(change, DocumentJson.Of(ClassesJson.Default)));
    }

    private static string Refusal(int status, string title) =>
        ScriptedServer.Answer($"{status} No", $$"""{"title":"{{title}}"}""", Problem.MediaType);

    private static Task SellAsync(DocumentType documents) =>
        documents.IncrementAsync<Shelf>("b", "k", shelf => shelf.Stock, -1, cancel: Cancel);

    private static async Task<List<string>> RequestsOfAsync(Func<DocumentType, Task> write, params string[] answers)
    {
        await using var server = new ScriptedServer(answers);
        using var client = new GossipClusterClient(server.Url);
        await write(client.Documents.With(ClassesJson.Default));
        return [.. server.Requests];
    }

    private sealed class Trimmed
    {
        public string Name { get; set => field = value.Trim(); } = string.Empty;
    }
}
