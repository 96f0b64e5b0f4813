using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests.Documents;

public sealed class DocumentTests : IDisposable
{
    private readonly InMemoryNode _node = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Documents => _node.Client.Documents.With(OrderJson.Default);

    [Theory]
    [InlineData(null)]
    [InlineData("{}")]
    [InlineData("""{"lines":[]}""")]
    public async Task Twelve_additions_that_have_all_read_the_same_cart_give_twelve_lines(string? stored)
    {
        if (stored is not null) await PutAsync(stored);

        await AddAsync(12);

        Assert.Equal(Enumerable.Range(1, 12), (await ReadAsync()).Lines.Select(line => line.Quantity));

        Task AddAsync(int count) => count == 0 ? Task.CompletedTask : RacingWith(() => AddAsync(count - 1))
            .EditOrCreateAsync("b", "k", new Order(), order => order.Lines.Add(new("tea", count)), new() { AttemptsMax = 1 }, Cancel);
    }

    [Fact]
    public async Task An_edit_keeps_what_its_class_does_not_know()
    {
        await PutAsync("""{"address":{"city":"Ulm","x":1},"lines":[{"item":"é","x":2.0},{"item":"b","x":3}],"x":4}""");

        await Documents.EditAsync<Order>("b", "k", order =>
        {
            order.Address = order.Address with { Zip = "1" };
            order.Lines = [order.Lines[1] with { Quantity = 5 }];
        }, cancel: Cancel);

        await AssertWithDefaultsAsync("""{"address":{"city":"Ulm","x":1,"zip":"1"},"lines":[{"item":"b","quantity":5,"x":3}],"x":4}""");
    }

    [Fact]
    public async Task Two_edits_inside_a_missing_parent_both_stay()
    {
        await PutAsync("{}");
        var racing = RacingWith(() => Documents.EditAsync<Order>("b", "k", order => order.Address = new("Ulm", null), cancel: Cancel));

        await racing.EditAsync<Order>("b", "k", order => order.Address = order.Address with { Zip = "1" }, cancel: Cancel);

        await AssertWithDefaultsAsync("""{"address":{"city":"Ulm","zip":"1"}}""");
    }

    [Theory]
    [InlineData(EditMode.Merge)]
    [InlineData(EditMode.Available)]
    [InlineData(EditMode.IfUnchanged)]
    [InlineData(EditMode.LaterWins)]
    public async Task A_removal_from_an_array_keeps_a_concurrent_append(EditMode mode)
    {
        await PutAsync("""{"tags":["a","b"]}""");
        var racing = RacingWith(() => Documents.AppendAsync("b", "k", (Order order) => order.Tags, "c", cancel: Cancel));

        await racing.EditAsync<Order>("b", "k", order => order.Tags.Remove("a"), new() { Mode = mode }, Cancel);

        Assert.Equal("b c", string.Join(' ', (await ReadAsync()).Tags));
    }

    [Theory]
    [InlineData(EditMode.Merge, false)]
    [InlineData(EditMode.IfUnchanged, true)]
    public async Task A_change_of_another_member_is_a_conflict_only_on_request(EditMode mode, bool conflicts)
    {
        await PutAsync("""{"tags":["a"]}""");
        var racing = RacingWith(() => Documents.IncrementAsync<Order>("b", "k", order => order.Views, cancel: Cancel));

        var failed = await Record.ExceptionAsync(() =>
            racing.EditAsync<Order>("b", "k", order => order.Tags.Clear(), new() { Mode = mode, AttemptsMax = 1 }, Cancel));

        Assert.Equal(conflicts, failed is GossipClusterException { IsConditionFailed: true });
        if (conflicts) Assert.Equal("""{"tags":["a"],"views":1}""", await TextAsync());
        else await AssertWithDefaultsAsync("""{"tags":[],"views":1}""");
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"parent":null}""")]
    public async Task Two_first_edits_below_a_member_without_a_value_both_stay(string stored)
    {
        await PutAsync(stored);

        await AddAsync(RacingWith(() => AddAsync(Documents, "a")), "b");

        Assert.Equal(["a", "b"], (await ReadAsync()).Parent!.Tags);

        static Task AddAsync(DocumentType documents, string tag) =>
            documents.EditAsync<Order>("b", "k", order => (order.Parent ??= new()).Tags.Add(tag), cancel: Cancel);
    }

    [Fact]
    public async Task An_edit_without_a_difference_still_has_its_condition()
    {
        await PutAsync("{}");
        var first = await Documents.ReadAsync("b", "k", cancel: Cancel);
        await ClaimAsync(first.ETag);

        var failed = await Assert.ThrowsAsync<GossipClusterException>(() => ClaimAsync(first.ETag));

        Assert.True(failed.IsConditionFailed);
        await ClaimAsync((await Documents.ReadAsync("b", "k", cancel: Cancel)).ETag);
        await AssertWithDefaultsAsync("""{"customer":"ann"}""");

        Task ClaimAsync(string? tag) =>
            Documents.EditAsync<Order>("b", "k", order => order.Customer = "ann", new() { Write = new() { IfMatch = tag } }, Cancel);
    }

    [Fact]
    public async Task An_edit_does_not_bring_a_deleted_document_back()
    {
        await PutAsync("{}");
        var racing = RacingWith(() => Documents.DeleteAsync("b", "k", cancel: Cancel));

        var edited = await racing.EditAsync<Order>("b", "k", order => order.Address = new("Ulm", "1"), cancel: Cancel);

        Assert.False(edited.Exists);
        Assert.False(await Documents.DeleteAsync("b", "k", cancel: Cancel));
    }

    [Fact]
    public async Task A_derived_record_is_edited_with_its_discriminator()
    {
        await Documents.EditOrCreateAsync<Payment>("b", "k", new Card(1, "Visa"), payment => payment, cancel: Cancel);

        await Documents.EditAsync<Payment>("b", "k", payment => payment with { Amount = 2 }, cancel: Cancel);
        var written = await Documents.UpdateAsync<Payment>(
            "b", "k", change => change.Set(payment => ((Card)payment).Brand, "Amex"), new() { ReturnBody = true }, Cancel);

        Assert.Equal(new Card(2, "Amex"), written.Value);
    }

    [Fact]
    public async Task Callbacks_that_would_write_something_else_than_they_say_are_refused()
    {
        await PutAsync("{}");

        await Assert.ThrowsAsync<InvalidOperationException>(() =>
            Documents.EditAsync<Order>("b", "k", order => order.Parent = new Order { Views = 1 }, cancel: Cancel));
#pragma warning disable MA0147 // This is the mistake under test.
        await Assert.ThrowsAsync<ArgumentException>(() =>
            Documents.EditAsync<Order>("b", "k", async order => order.Customer = await TextAsync(), cancel: Cancel));
#pragma warning restore MA0147

        Assert.Equal("{}", await TextAsync());
    }

    [Fact]
    public async Task A_write_that_is_repeated_after_a_lost_answer_counts_once()
    {
        await PutAsync("{}");
        var once = new WriteOptions { IdempotencyKey = Guid.CreateVersion7() };
        _node.FailsWith = Failure.NoAnswer;
        await Assert.ThrowsAsync<GossipClusterException>(WriteAsync);
        _node.FailsWith = null;

        await WriteAsync();

        Assert.Equal("""{"tags":["a"],"views":1}""", await TextAsync());

        Task WriteAsync() => Documents.UpdateAsync<Order>(
            "b", "k", change => change.Increment(order => order.Views).Append(order => order.Tags, "a"), once, Cancel);
    }

    [Fact]
    public async Task A_transaction_takes_effect_once_and_only_if_all_its_conditions_hold()
    {
        await _node.Client.CreateAtomicTypeAsync("sales", "document", Cancel);
        var sales = new DocumentType(_node.Client, "sales").With(OrderJson.Default);
        var missing = await sales.ReadAsync<Line>("b", "tea", cancel: Cancel);
        Assert.False(await Buy("o1", 1).TryCommitAsync(cancel: Cancel));
        await sales.Transaction("b").Put("tea", new Line("tea", 5), missing.ETag).CommitAsync(cancel: Cancel);
        var id = Guid.CreateVersion7();

        Assert.True(await Buy("o1", 2).TryCommitAsync(id, Cancel));
        Assert.True(await Buy("o1", 2).TryCommitAsync(id, Cancel));
        Assert.False(await Buy("o1", 1).TryCommitAsync(cancel: Cancel));
        Assert.False(await Buy("o2", 4).TryCommitAsync(cancel: Cancel));
        Assert.False(await Buy("o2", 1).Require("o1", missing.ETag).TryCommitAsync(cancel: Cancel));

        Assert.Equal(new Line("tea", 3), (await sales.ReadAsync<Line>("b", "tea", cancel: Cancel)).Value);
        Assert.False((await sales.ReadAsync<Order>("b", "o2", cancel: Cancel)).Exists);

        DocumentTransaction Buy(string key, int count) => sales.Transaction("b")
            .Create(key, new Order())
            .Update<Line>("tea", change => change.Expect(line => line.Item, "tea").Increment(line => line.Quantity, -count, atLeast: 0));
    }

    [Fact]
    public async Task A_watch_continues_after_a_document_that_does_not_fit()
    {
        await PutAsync("""{"quantity":"many"}""");
        await using var events = Documents.WatchAsync<Line>("b", options: new() { Snapshot = true }, cancel: Cancel)
            .Where(received => received.Kind != WatchEventKind.Position).GetAsyncEnumerator(Cancel);
        await events.MoveNextAsync();
        Assert.Contains("b/k", events.Current.Error!.Message, StringComparison.Ordinal);

        await Documents.PutAsync("b", "k", new Line("tea"), cancel: Cancel);

        while (events.Current.Kind == WatchEventKind.Unreadable) Assert.True(await events.MoveNextAsync());
        Assert.Equal(new Line("tea"), events.Current.Value);
    }

    public void Dispose() => _node.Dispose();

    private DocumentType RacingWith(Func<Task> other) =>
        ((IGossipCluster)new InterruptedStore(_node.Client, other)).Documents.With(OrderJson.Default);

    /// <summary>The document has exactly these members, and the defaults of all others.</summary>
    private async Task AssertWithDefaultsAsync(string members)
    {
        var expected = JsonNode.Parse(
            """{"address":{"city":"Berlin","zip":null},"lines":[],"placed":"0001-01-01T00:00:00+00:00","tags":[],"total":0,"views":0}""")!;
        foreach (var (name, value) in JsonNode.Parse(members)!.AsObject()) expected[name] = value?.DeepClone();
        var stored = await TextAsync();
        Assert.True(JsonNode.DeepEquals(expected, JsonNode.Parse(stored)), stored);
    }

    private Task PutAsync(string json) => Documents.PutAsync("b", "k", JsonElement.Parse(json), cancel: Cancel);

    private async Task<Order> ReadAsync() => (await Documents.ReadAsync<Order>("b", "k", cancel: Cancel)).Value!;

    private async Task<string> TextAsync() => (await Documents.ReadAsync("b", "k", cancel: Cancel)).Value.GetRawText();
}
