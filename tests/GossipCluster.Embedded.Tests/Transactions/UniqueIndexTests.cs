using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests.Transactions;

[Slow]
public sealed partial class UniqueIndexTests : IAsyncLifetime
{
    private const string Emails = "unique(lower(/email))";

    private readonly InMemoryNode _node = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Users => new DocumentType(_node.Client, "users").With(UserJson.Default);

    public async ValueTask InitializeAsync() => await _node.Client.CreateAtomicTypeAsync("users", "document", Cancel);

    public ValueTask DisposeAsync()
    {
        _node.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(Emails, "{'email':'Ann@x'}", "{'email':'ann@X'}", false)]
    [InlineData(Emails, "{'email':null}", "{'email':null}", true)]
    [InlineData(Emails, "{}", "{}", true)]
    [InlineData("unique(/a)", "{'a':1.0}", "{'a':1}", false)]
    [InlineData("unique(/a)", "{'a':'1'}", "{'a':1}", true)]
    [InlineData("unique(/a)", "{'a':[1,1,2]}", "{'a':[3,2]}", false)]
    [InlineData("unique(/a)", "{'a':{'x':1}}", "{'a':{'x':2}}", true)]
    [InlineData("unique(/a)", "{'a':'2027-03-01T10:00:00Z'}", "{'a':'2027-03-01 12:00:00+02'}", false)]
    [InlineData("unique(/a)", "{'a':'LONG1'}", "{'a':'LONG2'}", true)]
    [InlineData("unique(/a)", "{'a':'LONG1'}", "{'a':'LONG1'}", false)]
    [InlineData("unique(/l/sku)", "{'l':[{'sku':1},{'sku':2}]}", "{'l':[{'sku':2}]}", false)]
    [InlineData("unique(/a,desc(/b))", "{'a':1,'b':2}", "{'a':1,'b':2}", false)]
    [InlineData("unique(/a,/b)", "{'a':1,'b':2}", "{'a':1,'b':3}", true)]
    [InlineData("unique(/a,/b)", "{'a':1}", "{'a':1}", true)]
    [InlineData("unique(/a) where {'/on':true}", "{'a':1,'on':false}", "{'a':1,'on':true}", true)]
    [InlineData("unique(/a) where {'/on':true}", "{'a':1,'on':true}", "{'a':1,'on':true}", false)]
    public async Task Declarations_and_writes_agree_on_what_is_a_duplicate(string index, string first, string second, bool differ)
    {
        await PutAsync("a", first);
        await PutAsync("b", second);
        Assert.Equal(differ ? null : "index-has-duplicates", await TitleAsync(DeclareAsync(index)));

        await SendAsync(HttpMethod.Delete, "/buckets/b/documents/b");
        await DeclareAsync(index);

        Assert.Equal(differ ? null : "duplicate-value", await TitleAsync(PutAsync("b", second)));
        await SendAsync(HttpMethod.Put, "/buckets/other/documents/b", second);
    }

    [Theory]
    [InlineData("/datatypes/b", "{'set':{'/n':1}}")]
    [InlineData("/datatypes/b", "{'increment':{'/n':1}}")]
    [InlineData("/datatypes/c", "{'patch':{'n':1}}")]
    [InlineData("/datatypes", "{'put':{'n':1}}")]
    [InlineData("/batch", "{'operations':[{'key':'b','op':{'put':{'n':1}},'replace':true}]}")]
    [InlineData("/batch", "{'operations':[{'key':'b','number':{'counter':'c','into':'/n'}}]}")]
    [InlineData("/batch", "{'operations':[{'key':'c','op':{'put':{'n':5}}},{'key':'d','op':{'put':{'n':5}}}]}")]
    public async Task Every_kind_of_write_is_checked_and_a_refused_one_leaves_nothing(string path, string body)
    {
        await DeclareAsync("unique(/n)");
        await PutAsync("a", "{'n':1}");
        await PutAsync("b", "{'n':0}");

        Assert.Equal("duplicate-value", await TitleAsync(SendAsync(HttpMethod.Post, $"/buckets/b{path}", body)));

        Assert.Equal("""{"n":0}""", (await SendAsync(HttpMethod.Get, "/buckets/b/documents/b")).GetRawText());
        Assert.Equal(2, await _node.Client.KeysAsync("users", "b", Cancel).CountAsync(Cancel));
    }

    [Fact]
    public async Task A_transaction_can_swap_values_and_does_not_run_again_for_a_duplicate()
    {
        await DeclareAsync(Emails);
        await Users.Transaction("b").Create("ann", new User("a")).Create("bob", new User("b")).CommitAsync(cancel: Cancel);
        await Users.Transaction("b").Put("ann", new User("b")).Put("bob", new User("a")).CommitAsync(cancel: Cancel);
        var runs = 0;

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Users.RunTransactionAsync("b", transaction =>
        {
            runs++;
            transaction.Create("eve", new User("A"));
            return Task.CompletedTask;
        }, cancel: Cancel));

        Assert.Equal((true, HttpStatusCode.Conflict, 1), (refused.IsDuplicate, refused.Status, runs));
        Assert.EndsWith($"\"eve\" would have the same value as \"bob\" in the index {Emails}.", refused.Message, StringComparison.Ordinal);
        await Users.Transaction("b").Create("eve", new User("A")).Delete("bob").CommitAsync(cancel: Cancel);
    }

    [Fact]
    public async Task A_declaration_fails_as_long_as_there_are_duplicates_which_can_still_be_edited()
    {
        // The long arrays put the duplicate on a later page.
        for (var i = 0; i < 5; i++) await PutAsync($"k{i}", ArrayOf(from: i * 4000, count: 4000));
        await PutAsync("ann", "{'email':'a'}");
        await PutAsync("bob", "{'email':'A'}");

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => DeclareAsync(Emails));
        await PutAsync("bob", "{'email':'A','name':'Bob'}");

        Assert.Contains("duplicates: \"ann\" and \"bob\" in the bucket \"b\".", failed.Message, StringComparison.Ordinal);
        Assert.Equal("index-has-duplicates", await TitleAsync(DeclareAsync(Emails)));
        Assert.Equal("duplicate-value", await TitleAsync(PutAsync("eve", "{'email':'a'}")));
        Assert.Equal(
            $$"""{"duplicates":[{"index":"{{Emails}}","bucket":"b","key":"ann","other":"bob"}]}""",
            (await SendAsync(HttpMethod.Get, "/duplicates")).GetRawText());
        Assert.Equal("""{"duplicates":[]}""", (await SendAsync(HttpMethod.Get, "/buckets/other/duplicates")).GetRawText());
        Assert.Equal(1, (await SendAsync(HttpMethod.Get, "/buckets/b/duplicates")).GetProperty("duplicates").GetArrayLength());
    }

    [Fact]
    public async Task An_index_that_is_removed_and_declared_again_is_checked_again()
    {
        await DeclareAsync(Emails);
        await SendAsync(HttpMethod.Put, "/props", "{'props':{'indexes':[]}}");
        await PutAsync("ann", "{'email':'a'}");
        await PutAsync("bob", "{'email':'a'}");

        Assert.Equal("index-has-duplicates", await TitleAsync(DeclareAsync(Emails)));
    }

    [Fact]
    public async Task A_document_with_too_many_values_does_not_escape_the_index()
    {
        await PutAsync("old", ArrayOf(from: 0, count: 4097));

        Assert.Equal("index-has-duplicates", await TitleAsync(DeclareAsync(Emails)));
        Assert.Equal("operation-too-large", await TitleAsync(PutAsync("new", ArrayOf(from: 0, count: 4097))));
    }

    [Fact]
    public async Task A_type_that_is_not_atomic_refuses_the_index()
    {
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => _node.Client.AddIndexesAsync("documents", [Emails], Cancel));

        Assert.Contains("can be unique only in an atomic type", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_real_node_confirms_a_declared_index_and_lets_one_of_many_clients_have_a_value()
    {
        await using var application = new Application
        {
            Configure = options => options.BucketTypes.Add(new("users", "document") { IsAtomic = true, Indexes = { Emails } }),
        };
        await application.InitializeAsync();
        var users = new DocumentType(application.Store, "users").With(UserJson.Default);

        var puts = Enumerable.Range(0, 40).Select(i => TitleAsync(users.PutAsync("b", $"k{i}", new User("a"), cancel: Cancel)));

        Assert.Equal(39, (await Task.WhenAll(puts)).Count(title => title == "duplicate-value"));
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await IsUnconfirmedAsync(Cancel)) await poll.WaitForNextTickAsync(patience.Token);

        async Task<bool> IsUnconfirmedAsync(CancellationToken cancel) =>
            (await ((GossipClusterClient)application.Store).JsonAsync(HttpMethod.Get, "/types/users/props", cancel: cancel))
                .TryGetProperty("unconfirmed_indexes", out _);
    }

    private static string ArrayOf(int from, int count) => $"{{'email':[{string.Join(',', Enumerable.Range(from, count))}]}}";

    private static async Task<string?> TitleAsync(Task request) =>
        await Record.ExceptionAsync(() => request) is { } failed ? Assert.IsType<GossipClusterException>(failed).Title : null;

    private Task DeclareAsync(string index) => _node.Client.AddIndexesAsync("users", [index.Replace('\'', '"')], Cancel);

    private Task<JsonElement> PutAsync(string key, string json) => SendAsync(HttpMethod.Put, $"/buckets/b/documents/{key}", json);

    private Task<JsonElement> SendAsync(HttpMethod method, string path, string? json = null)
    {
        var body = json?.Replace('\'', '"').Replace("LONG", new string('x', 300), StringComparison.Ordinal);
        return ((GossipClusterClient)_node.Client).JsonAsync(method, $"/types/users{path}", body, Cancel);
    }

    private sealed record User(string Email);

    [JsonSerializable(typeof(User))]
    private sealed partial class UserJson : JsonSerializerContext;
}
