using System.Linq.Expressions;
using GossipCluster.Client;
using GossipCluster.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace GossipCluster.Embedded.Tests.Documents;

public sealed class QueryTests : IDisposable
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly InMemoryNode _node = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IGossipCluster Store => _node.Client;

    private DocumentType Documents => Store.Documents.With(OrderJson.Default);

    [Fact]
    public async Task Documents_are_found_by_value_range_and_prefix()
    {
        await Documents.AddIndexAsync<Order>(order => order.Customer, Cancel);
        await PutAsync("a", new() { Customer = "änn & co", Total = 9.5m, Placed = Noon.ToOffset(TimeSpan.FromHours(5)), Tags = ["x"] });
        await PutAsync("b", new() { Customer = "42", Total = 100, Placed = Noon.AddHours(1), Tags = ["x", "y"] });
        await PutAsync("c", new() { Total = 10, Placed = Noon.AddHours(2) });
        string[] later = ["/total", "/placed", "/tags"];
        await Task.WhenAll(later.Select(index => Store.AddIndexesAsync("documents", [index], Cancel)));

        Assert.Equal("a", await KeysAsync(order => order.Customer, new() { EqualTo = "änn & co" }));
        Assert.Equal("b", await KeysAsync(order => order.Customer, new() { EqualTo = "42" }));
        Assert.Equal("c", await KeysAsync(order => order.Customer, new() { EqualTo = null }));
        Assert.Equal("a", await KeysAsync(order => order.Customer, new() { Prefix = "än" }));
        Assert.Equal("bca", await KeysAsync(order => order.Total, new() { Descending = true, PageSize = 1 }));
        Assert.Equal("cb", await KeysAsync(order => order.Total, new() { Above = 9.5, To = 100 }));
        Assert.Equal("ab", await KeysAsync(order => order.Placed, new() { From = Noon, Below = Noon.AddHours(2) }));
        Assert.Equal("ab", await KeysAsync(order => order.Tags, new() { EqualTo = "x" }));
        var refused = await Assert.ThrowsAsync<GossipClusterException>(() => KeysAsync(order => order.Views, new()));
        Assert.Equal("no-such-index", refused.Title);
    }

    [Fact]
    public async Task Keys_of_any_type_come_in_pages_with_their_values()
    {
        await Store.Counters.AddKeyIndexAsync(Cancel);
        foreach (var day in (int[])[4, 2, 1, 3]) await Store.Counters.IncrementAsync("b", $"{day}", day, cancel: Cancel);
        var query = new IndexQuery { From = "2", PageSize = 2 };

        var first = await Store.Counters.QueryKeysPageAsync("b", query, Cancel);
        var second = await Store.Counters.QueryKeysPageAsync("b", query with { After = first.Next }, Cancel);

        Assert.Equal([new("2", 2), new("3", 3)], first.Results);
        Assert.Equal([new("4", 4)], second.Results);
        Assert.Null(second.Next);
    }

    [Fact]
    public async Task Parts_are_what_the_same_range_of_an_array_is()
    {
        string[] all = ["a", "b", "c", "d"];
        await Store.Lists.UpdateAsync("b", "k", Operation.List().Append(all), cancel: Cancel);

        foreach (var ranks in (Range[])[Range.All, 0..2, 1..3, ^3.., 0..^1, 0..0, ^0.., 2..2, 0..^4])
            Assert.Equal(all[ranks], (await Store.Lists.ReadPartAsync("b", "k", new() { Ranks = ranks }, cancel: Cancel)).Elements);
        Assert.Empty((await Store.Lists.ReadPartAsync("b", "missing", new(), cancel: Cancel)).Elements);
    }

    [Fact]
    public async Task A_part_by_score_has_its_rank_in_the_whole_set()
    {
        await Store.SortedSets.UpdateAsync("b", "k", Operation.SortedSet().Add("a", 1).Add("b", 2.5).Add("c", 3), cancel: Cancel);
        var range = new PartRange { MinScore = double.NegativeInfinity, MaxScore = 2.5, Descending = true, Ranks = ..1 };

        var part = await Store.SortedSets.ReadPartAsync("b", "k", range, new() { R = Quorum.Majority }, Cancel);

        Assert.Equal([new MemberScore("b", 2.5)], part.Elements);
        Assert.Equal((1, 3), (part.Rank, part.Total));
    }

    [Fact]
    public async Task A_new_version_of_an_application_adds_its_indexes_and_keeps_the_others()
    {
        await PutAsync("a", new() { Customer = "ann" });
        await Documents.AddIndexAsync<Order>(order => order.Total, Cancel);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddGossipCluster(options => options.BucketTypes.Add(new("documents", "document") { Indexes = { "/customer" } }));
        builder.Services.ReplaceGossipCluster(_node);
        using var host = builder.Build();

        await host.StartAsync(Cancel);

        Assert.Equal("a", await KeysAsync(order => order.Customer, new() { EqualTo = "ann" }));
        Assert.Equal("a", await KeysAsync(order => order.Total, new()));
    }

    [Slow]
    [Fact]
    public async Task A_real_node_has_its_declared_indexes_at_the_start()
    {
        await using var application = new Application
        {
            Configure = options =>
            {
                options.BucketTypes.Add(new("orders", "document") { Indexes = { "/item" } });
                options.BucketTypes.Add(new("counters", "counter") { Indexes = { IndexQuery.KeyIndex } });
            },
        };
        await application.InitializeAsync();
        var orders = new DocumentType(application.Store, "orders").With(OrderJson.Default);

        await orders.PutAsync("b", "k", new Line("tea"), cancel: Cancel);

        Assert.Equal([new("k", new("tea"))], await orders.QueryAsync<Line>("b", line => line.Item, cancel: Cancel).ToListAsync(Cancel));
        Assert.Empty(await application.Store.Counters.QueryKeysAsync("b", cancel: Cancel).ToListAsync(Cancel));
    }

    public void Dispose() => _node.Dispose();

    private Task PutAsync(string key, Order order) => Documents.PutAsync("b", key, order, cancel: Cancel);

    private async Task<string> KeysAsync(Expression<Func<Order, object?>> member, IndexQuery query) =>
        string.Concat(await Documents.QueryAsync("b", member, query, Cancel).Select(found => found.Key).ToListAsync(Cancel));
}
