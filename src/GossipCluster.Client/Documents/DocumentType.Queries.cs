using System.Linq.Expressions;
using GossipCluster.Client.Edits;

#pragma warning disable RS0026 // The type argument decides between these methods and those of the base class.

namespace GossipCluster.Client;

/// <content>Indexes and queries.</content>
public sealed partial class DocumentType
{
    /// <summary>The JSON pointer of a member, such as <c>/address/zip</c>. It is also the name of the member's index.</summary>
    /// <exception cref="ArgumentException">The expression names nothing that is stored.</exception>
    public string PointerOf<T>(Expression<Func<T, object?>> member) => DocumentMember.Of(member, _json).Pointer;

    /// <summary>Indexes a member in all buckets of the type, as <see cref="IGossipCluster.AddIndexesAsync"/> does.</summary>
    public Task AddIndexAsync<T>(Expression<Func<T, object?>> member, CancellationToken cancel = default) =>
        _client.AddIndexesAsync(_name, [Indexed(member).Pointer], cancel);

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

    private DocumentMember Indexed(LambdaExpression member)
    {
        var found = DocumentMember.Of(member, _json);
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

    private QueryPages<T> PagesOf<T>(string bucket, string index, IndexQuery? query) =>
        PagesOf(bucket, index, query, found => Parse<T>(found.Value, bucket, found.Key));
}
