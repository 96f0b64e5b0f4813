using System.Linq.Expressions;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using GossipCluster.Client;
using GossipCluster.MultiNode.TestKit;

namespace GossipCluster.Embedded.Tests.Queries;

/// <summary>The oracle is LINQ on the objects that reads return.</summary>
[Slow]
public sealed class LinqEquivalenceTests(Application application) : IClassFixture<Application>
{
    private static readonly Expression<Func<Ticket, object?>>[] Orders =
    [
        t => t.Assignee, t => t.Title, t => t.Title.ToLowerInvariant(), t => t.State, t => t.Former, t => t.Priority, t => t.Rank,
        t => t.IsUrgent, t => t.IsPaid, t => t.Price, t => t.Score, t => t.Grade, t => t.Owner, t => t.Created, t => t.Due,
        t => t.Shipped, t => t.Opens, t => t.Seen, t => t.Named, t => t.Body.Trim(), t => t.Parts.Count, t => t.Created.Date,
        t => t.Room.Value,
    ];

    private static readonly Comparer<object?> Ordinal = Comparer<object?>.Create((one, other) =>
        one is string text ? string.CompareOrdinal(text, (string?)other) : Comparer<object?>.Default.Compare(one, other));

    private readonly List<Found<Ticket>> _all = [];
    private DocumentType _documents = null!;
    private JsonSerializerOptions _options = null!;
    private RandomTickets _random = null!;
    private string _type = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(2, true, false)]
    public async Task Generated_queries_give_what_LINQ_gives(int seed, bool isAtomic, bool isGenerated)
    {
        await FillAsync(seed, isAtomic, isGenerated);

        for (var round = 0; round < LongTests.Cases(300); round++)
        {
            var condition = _random.Condition();
            var holds = condition.Compile();
            var expected = _all.FindAll(one => holds(one.Value));
            var query = _documents.Query<Ticket>("b").Where(condition);
            try
            {
                await CheckAsync(query.With(new() { Index = IndexQuery.KeyIndex }), expected);
                if (round % 2 == 1) await new ListScreen(_random, query, expected).CheckAsync();
                if (round % 4 == 0) await CheckIndexAsync(query, condition, expected);
            }
            catch (Exception failed)
            {
                var translated = DocumentIndex.On<Ticket>(t => t.State).Where(condition).ToName(_options);
                throw new InvalidOperationException($"Round {round}: {condition}\n{translated}", failed);
            }
        }
    }

    private async Task FillAsync(int seed, bool isAtomic, bool isGenerated)
    {
        _random = new RandomTickets(new Random(seed));
        _type = $"tickets{seed}";
        _options = isGenerated ? TicketJson.Default.Options : new JsonSerializerOptions
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
            PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        };
        _documents = new DocumentType(application.Store, _type).With(_options);
        if (isAtomic) await application.Store.CreateAtomicTypeAsync(_type, "document", Cancel);
        else await application.Store.CreateTypeAsync(_type, "document", cancel: Cancel);

        await _documents.AddKeyIndexAsync(Cancel);
        await _documents.PutAsync("b", "user/1", new User("ann"), cancel: Cancel);
        foreach (var key in Enumerable.Range(10, 60).Select(number => $"ticket/{number}"))
        {
            await _documents.PutAsync("b", key, _random.Document(_options), cancel: Cancel);
            _all.Add(new(key, (await _documents.ReadAsync<Ticket>("b", key, cancel: Cancel)).Value!));
        }
    }

    private async Task<List<Ticket>> CheckAsync(DocumentQuery<Ticket> query, List<Found<Ticket>> expected)
    {
        List<Found<Ticket>> found = [];
        string? next = null;
        do
        {
            var page = await query.PageAsync(_random.Pick(1, 7, 100), next, Cancel);
            found.AddRange(page.Results);
            next = page.Next;
        }
        while (next is not null);

        Assert.Equal(expected.Select(one => one.Key), found.Select(one => one.Key).Order(StringComparer.Ordinal));
        Assert.Equal(expected.Count, await query.CountAsync(Cancel));
        var (member, oracle) = _random.Pick<(Expression<Func<Ticket, decimal?>>, Func<Ticket, decimal?>)>(
            (t => t.Price, t => t.Price), (t => t.Rank, t => t.Rank), (t => t.Spare!.Quantity, t => t.Spare?.Quantity));
        Assert.Equal(expected.Sum(one => oracle(one.Value)), await query.SumAsync(member, Cancel));
        return found.ConvertAll(one => one.Value);
    }

    /// <summary>Adds an order of up to two members. It scans, and then declares the index that the node asks for.</summary>
    private async Task CheckIndexAsync(DocumentQuery<Ticket> query, Expression<Func<Ticket, bool>> condition, List<Found<Ticket>> expected)
    {
        var members = new[] { _random.Pick(Orders), _random.Pick(Orders) }[.._random.Pick(0, 1, 2)];
        var sorted = expected.Select(one => one.Value).OrderBy(_ => 0);
        var unfiltered = _documents.Query<Ticket>("b");
        foreach (var member in members)
        {
            var descends = _random.Pick(false, true);
            query = descends ? query.ThenByDescending(member) : query.ThenBy(member);
            unfiltered = descends ? unfiltered.ThenByDescending(member) : unfiltered.ThenBy(member);
            sorted = sorted.CreateOrderedEnumerable(member.Compile(), Ordinal, descends);
        }

        var scanned = await CheckAsync(query, expected);
        Assert.All(members.Select(member => member.Compile()), value => Assert.Equal(sorted.Select(value), scanned.Select(value)));

        if (await RefusalOfAsync(query) is { } refusal)
        {
            var index = refusal.MissingIndex ?? (await RefusalOfAsync(unfiltered))?.MissingIndex ?? IndexQuery.KeyIndex;
            await application.Store.AddIndexesAsync(_type, [index], Cancel);
            if (refusal.MissingIndex is null) query = query.With(new() { Index = index });
        }

        var found = await CheckAsync(query, expected);
        Assert.All(members.Select(member => member.Compile()), value => Assert.Equal(sorted.Select(value), found.Select(value)));

        // An index with the condition has exactly the results.
        if (DocumentIndex.On<Ticket>(t => t.State).Where(condition).ToName(_options) is { Length: < 1_000 } partial)
        {
            await application.Store.AddIndexesAsync(_type, [partial], Cancel);
            await CheckAsync(_documents.Query<Ticket>("b").With(new() { Index = partial }), expected);
            await CheckAsync(_documents.Query<Ticket>("b").Where(condition).OrderBy(t => t.State), expected);
        }

        using var onlyKeys = new StringContent("""{"props":{"indexes":["$key"]}}""", Encoding.UTF8, "application/json");
        using var answer = await application.Http.PutAsync($"types/{_type}/props", onlyKeys, Cancel);
        answer.EnsureSuccessStatusCode();
    }

    private static async Task<GossipClusterException?> RefusalOfAsync(DocumentQuery<Ticket> query)
    {
        try
        {
            await query.With(new() { Budget = 0 }).FirstOrDefaultAsync(Cancel);
            return null;
        }
        catch (GossipClusterException refused) when (refused.Title == "no-such-index")
        {
            return refused;
        }
    }
}
