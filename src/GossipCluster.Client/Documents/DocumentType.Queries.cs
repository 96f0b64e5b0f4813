using System.Diagnostics;
using System.Linq.Expressions;
using System.Text.Json;
using GossipCluster.Client.Queries;
using GossipCluster.Json.Edits;

#pragma warning disable RS0026 // The type argument decides between these methods and those of the base class.

namespace GossipCluster.Client;

/// <content>Indexes and queries.</content>
public sealed partial class DocumentType
{
    /// <summary>The JSON pointer of a member, such as <c>/address/zip</c>. It is also the name of the member's index.</summary>
    /// <exception cref="ArgumentException">The expression names nothing that is stored.</exception>
    public string PointerOf<T>(Expression<Func<T, object?>> member) => DocumentMember.Of(member, _json).Pointer;

    /// <summary>Starts a query for one class. Classes that share a bucket need a <see cref="KeyPrefixAttribute"/>.</summary>
    public DocumentQuery<T> Query<T>(string bucket)
    {
        ArgumentException.ThrowIfNullOrEmpty(bucket);
        return new DocumentQuery<T>(Start, bucket, new QueryExpressions(typeof(T), _json), new());

        QueryRun Start(QueryExpressions query, QueryOptions options, bool showsPartial) =>
            new(_client, new DataKey(_name, bucket, Key: null), query, options) { ShowsPartial = showsPartial };
    }

    /// <summary>Indexes a member in all buckets of the type, as <see cref="IGossipCluster.AddIndexesAsync"/> does.</summary>
    public Task AddIndexAsync<T>(Expression<Func<T, object?>> member, CancellationToken cancel = default) =>
        member?.Body is MethodCallExpression { Method.Name: "Select" or "SelectMany" } || IsComputed(member)
            ? AddIndexAsync(DocumentIndex.On(member!), cancel)
            : _client.AddIndexesAsync(_name, [Indexed(member!).Pointer], cancel);

    /// <summary>Adds an index to all buckets of the type, as <see cref="IGossipCluster.AddIndexesAsync"/> does.</summary>
    /// <exception cref="NotSupportedException">An expression cannot be translated. The message has the cure.</exception>
    public Task AddIndexAsync<T>(DocumentIndex<T> index, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(index);
        var name = index.NameIn(_json);
        return index.NameWithDefaultsIn(_json) is { } stricter
            ? AddUniqueAsync(name, stricter, cancel)
            : _client.AddIndexesAsync(_name, [name], cancel);
    }

    /// <summary>Finds documents by an indexed member, in the order of its values. It fetches one page after another.</summary>
    /// <remarks>In a split, it returns only what its side has. To get an exception instead, set <see cref="IndexQuery.PR"/>.</remarks>
    /// <param name="bucket">The bucket.</param>
    /// <param name="member">The member. If it is an array, any of its elements can match.</param>
    /// <param name="query">The values to find, in the type of the member. Default: all.</param>
    /// <param name="cancel">Ends the query.</param>
    /// <exception cref="GossipClusterException">The member has no index, or a page could not be read.</exception>
    public IAsyncEnumerable<Found<T>> QueryAsync<T>(
        string bucket, Expression<Func<T, object?>> member, IndexQuery? query = null, CancellationToken cancel = default) =>
        PagesOf(bucket, member, query).AllAsync(cancel);

    /// <summary>Returns one page of <see cref="QueryAsync"/>, with the cursor for the next.</summary>
    public Task<QueryPage<T>> QueryPageAsync<T>(
        string bucket, Expression<Func<T, object?>> member, IndexQuery? query = null, CancellationToken cancel = default) =>
        PagesOf(bucket, member, query).FullPageAsync(cancel);

    /// <inheritdoc cref="BucketType{T}.QueryKeysAsync"/>
    public IAsyncEnumerable<Found<T>> QueryKeysAsync<T>(string bucket, IndexQuery? query = null, CancellationToken cancel = default) =>
        PagesOf<T>(bucket, IndexQuery.KeyIndex, query).AllAsync(cancel);

    /// <inheritdoc cref="BucketType{T}.QueryKeysPageAsync"/>
    public Task<QueryPage<T>> QueryKeysPageAsync<T>(string bucket, IndexQuery? query = null, CancellationToken cancel = default) =>
        PagesOf<T>(bucket, IndexQuery.KeyIndex, query).FullPageAsync(cancel);

    internal ClassScope ScopeOf<T>() => new(typeof(T), _json);

    internal QueryExpressions ExpressionsOf(Type type) => new(type, _json);

    private static WatchOptions? WithKeyPrefix<T>(string? key, WatchOptions? options) =>
        key is null && options?.Prefix is null && KeyPrefixAttribute.Of(typeof(T)) is { } prefix
            ? (options ?? new WatchOptions()) with { Prefix = prefix }
            : options;

    /// <summary>Version 0.6 has declared only the first index. Its applications must still start if the second one is refused.</summary>
    private async Task AddUniqueAsync(string name, string stricter, CancellationToken cancel)
    {
        var isOld = _client is GossipClusterClient client && await client.HasIndexAsync(_name, name, cancel);
        try
        {
            await _client.AddIndexesAsync(_name, [stricter], cancel);
        }
        catch (GossipClusterException refused) when (
            refused.Failure == Failure.Refused && (isOld || refused.Title != "index-has-duplicates"))
        {
            Trace.TraceWarning($"The index {name} of '{_name}' does not compare missing members yet. {refused.Sentence}");
        }

        await _client.AddIndexesAsync(_name, [name], cancel);
    }

    private bool IsComputed(LambdaExpression? member)
    {
        var found = member is null ? null : ClassSamples.OrNull(() => QueryMember.DocumentOf(member, _json).Find(member.Body));
        return found is not null && (found.Subject.IgnoresCase || found.Subject.IsComputed || found.Contract != found.Place.Contract);
    }

    private DocumentMember Indexed(LambdaExpression member)
    {
        var found = Untranslatable.IfTimeless(DocumentMember.Of(member, _json));
        return ElementMatch.IsIn(found.Pointer)
            ? throw new ArgumentException($"'{member}' names an element. An index can have only the whole collection.", nameof(member))
            : found;
    }

    private QueryPages<T> PagesOf<T>(string bucket, Expression<Func<T, object?>> member, IndexQuery? query)
    {
        var indexed = Indexed(member);
        var entry = indexed.Element() ?? indexed;
        return PagesOf<T>(bucket, indexed.Pointer, query?.WithValues(entry.Write));
    }

    /// <summary>The client drops the documents of other classes, because a node of 0.5 cannot.</summary>
    private QueryPages<T> PagesOf<T>(string bucket, string index, IndexQuery? query)
    {
        var scope = ScopeOf<T>();
        query ??= IndexQuery.All;
        if (index == IndexQuery.KeyIndex && query.SelectsAll && scope.KeyPrefix.Length > 0) query = query with { Prefix = scope.KeyPrefix };
        return new QueryPages<T>(query, FetchAsync, page => page.Select(Read));

        Found<T> Read(Found<JsonElement> found) => new(found.Key, Parse<T>(found.Value, bucket, found.Key));

        async Task<QueryPage<JsonElement>> FetchAsync(IndexQuery part, CancellationToken cancel)
        {
            var page = await _client.QueryJsonAsync(_name, bucket, index, part, cancel);
            return page with { Results = [.. page.Results.Where(found => scope.Includes(found.Key, found.Value))] };
        }
    }
}
