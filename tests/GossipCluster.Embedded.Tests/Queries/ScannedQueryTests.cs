using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Node;

namespace GossipCluster.Embedded.Tests.Queries;

public sealed class ScannedQueryTests : IDisposable
{
    private readonly InMemoryNode _node = new();
    private readonly List<QueryStats> _stats = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Documents => field ??= _node.Client.Documents.With(TicketJson.Default);

    private DocumentQuery<Ticket> Tickets => Documents.Query<Ticket>("b").With(new() { OnStats = _stats.Add });

    [Fact]
    public async Task A_scan_beyond_its_budget_names_the_index_that_brings_it_within()
    {
        await FillAsync(Documents, 50);
        var query = Tickets.Where(t => SearchText.Of(t.Title, t.Body).Matches("NUMBER 7"))
            .OrderBy(t => t.Priority)
            .With(new() { Budget = 20 });

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => query.ToListAsync(Cancel));
        await Documents.AddIndexAsync<Ticket>(t => SearchText.Of(t.Body, t.Title), Cancel);
        await Documents.Query<Ticket>("b").Where(t => SearchText.Of(t.Title, t.Body).Matches("7")).CountAsync(Cancel);

        Assert.Equal("no-such-index", refused.Title);
        Assert.Contains("DocumentIndex.On<Ticket>(t => SearchText.Of(t.Title, t.Body)", refused.Message, StringComparison.Ordinal);
        Assert.Equal("ticket/7", Assert.Single(await query.ToListAsync(Cancel)).Key);
    }

    [Fact]
    public async Task An_enumerator_scans_twice_and_returns_a_key_that_moves_only_once()
    {
        await FillAsync(Documents, 450);
        List<int> priorities = [];

        await foreach (var (key, ticket) in Tickets.OrderBy(t => t.Priority).ToAsyncEnumerable(Cancel))
        {
            priorities.Add(ticket.Priority);
            if (ticket.Priority == 0) await Documents.PutAsync("b", key, new Ticket { Priority = 1_000 }, cancel: Cancel);
        }

        Assert.Equal(Enumerable.Range(0, 450), priorities);
        Assert.Equal([450, 450, 351], _stats.Select(one => one.Documents));
    }

    [Fact]
    public async Task A_cursor_of_a_scan_keeps_its_order_when_an_index_is_declared()
    {
        await FillAsync(Documents, 12);
        var query = Tickets.Where(t => t.Priority >= 2);
        var first = await query.PageAsync(4, cancel: Cancel);

        await Documents.AddIndexAsync<Ticket>(t => t.Priority, Cancel);
        var rest = await query.PageAsync(100, first.Next, Cancel);

        Assert.Equal(Enumerable.Range(2, 10), first.Results.Concat(rest.Results).Select(one => one.Value.Priority).Order());
    }

    [Fact]
    public async Task Skip_comes_last()
    {
        var skipping = Tickets.Skip(0);

        Assert.Throws<InvalidOperationException>(() => skipping.Where(t => t.IsUrgent));
        Assert.Throws<InvalidOperationException>(() => skipping.OrderBy(t => t.Title));
        await Assert.ThrowsAsync<InvalidOperationException>(() => skipping.CountAsync(Cancel));
        await Assert.ThrowsAsync<InvalidOperationException>(() => skipping.DeleteAsync(Cancel));
    }

    [Fact]
    public async Task A_unique_index_compares_trimmed_text()
    {
        var desk = await AtomicAsync();
        await desk.AddIndexAsync(DocumentIndex.On<User>(user => user.Email.Trim().ToLowerInvariant()).Unique(), Cancel);
        await desk.PutAsync("b", "user/1", new User(" Ann"), cancel: Cancel);

        var refused = await Assert.ThrowsAsync<GossipClusterException>(
            () => desk.PutAsync("b", "user/2", new User("ANN "), cancel: Cancel));

        Assert.True(refused.IsDuplicate);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_delete_takes_the_results_of_its_query_and_then_the_rest_of_the_bucket(bool isAtomic)
    {
        var documents = isAtomic ? await AtomicAsync() : Documents;
        await FillAsync(documents, 1_100);
        await documents.PutAsync("b", "user/1", new User("ann", Priority: 500), cancel: Cancel);
        await documents.PutAsync("other", "user/1", new User("ann"), cancel: Cancel);

        Assert.Equal(1_090, await documents.Query<Ticket>("b").Where(t => t.Priority >= 10).DeleteAsync(Cancel));
        Assert.Equal(45, await documents.Query<Ticket>("b").SumAsync(t => t.Priority, Cancel));
        Assert.Equal(11, await documents.DeleteBucketAsync("b", Cancel));
        Assert.Equal(0, await documents.DeleteBucketAsync("b", Cancel));
        Assert.Equal(1, await documents.Query<User>("other").CountAsync(Cancel));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_document_that_changes_after_it_was_found_is_deleted_only_if_it_still_matches(bool isAtomic)
    {
        var documents = isAtomic ? await AtomicAsync() : Documents;
        await FillAsync(documents, 6);
        var changes = new Queue<(string, Ticket)>([("ticket/1", new() { Priority = 100 }), ("ticket/2", new() { Priority = 3 })]);
        var query = documents.Query<Ticket>("b").Where(t => t.Priority < 10).With(new() { OnStats = ChangeOnce });

        Assert.Equal(5, await query.DeleteAsync(Cancel));
        Assert.Equal("ticket/1", Assert.Single(await documents.Query<Ticket>("b").ToListAsync(Cancel)).Key);

        void ChangeOnce(QueryStats stats)
        {
            while (changes.TryDequeue(out var one)) documents.PutAsync("b", one.Item1, one.Item2, cancel: Cancel).GetAwaiter().GetResult();
        }
    }

    [Fact]
    public async Task A_delete_leaves_the_documents_that_the_class_reads_differently()
    {
        await Documents.PutAsync("b", "ticket/1", JsonElement.Parse("""{"Priority":7}"""), cancel: Cancel);
        await Documents.PutAsync("b", "user/1", new User("ann"), cancel: Cancel);

        Assert.Equal(0, await Tickets.Where(t => t.Priority == 2).DeleteAsync(Cancel));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Documents.Query<Part>("b").DeleteAsync(Cancel));

        Assert.Equal(2, await Documents.DeleteBucketAsync("b", Cancel));
    }

    public void Dispose() => _node.Dispose();

    private static async Task FillAsync(DocumentType documents, int count)
    {
        for (var i = 0; i < count; i++)
            await documents.PutAsync("b", $"ticket/{i}", new Ticket { Priority = i, Body = $"Number {i}" }, cancel: Cancel);
    }

    private async Task<DocumentType> AtomicAsync()
    {
        await _node.Client.CreateAtomicTypeAsync("desk", "document", Cancel);
        return new DocumentType(_node.Client, "desk").With(TicketJson.Default);
    }
}
