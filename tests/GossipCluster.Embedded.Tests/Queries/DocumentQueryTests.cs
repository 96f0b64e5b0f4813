using System.Runtime.CompilerServices;
using System.Text.Json;
using GossipCluster.Client;
using GossipCluster.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace GossipCluster.Embedded.Tests.Queries;

public sealed class DocumentQueryTests : IDisposable
{
    private readonly InMemoryNode _node = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private DocumentType Documents => _node.Client.Documents.With(TicketJson.Default);

    /// <summary>It never scans, so it shows which indexes fit.</summary>
    private DocumentQuery<Ticket> Tickets => Documents.Query<Ticket>("b").With(new() { Budget = 0 });

    [Fact]
    public async Task The_error_shows_the_line_that_declares_a_fitting_index()
    {
        await PutAsync("ticket/1", new Ticket { Assignee = "ann", Parts = [new("Tea")], Labels = { "Red" } });

        await NeedsAsync(
            Tickets.Where(t => t.Assignee == "ann" && t.State == State.Open).OrderByDescending(t => t.Created),
            DocumentIndex.On<Ticket>(t => t.Assignee, t => t.State, t => t.Created));
        await NeedsAsync(
            Tickets.Where(t => !t.IsUrgent).OrderBy(t => t.Priority).ThenByDescending(t => t.Title),
            DocumentIndex.On<Ticket>(t => t.IsUrgent, t => t.Priority).ThenByDescending(t => t.Title));
        await NeedsAsync(
            Tickets.Where(t => t.Parts.Any(part => "TEA".Equals(part.Sku, StringComparison.OrdinalIgnoreCase))),
            DocumentIndex.On<Ticket>(t => t.Parts.Select(part => part.Sku!.ToLowerInvariant())));
        await NeedsAsync(
            Tickets.Where(t => t.Labels.Contains("red")),
            DocumentIndex.On<Ticket>(t => t.Labels.Select(element => element.ToLowerInvariant())));
        await NeedsAsync(Tickets.Where(t => t.Tags!.Contains("bob")), DocumentIndex.On<Ticket>(t => t.Tags));
        await NeedsAsync(Tickets.Where(t => t.Main!.Quantity > 2), DocumentIndex.On<Ticket>(t => t.Main!.Quantity));
        await NeedsAsync(Tickets.Where(t => t.Counts["ann"] == 1), DocumentIndex.On<Ticket>(t => t.Counts["ann"]));
        await NeedsAsync(Tickets.Where(t => t.Parts.Count == 1), DocumentIndex.On<Ticket>(t => t.Parts.Count));
        await NeedsAsync(Tickets.Where(t => t.Team == new TeamId(1)), DocumentIndex.On<Ticket>(t => t.Team.Value));
        await NeedsAsync(
            Tickets.Where(t => string.Equals(t.Assignee!.Trim(), "ANN", StringComparison.OrdinalIgnoreCase)),
            DocumentIndex.On<Ticket>(t => t.Assignee!.Trim().ToLowerInvariant()));
    }

    [Fact]
    public async Task The_first_query_of_a_new_cluster_also_names_its_index()
    {
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => Tickets.CountAsync(Cancel));

        Assert.EndsWith("await documents.AddKeyIndexAsync();", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_range_reads_only_its_entries_although_the_default_meets_one_bound()
    {
        await Documents.AddIndexAsync(DocumentIndex.On<Ticket>(t => t.State, t => t.Priority), Cancel);
        for (var i = 0; i < 50; i++) await PutAsync($"ticket/{i}", new Ticket { Priority = i, Score = 0.5f });
        List<QueryStats> stats = [];
        var query = Tickets.Where(t => t.Priority >= 20 && t.State == State.Open).Where(t => t.Priority < 23);

        Assert.Equal("ticket/20 ticket/21 ticket/22", await KeysAsync(query.With(new() { OnStats = stats.Add }).ToAsyncEnumerable(Cancel)));
        Assert.InRange(stats.Sum(one => one.Entries), 3, 6);
        Assert.Equal(63L, await query.SumAsync(t => t.Priority, Cancel));
        Assert.Equal(1.5, await query.SumAsync(t => t.Score, Cancel));
    }

    [Fact]
    public async Task A_partial_index_fits_its_condition_although_the_order_has_a_default()
    {
        await Documents.AddIndexAsync(DocumentIndex.On<Ticket>(t => t.Priority).Where(t => t.Priority < 3 || t.IsUrgent), Cancel);
        await PutAsync("ticket/1", new Ticket());

        Assert.Single(await Tickets.Where(t => t.Priority < 3 || t.IsUrgent).OrderBy(t => t.Priority).ToListAsync(Cancel));
    }

    [Fact]
    public async Task A_cursor_outlives_a_bound_that_moves_with_the_clock()
    {
        await Documents.AddIndexAsync<Ticket>(t => t.Priority, Cancel);
        for (var i = 5; i < 8; i++) await PutAsync($"ticket/{i}", new Ticket { Priority = i });
        var least = 3;
        var query = Tickets.Where(t => t.Priority >= least).OrderByDescending(t => t.Priority);

        var first = await query.PageAsync(1, cancel: Cancel);
        least = 6;

        Assert.Equal("ticket/6", Assert.Single((await query.PageAsync(5, first.Next, Cancel)).Results).Key);
    }

    [Fact]
    public async Task A_prefix_keeps_other_classes_out()
    {
        await _node.Client.AddIndexesAsync("documents", ["/priority", IndexQuery.KeyIndex], Cancel);
        await PutAsync("ticket/1", new Ticket());
        await PutAsync("ticket/2", new Ticket());
        await PutAsync("user/1", new User("ann", Priority: 2));

        Assert.Equal(2, await Tickets.Where(t => t.Priority == 2).CountAsync(Cancel));
        Assert.Equal("ticket/2 ticket/1", await KeysAsync(Tickets.OrderByKeyDescending().ToAsyncEnumerable(Cancel)));
        Assert.Equal("user/1", await KeysAsync(Documents.QueryAsync<User>("b", user => user.Priority, new() { PageSize = 1 }, Cancel)));
        Assert.Equal("user/1", await KeysAsync(Documents.QueryKeysAsync<User>("b", cancel: Cancel)));
        var changes = Documents.WatchAsync<User>("b", options: new() { Snapshot = true }, cancel: Cancel);
        Assert.Equal("user/1", (await changes.FirstAsync(change => change.Value is not null, Cancel)).Key);
        Assert.Equal(1, (await Documents.MigrateAsync<User>("b", user => user.Priority, 2, 3, user => user, cancel: Cancel)).Migrated);
    }

    [Fact]
    public async Task A_discriminator_keeps_other_classes_out_and_the_older_method_keeps_documents_without_one()
    {
        await Documents.AddIndexAsync(DocumentIndex.On<Animal>(animal => animal.Legs), Cancel);
        await Documents.AddIndexAsync<Dog>(dog => dog.Age, Cancel);
        await PutAsync("bird", new Bird());
        await PutAsync("dog", new Dog());
        await PutAsync("puppy", new Puppy());
        await PutAsync("older", JsonElement.Parse("""{"legs":4,"age":9}"""));

        Assert.Equal(3, await Documents.Query<Animal>("b").CountAsync(Cancel));
        Assert.Equal("dog puppy", await KeysAsync(Documents.Query<Dog>("b").Where(dog => dog.Legs > 0).ToAsyncEnumerable(Cancel)));
        Assert.Equal("puppy dog older", await KeysAsync(Documents.QueryAsync<Dog>("b", dog => dog.Age, cancel: Cancel)));
    }

    [Fact]
    public async Task A_class_without_a_mark_refuses_a_document_that_has_none_of_its_members()
    {
        await Documents.AddIndexAsync<Part>(part => part.Quantity, Cancel);
        await PutAsync("user/1", new User("ann"));
        var parts = Documents.Query<Part>("b").Where(part => part.Quantity == 1);

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => parts.ToListAsync(Cancel));

        Assert.Contains("[KeyPrefix]", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_write_stores_a_class_outside_its_prefix()
    {
        var ann = new User("ann");

        await Assert.ThrowsAsync<ArgumentException>(() => PutAsync("ann", ann));
        await Assert.ThrowsAsync<ArgumentException>(() => PutAsync(null, ann));
        await Assert.ThrowsAsync<ArgumentException>(() => Documents.EditOrCreateAsync("b", "ann", ann, user => user, cancel: Cancel));
        Assert.Throws<ArgumentException>(() => Documents.Transaction("b").Put("ann", ann));
        await Assert.ThrowsAsync<ArgumentException>(() => Documents.RunTransactionAsync("b", CreateAsync, cancel: Cancel));

        Task CreateAsync(ObjectTransaction transaction)
        {
            transaction.Create("ann", ann);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task No_call_reads_or_changes_a_key_outside_the_prefix_of_its_class()
    {
        const string Key = "user/1";
        await PutAsync(Key, new User("ann"));
        Func<Task>[] calls =
        [
            () => Documents.ReadAsync<Ticket>("b", Key, cancel: Cancel),
            () => Documents.EditAsync<Ticket>("b", Key, t => t.Priority = 5, cancel: Cancel),
            () => Documents.IncrementAsync<Ticket>("b", Key, t => t.Priority, cancel: Cancel),
            () => Documents.AppendAsync<Ticket, Part>("b", Key, t => t.Parts, new Part("tea"), cancel: Cancel),
            () => Documents.RunTransactionAsync("b", transaction => transaction.ReadAsync<Ticket>(Key), cancel: Cancel),
        ];

        foreach (var call in calls) await Assert.ThrowsAsync<ArgumentException>("key", call);
        Assert.Throws<ArgumentException>("key", () => Documents.WatchAsync<Ticket>("b", Key, cancel: Cancel));
        Assert.Throws<ArgumentException>("key", () => Documents.Transaction("b").Update<Ticket>(Key, one => one.Set(t => t.Priority, 5)));
        Assert.Equal(new User("ann"), (await Documents.ReadAsync<User>("b", Key, cancel: Cancel)).Value);
    }

    [Fact]
    public async Task A_condition_that_narrows_nothing_gets_the_cure_for_its_cause()
    {
        await Documents.AddIndexAsync(DocumentIndex.On<Ticket>(t => t.Created), Cancel);
        await PutAsync("ticket/1", new Ticket());
        var ordered = Tickets.Where(t => t.Priority > 1).OrderByDescending(t => t.Created);

        var either = await Assert.ThrowsAsync<GossipClusterException>(
            () => Tickets.Where(t => t.Assignee == "ann" || t.Title == "ann").CountAsync(Cancel));
        var wide = await Assert.ThrowsAsync<GossipClusterException>(() => ordered.ToListAsync(Cancel));

        Assert.Contains("need one member in common. Run one query for each", either.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("||", wide.Message, StringComparison.Ordinal);
        Assert.EndsWith(
            ".With(new QueryOptions { Index = DocumentIndex.On<Ticket>(t => t.Created).ToName() })",
            wide.Message,
            StringComparison.Ordinal);
        var whole = new QueryOptions { Index = DocumentIndex.On<Ticket>(t => t.Created).ToName(TicketJson.Default) };
        Assert.Single(await ordered.With(whole).ToListAsync(Cancel));
    }

    [Fact]
    public async Task A_sum_can_replace_null_only_with_zero()
    {
        await Documents.AddKeyIndexAsync(Cancel);
        await PutAsync("ticket/1", new Ticket { Rank = 4 });
        await PutAsync("ticket/2", new Ticket());

        Assert.Equal(4L, await Tickets.SumAsync(t => t.Rank ?? 0, Cancel));
        Assert.Equal(4m, await Tickets.SumAsync(t => t.Rank ?? 0m, Cancel));
        await Assert.ThrowsAsync<NotSupportedException>(() => Tickets.SumAsync(t => t.Rank ?? 1, Cancel));
    }

    [Theory]
    [InlineData("""{"where":{"/assignee":"ann"}""")]
    [InlineData("""{"where":{"/assignee":"ann"},"order":"desc(/created)" """)]
    public async Task A_query_without_a_class_is_told_the_scope_that_uses_the_index_of_one(string start)
    {
        const string Scope = """{"$key":{"prefix":"ticket/"}}""";
        await Documents.AddIndexAsync(DocumentIndex.On<Ticket>(t => t.Assignee, t => t.Created), Cancel);
        await PutAsync("ticket/1", new Ticket { Assignee = "ann" });

        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => SearchAsync(start + "}"));
        var found = await SearchAsync($"{start},\"scope\":{Scope}}}");

        Assert.Contains($"(/assignee,/created), by adding its condition as 'scope': {Scope}", refused.Message, StringComparison.Ordinal);
        Assert.Equal(1, found.GetProperty("results").GetArrayLength());

        Task<JsonElement> SearchAsync(string body) =>
            _node.Client.SearchJsonAsync("documents", "b", $"{body[..^1]},\"budget\":0}}", new QueryOptions(), Cancel);
    }

    [Fact]
    public async Task A_declared_unique_index_constrains_only_its_class()
    {
        var byEmail = DocumentIndex.On<User>(user => user.Email.ToLowerInvariant()).Unique().ToName(TicketJson.Default);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddGossipCluster(options => options.BucketTypes.Add(new("desk", "document") { IsAtomic = true, Indexes = { byEmail } }));
        builder.Services.ReplaceGossipCluster(_node);
        using var host = builder.Build();
        await host.StartAsync(Cancel);
        var desk = new DocumentType(_node.Client, "desk").With(TicketJson.Default);

        await desk.PutAsync("b", "user/1", new User("Ann"), cancel: Cancel);
        await desk.PutAsync("b", "mail/1", JsonElement.Parse("""{"email":"Ann"}"""), cancel: Cancel);
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => desk.PutAsync("b", "user/2", new User("ANN"), cancel: Cancel));

        Assert.Equal("duplicate-value", refused.Title);
    }

    public void Dispose() => _node.Dispose();

    private static async Task<string> KeysAsync<T>(IAsyncEnumerable<Found<T>> results) =>
        string.Join(' ', await results.Select(found => found.Key).ToListAsync(Cancel));

    private Task PutAsync<T>(string? key, T document) => Documents.PutAsync("b", key, document, cancel: Cancel);

    private async Task NeedsAsync(
        DocumentQuery<Ticket> query, DocumentIndex<Ticket> index, [CallerArgumentExpression(nameof(index))] string source = "")
    {
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => query.ToListAsync(Cancel));
        Assert.Equal(
            $"No index fits this query of Ticket in the bucket type 'documents'. Declare one: await documents.AddIndexAsync({source});",
            refused.Message);

        await Documents.AddIndexAsync(index, Cancel);
        Assert.Single(await query.ToListAsync(Cancel));
    }
}
