using System.Net;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests.Transactions;

[Slow]
public sealed partial class AssignedNumberTests : IAsyncLifetime
{
    private readonly InMemoryNode _node = new();
    private int _runs;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Desk => TypeOf(_node.Client, "desk");

    public async ValueTask InitializeAsync() => await _node.Client.CreateAtomicTypeAsync("desk", "document", Cancel);

    public ValueTask DisposeAsync()
    {
        _node.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Concurrent_transactions_get_consecutive_numbers_in_one_attempt()
    {
        var tickets = await Task.WhenAll(Enumerable.Range(0, 50).Select(i => Task.Run(() => OpenAsync(Desk, $"t{i}"))));

        Assert.Equal(Enumerable.Range(1, 50), tickets.Select(ticket => ticket.Number).Order());
        Assert.Equal(50, _runs);
        Assert.Equal(tickets[7], (await Desk.ReadAsync<Ticket>("b", "t7", cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_failed_transaction_takes_no_number_and_a_repeated_one_gets_the_same()
    {
        var id = Guid.CreateVersion7();
        await Numbered("a", out var first).CommitAsync(id, Cancel);
        Assert.False(await Numbered("b", out var none).Create("a", new Ticket(0)).TryCommitAsync(cancel: Cancel));
        await Numbered("c", out var second).CommitAsync(cancel: Cancel);
        await Numbered("a", out var repeated).CommitAsync(id, Cancel);

        Assert.Equal((1, 2, 1), (first.Value, second.Value, repeated.Value));
        Assert.Throws<InvalidOperationException>(() => none.Value);
    }

    [Fact]
    public async Task A_put_cannot_discard_the_number_of_its_own_transaction()
    {
        var transaction = Numbered("a", out _).Put("a", new Ticket(0));

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => transaction.CommitAsync(cancel: Cancel));

        Assert.Contains("would discard the new number", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_commit_without_an_answer_learns_its_number(bool arrives)
    {
        var isLost = false;
        using var client = Interception.ClientOf(_node, async (_, send) =>
        {
            if (isLost) return await send();
            isLost = true;
            if (arrives) await send();
            return new HttpResponseMessage(HttpStatusCode.GatewayTimeout);
        });

        Assert.Equal(1, (await OpenAsync(TypeOf(client, "desk"), "a")).Number);
        Assert.Equal(2, (await OpenAsync(Desk, "b")).Number);
    }

    [Fact]
    public async Task A_document_that_was_read_gets_numbers_in_private_and_nested_members()
    {
        await Desk.PutAsync("b", "invoices", new JsonObject { ["last"] = 999 }, cancel: Cancel);
        await Desk.PutAsync("b", "draft", new Invoice(), cancel: Cancel);

        var invoice = await Desk.RunTransactionAsync("b", async transaction =>
        {
            var draft = await transaction.ReadAsync<Invoice>("draft");
            transaction.AssignNumber<Invoice>("draft", one => one.Number, "invoices");
            transaction.AssignNumber<Invoice>("draft", one => one.Ticket.Number, "tickets");
            return draft!;
        }, cancel: Cancel);

        Assert.Equal((1000, 1), (invoice.Number, invoice.Ticket.Number));
        Assert.Equal(2, (await OpenAsync(Desk, "a")).Number);
    }

    [Fact]
    public void A_stored_member_cannot_be_computed_from_the_number()
    {
        var transaction = Desk.Transaction("b");

        var refused = Assert.Throws<NotSupportedException>(() => transaction.AssignNumber<Labelled>("a", one => one.Number, "c", out _));
        Assert.Throws<NotSupportedException>(() => transaction.AssignNumber<Folder>("a", one => one.Ticket.Number, "c", out _));
        Assert.Throws<NotSupportedException>(() => transaction.AssignNumber<Folder>("a", one => one.Number, "c", out _));

        Assert.StartsWith("Labelled.Label is computed", refused.Message, StringComparison.Ordinal);
        Assert.Contains("[JsonIgnore]", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ignored_and_unrelated_computed_members_allow_a_number()
    {
        await Desk.Transaction("b")
            .Create("bill/a", new Bill("ann"))
            .AssignNumber<Bill>("bill/a", bill => bill.Number, "bills", out _)
            .CommitAsync(cancel: Cancel);

        Assert.Equal("INV-1", (await Desk.ReadAsync<Bill>("b", "bill/a", cancel: Cancel)).Value?.Label);
    }

    [Theory]
    [InlineData("bill/a", "bill/numbers", "counter")]
    [InlineData("flight/a", "bills", "key")]
    public void The_document_must_be_inside_the_prefix_and_the_counter_outside(string key, string counter, string wrong) =>
        Assert.Throws<ArgumentException>(wrong, () => Desk.Transaction("b").AssignNumber<Bill>(key, bill => bill.Number, counter, out _));

    [Fact]
    public async Task A_counter_outlives_the_documents_of_its_type()
    {
        const string Type = """{"props":{"datatype":"document","atomic":true,"ttl":600}}""";
        await ((GossipClusterClient)_node.Client).JsonAsync(HttpMethod.Put, "/types/brief", Type, Cancel);
        var brief = TypeOf(_node.Client, "brief");

        await OpenAsync(brief, "a");

        Assert.NotNull((await brief.ReadAsync("b", "a", cancel: Cancel)).TimeToLive);
        Assert.True(await brief.ReadAsync("b", "tickets", cancel: Cancel) is { Exists: true, TimeToLive: null });
    }

    [Fact]
    public async Task A_counter_that_was_put_with_an_expiry_is_refused_until_it_has_none()
    {
        const string Type = """{"props":{"datatype":"document","atomic":true,"ttl":600}}""";
        await ((GossipClusterClient)_node.Client).JsonAsync(HttpMethod.Put, "/types/brief", Type, Cancel);
        var brief = TypeOf(_node.Client, "brief");
        await brief.PutAsync("b", "tickets", new JsonObject { ["last"] = 99 }, cancel: Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => OpenAsync(brief, "a"));
        Assert.Contains("Put it with ttl=0", refused.Message, StringComparison.Ordinal);

        await brief.PutAsync("b", "tickets", new JsonObject { ["last"] = 99 }, new() { TimeToLive = Timeout.InfiniteTimeSpan }, Cancel);
        Assert.Equal(100, (await OpenAsync(brief, "a")).Number);

        await brief.PutAsync("b", "tickets", new JsonObject { ["last"] = 999 }, cancel: Cancel);
        Assert.Equal(1000, (await OpenAsync(brief, "b")).Number);
    }

    [Theory]
    [InlineData("none", "'counter':'c','into':'/n'", "not-found")]
    [InlineData("a", "'counter':'c','into':'/had'", "number-changed")]
    [InlineData("a", "'counter':'c','into':'/text'", "document-mismatch")]
    [InlineData("a", "'counter':'other','into':'/n'", "document-mismatch")]
    [InlineData("a", "'counter':'full','into':'/n'", "document-mismatch")]
    [InlineData("a", "'counter':'c','into':'/no/n'", "document-mismatch")]
    [InlineData("a", "'counter':'a','into':'/n'", "bad-operation")]
    [InlineData("a", "'counter':'','into':'/n'", "bad-operation")]
    [InlineData("a", "'counter':'c','into':''", "bad-operation")]
    [InlineData("a", "'counter':'c','into':'/l/~=1'", "bad-operation")]
    [InlineData("a", "'counter':'c'", "bad-batch-operation")]
    [InlineData("a", "'counter':'c','into':'/n','by':2", "bad-batch-operation")]
    public async Task A_step_that_does_not_fit_is_refused(string key, string number, string title)
    {
        await Desk.PutAsync("b", "a", new JsonObject { ["had"] = 7, ["text"] = "A-7" }, cancel: Cancel);
        await Desk.PutAsync("b", "other", new JsonObject(), cancel: Cancel);
        await Desk.PutAsync("b", "full", new JsonObject { ["last"] = long.MaxValue }, cancel: Cancel);
        var body = $$"""{'operations':[{'key':'{{key}}','number':{ {{number}} } }]}""".Replace('\'', '"');

        var refused = await Assert.ThrowsAsync<GossipClusterException>(
            () => ((GossipClusterClient)_node.Client).JsonAsync(HttpMethod.Post, "/types/desk/buckets/b/batch", body, Cancel));

        Assert.Equal(title, refused.Title);
        Assert.False((await Desk.ReadAsync("b", "c", cancel: Cancel)).Exists);
    }

    private static DocumentType TypeOf(IGossipCluster client, string name) => new DocumentType(client, name).With(DeskJson.Default);

    private DocumentTransaction Numbered(string key, out AssignedNumber number) =>
        Desk.Transaction("b").Create(key, new Ticket(0)).AssignNumber<Ticket>(key, ticket => ticket.Number, "tickets", out number);

    private Task<Ticket> OpenAsync(DocumentType desk, string key) => desk.RunTransactionAsync("b", transaction =>
    {
        Interlocked.Increment(ref _runs);
        var ticket = new Ticket(0);
        transaction.Create(key, ticket);
        transaction.AssignNumber<Ticket>(key, one => one.Number, "tickets");
        return Task.FromResult(ticket);
    }, cancel: Cancel);

    private sealed record Ticket(int Number);

    private sealed class Invoice
    {
        public long? Number { get; private set; }

        public Ticket Ticket { get; init; } = new(0);
    }

    private sealed record Labelled(string Pilot, long Number = 0)
    {
        public string Label => $"INV-{Number}";
    }

    private sealed record Folder(Ticket Ticket, long? Number)
    {
        public bool IsDraft => Number is null;

        public bool HasTicket => Ticket.Number > 0;
    }

    [KeyPrefix("bill/")]
    private sealed record Bill(string Pilot, long Number = 0)
    {
        [JsonIgnore]
        public string Label => $"INV-{Number}";

        public string Greeting => $"Dear {Pilot}";

        public string Token => $"{Pilot}-{Guid.NewGuid()}";
    }

    [JsonSerializable(typeof(Labelled))]
    [JsonSerializable(typeof(Folder))]
    [JsonSerializable(typeof(Bill))]
    [JsonSerializable(typeof(Invoice))]
    [JsonSerializable(typeof(JsonObject))]
    private sealed partial class DeskJson : JsonSerializerContext;
}
