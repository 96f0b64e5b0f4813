using System.Linq.Expressions;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Client;
using GossipCluster.Embedded.Tests.Queries;
using GossipCluster.MultiNode.TestKit;
using Ticket = GossipCluster.Embedded.Tests.Queries.Ticket;

namespace GossipCluster.Offline.Tests.Queries;

/// <summary>The oracles are LINQ on the objects that the device reads, and a node that has the same documents.</summary>
[Slow]
public sealed class QueryEquivalenceTests : DeviceTest
{
    private static readonly Expression<Func<Ticket, object?>>[] Orders =
    [
        t => t.Assignee, t => t.Title, t => t.Title.ToLowerInvariant(), t => t.State, t => t.Former, t => t.Priority, t => t.Rank,
        t => t.IsUrgent, t => t.IsPaid, t => t.Price, t => t.Score, t => t.Grade, t => t.Owner, t => t.Created, t => t.Due,
        t => t.Shipped, t => t.Opens, t => t.Seen, t => t.Named, t => t.Body.Trim(), t => t.Parts.Count, t => t.Created.Date,
        t => t.Room.Value,
    ];

    private static readonly string[] Keys = [.. Enumerable.Range(10, 70).Select(number => FormattableString.Invariant($"ticket/{number}"))];

    private static readonly Comparer<object?> Ordinal = Comparer<object?>.Create((one, other) =>
        one is string text ? string.CompareOrdinal(text, (string?)other) : Comparer<object?>.Default.Compare(one, other));

    private RandomTickets _random = null!;
    private JsonSerializerOptions _json = null!;

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Generated_queries_give_what_LINQ_and_a_node_give(int seed, bool isGenerated)
    {
        _random = new RandomTickets(new Random(seed));
        _json = isGenerated ? TicketJson.Default.Options : new JsonSerializerOptions
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
            PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        };
        var options = new OfflineOptions { JsonOptions = _json, SyncsInBackground = false };
        await Cluster.AddKeyIndexAsync(Cancel);
        await StoreAsync("user/1", """{"priority":2}""");
        foreach (var key in Keys[..60]) await Cluster.PutAsync("shop", key, _random.Document(_json), cancel: Cancel);
        var shop = await StartSyncedAsync(options: options);

        for (var round = 1; round <= LongTests.Cases(150); round++)
        {
            if (round % 2 == 0) await ChangeAsync(shop);
            if (round % 20 == 0) await shop.SyncAsync(Cancel);
            if (round % 70 == 0) shop = await StartAsync(options: options);

            var condition = _random.Condition();
            var failed = await Record.ExceptionAsync(() => CheckAsync(shop, condition));
            if (failed is not null) throw new InvalidOperationException(condition.ToString(), failed);
        }
    }

    /// <summary>The node gets the same change at once, so the device's own one may be refused later.</summary>
    private async Task ChangeAsync(OfflineBucket shop)
    {
        var key = _random.Pick(Keys);
        if (_random.Pick(true, false, false, false))
        {
            await shop.DeleteAsync(key, Cancel);
            await Cluster.DeleteAsync("shop", key, cancel: Cancel);
            return;
        }

        var document = _random.Document(_json);
        await shop.PutAsync(key, document, Cancel);
        await Cluster.PutAsync("shop", key, document, cancel: Cancel);
    }

    private async Task CheckAsync(OfflineBucket shop, Expression<Func<Ticket, bool>> condition)
    {
        var holds = condition.Compile();
        var expected = shop.Entries<Ticket>().Where(one => holds(one.Value)).ToList();
        var query = shop.Query<Ticket>().Where(condition);
        var onNode = Cluster.With(_json).Query<Ticket>("shop").Where(condition).With(new() { Index = IndexQuery.KeyIndex });
        var (member, oracle) = _random.Pick<(Expression<Func<Ticket, decimal?>>, Func<Ticket, decimal?>)>(
            (t => t.Price, t => t.Price), (t => t.Rank, t => t.Rank), (t => t.Spare!.Quantity, t => t.Spare?.Quantity));

        await CheckPagesAsync(query, expected);
        await new ListScreen(_random, query, expected.ConvertAll(one => new Found<Ticket>(one.Key, one.Value))).CheckAsync();
        Assert.Equal(expected.Count, await query.CountAsync(Cancel));
        Assert.Equal(expected.Sum(one => oracle(one.Value)), await query.SumAsync(member, Cancel));
        Assert.Equal(expected.Select(one => one.Key), (await onNode.ToListAsync(Cancel)).Select(one => one.Key));
        Assert.Equal(await onNode.SumAsync(t => t.Score, Cancel), await query.SumAsync(t => t.Score, Cancel));
    }

    private async Task CheckPagesAsync(DocumentQuery<Ticket> query, List<KeyValuePair<string, Ticket>> expected)
    {
        var sorted = expected.OrderBy(_ => 0);
        bool? firstDescends = null;
        foreach (var member in new[] { _random.Pick(Orders), _random.Pick(Orders) }[.._random.Pick(0, 1, 1, 2)])
        {
            var descends = _random.Pick(false, true);
            var valueOf = member.Compile();
            firstDescends ??= descends;
            query = descends ? query.ThenByDescending(member) : query.ThenBy(member);
            sorted = sorted.CreateOrderedEnumerable(one => valueOf(one.Value), Ordinal, descends);
        }

        List<string> found = [];
        string? next = null;
        do
        {
            var page = await query.PageAsync(_random.Pick(1, 2, 7, 100), next, Cancel);
            found.AddRange(page.Results.Select(one => one.Key));
            next = page.Next;
        }
        while (next is not null);

        sorted = sorted.CreateOrderedEnumerable(one => one.Key, StringComparer.Ordinal, firstDescends == true);
        Assert.Equal(sorted.Select(one => one.Key), found);
    }
}
