using System.Linq.Expressions;
using System.Numerics;
using System.Text.Json;
using GossipCluster.Client.Queries;

#pragma warning disable RS0026 // The type of the member decides between the sums.

namespace GossipCluster.Client;

/// <summary>A query for the documents of one class in one bucket. It is immutable, so one query can give both a page and a count.</summary>
/// <remarks>
/// The cluster or the offline copy runs all of it. So a method that returns results throws <see cref="NotSupportedException"/> if an
/// expression cannot be translated, and <see cref="GossipClusterException"/> if it would read too many documents without an
/// index. Both messages have the cure.
/// </remarks>
public sealed class DocumentQuery<T>
{
    private const int PageSizeMax = 1_000;
    private const int SkipMax = 10_000;

    private readonly StartQuery _start;
    private readonly string _bucket;
    private readonly QueryExpressions _query;
    private readonly QueryOptions _options;

    internal DocumentQuery(StartQuery start, string bucket, QueryExpressions query, QueryOptions options)
    {
        _start = start;
        _bucket = bucket;
        _query = query;
        _options = options;
    }

    /// <summary>Also true after <c>Skip(0)</c>, so that a wrong order of calls already fails for the first page.</summary>
    private bool HasSkip { get; init; }

    /// <summary>The query, for the methods that cover all of its matches.</summary>
    private QueryExpressions Whole => HasSkip
        ? throw new InvalidOperationException("Skip comes last, and only pages and lists take it. Use the query without Skip here.")
        : _query;

    /// <summary>Adds a condition. As in LINQ, its variables are read when the query runs.</summary>
    public DocumentQuery<T> Where(Expression<Func<T, bool>> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        return With(Whole with { Predicates = _query.Predicates.Add(predicate) });
    }

    /// <summary>Sorts by a member, in place of any earlier order. Null comes first, and strings compare without a culture.</summary>
    public DocumentQuery<T> OrderBy<TMember>(Expression<Func<T, TMember>> member) => Sort(PartOf(member, descends: false));

    /// <summary>Like <see cref="OrderBy"/>, with the greatest value first.</summary>
    public DocumentQuery<T> OrderByDescending<TMember>(Expression<Func<T, TMember>> member) => Sort(PartOf(member, descends: true));

    /// <summary>Sorts the documents that are equal in the order so far.</summary>
    public DocumentQuery<T> ThenBy<TMember>(Expression<Func<T, TMember>> member) => Then(PartOf(member, descends: false));

    /// <summary>Like <see cref="ThenBy"/>, with the greatest value first.</summary>
    public DocumentQuery<T> ThenByDescending<TMember>(Expression<Func<T, TMember>> member) => Then(PartOf(member, descends: true));

    /// <summary>Sorts by the keys, in place of any earlier order.</summary>
    public DocumentQuery<T> OrderByKey() => Sort(new SortExpression(Member: null, Descends: false));

    /// <summary>Like <see cref="OrderByKey"/>, with the greatest key first.</summary>
    public DocumentQuery<T> OrderByKeyDescending() => Sort(new SortExpression(Member: null, Descends: true));

    /// <summary>Leaves out the first results, as for a page number. Call it after the conditions and the order.</summary>
    /// <param name="count">0 to 10,000. For later results, follow the <see cref="QueryPage{T}.Next"/> of a page.</param>
    public DocumentQuery<T> Skip(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, SkipMax - _query.Skip);
        return new DocumentQuery<T>(_start, _bucket, _query with { Skip = _query.Skip + count }, _options) { HasSkip = true };
    }

    /// <summary>The same query with other options.</summary>
    public DocumentQuery<T> With(QueryOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new DocumentQuery<T>(_start, _bucket, _query, options) { HasSkip = HasSkip };
    }

    /// <summary>Returns a page that is full, or the last one.</summary>
    /// <param name="size">1 to 1,000 documents.</param>
    /// <param name="after">The <see cref="QueryPage{T}.Next"/> of the page before; null for the first page.</param>
    /// <param name="cancel">Ends the query.</param>
    public Task<QueryPage<T>> PageAsync(int size, string? after = null, CancellationToken cancel = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(size);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(size, PageSizeMax);
        return Pages(new IndexQuery { PageSize = size, After = after }, showsPartial: true).FullPageAsync(cancel);
    }

    /// <summary>Returns all results, each key once, and fetches one page after another.</summary>
    public IAsyncEnumerable<Found<T>> ToAsyncEnumerable(CancellationToken cancel = default) => Pages(IndexQuery.All).AllAsync(cancel);

    /// <summary>Returns all results at once.</summary>
    public async Task<IReadOnlyList<Found<T>>> ToListAsync(CancellationToken cancel = default) =>
        await Pages(new IndexQuery { PageSize = PageSizeMax }).AllAsync(cancel).ToListAsync(cancel);

    /// <summary>Returns the first result, or null if there is none.</summary>
    public async Task<Found<T>?> FirstOrDefaultAsync(CancellationToken cancel = default) =>
        await Pages(new IndexQuery { PageSize = 1 }).AllAsync(cancel).FirstOrDefaultAsync(cancel);

    /// <summary>Counts the results.</summary>
    public Task<long> CountAsync(CancellationToken cancel = default) => TotalAsync<long>(sum: null, cancel);

    /// <summary>Adds up a member of the results. Null counts as 0.</summary>
    /// <exception cref="OverflowException">The type of the result cannot hold the sum.</exception>
    public Task<long> SumAsync(Expression<Func<T, long?>> member, CancellationToken cancel = default) =>
        TotalAsync<long>(member ?? throw new ArgumentNullException(nameof(member)), cancel);

    /// <inheritdoc cref="SumAsync(Expression{Func{T, long?}}, CancellationToken)"/>
    public Task<decimal> SumAsync(Expression<Func<T, decimal?>> member, CancellationToken cancel = default) =>
        TotalAsync<decimal>(member ?? throw new ArgumentNullException(nameof(member)), cancel);

    /// <summary>Adds up a member of the results, as decimal numbers, so 0.1 and 0.2 give 0.3. Null counts as 0.</summary>
    public Task<double> SumAsync(Expression<Func<T, double?>> member, CancellationToken cancel = default) =>
        TotalAsync<double>(member ?? throw new ArgumentNullException(nameof(member)), cancel);

    /// <summary>Counts the results for each value of a member, for up to 1,000 values.</summary>
    /// <returns>The values in ascending order, with their counts.</returns>
    public Task<IReadOnlyList<KeyValuePair<TKey, long>>> CountByAsync<TKey>(
        Expression<Func<T, TKey>> key, CancellationToken cancel = default) =>
        GroupsAsync<TKey, long>(key, sum: null, cancel);

    /// <summary>Adds up a member for each value of another one, as <see cref="CountByAsync"/> counts. Null counts as 0.</summary>
    public Task<IReadOnlyList<KeyValuePair<TKey, long>>> SumByAsync<TKey>(
        Expression<Func<T, TKey>> key, Expression<Func<T, long?>> member, CancellationToken cancel = default) =>
        GroupsAsync<TKey, long>(key, member ?? throw new ArgumentNullException(nameof(member)), cancel);

    /// <summary>Adds up a member for each value of another one, as <see cref="CountByAsync"/> counts. Null counts as 0.</summary>
    public Task<IReadOnlyList<KeyValuePair<TKey, decimal>>> SumByAsync<TKey>(
        Expression<Func<T, TKey>> key, Expression<Func<T, decimal?>> member, CancellationToken cancel = default) =>
        GroupsAsync<TKey, decimal>(key, member ?? throw new ArgumentNullException(nameof(member)), cancel);

    /// <summary>Adds up a member for each value of another one, as <see cref="CountByAsync"/> counts. Null counts as 0.</summary>
    public Task<IReadOnlyList<KeyValuePair<TKey, double>>> SumByAsync<TKey>(
        Expression<Func<T, TKey>> key, Expression<Func<T, double?>> member, CancellationToken cancel = default) =>
        GroupsAsync<TKey, double>(key, member ?? throw new ArgumentNullException(nameof(member)), cancel);

    /// <summary>Deletes the results, and returns their number. A document stays if a concurrent write makes it no longer match.</summary>
    /// <remarks>The documents are not deleted at one moment. After a failure, call it again to delete the others.</remarks>
    public Task<long> DeleteAsync(CancellationToken cancel = default) =>
        _start(Whole, _options, showsPartial: false).DeleteAsync(found => Parse(found), cancel);

    private static SortExpression PartOf(LambdaExpression member, bool descends) =>
        new(member ?? throw new ArgumentNullException(nameof(member)), descends);

    private DocumentQuery<T> Sort(SortExpression part) => With(Whole with { Order = [part] });

    /// <summary>No two keys are equal, so nothing sorts after them.</summary>
    private DocumentQuery<T> Then(SortExpression part) =>
        Whole.Order is [{ Member: null }] ? this : With(_query with { Order = _query.Order.Add(part) });

    private DocumentQuery<T> With(QueryExpressions query) => new(_start, _bucket, query, _options);

    private Task<TNumber> TotalAsync<TNumber>(LambdaExpression? sum, CancellationToken cancel)
        where TNumber : INumber<TNumber> =>
        _start(Whole with { Sum = sum }, _options, showsPartial: false).TotalAsync<TNumber>(cancel);

    private Task<IReadOnlyList<KeyValuePair<TKey, TNumber>>> GroupsAsync<TKey, TNumber>(
        LambdaExpression key, LambdaExpression? sum, CancellationToken cancel)
        where TNumber : INumber<TNumber>
    {
        ArgumentNullException.ThrowIfNull(key);
        var query = Whole with { Sum = sum, Order = [] };
        return new QueryGroups<TKey, TNumber>(query, key).RunAsync(_start(query, _options, showsPartial: false), cancel);
    }

    private QueryPages<T> Pages(IndexQuery first, bool showsPartial = false)
    {
        var run = _start(_query, _options, showsPartial);
        var skip = string.IsNullOrEmpty(first.After) ? _query.Skip : 0;
        return new QueryPages<T>(first with { Skip = run.CanSkip ? skip : 0 }, run.FetchAsync, ParseAll)
        {
            Dropped = run.CanSkip ? 0 : skip,
            RestOfScan = run.RestOfScan,
        };
    }

    /// <summary>A document that does not fit throws in its turn, after those before it.</summary>
    private IEnumerable<Found<T>> ParseAll(List<Found<JsonElement>> page) =>
        _query.Json.TryReadAll<T>(page) is { } values ? page.Zip(values, Check) : page.Select(Parse);

    private Found<T> Check(Found<JsonElement> found, T value)
    {
        _query.Scope.RequirePlausible(found.Value, _bucket, found.Key);
        return new Found<T>(found.Key, value);
    }

    private Found<T> Parse(Found<JsonElement> found)
    {
        _query.Scope.RequirePlausible(found.Value, _bucket, found.Key);
        return new Found<T>(found.Key, _query.Json.Read<T>(found.Value, $"{_bucket}/{found.Key}"));
    }
}
