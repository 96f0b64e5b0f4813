using System.Net;
using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>The data of one bucket type, with values of one data type.</summary>
/// <param name="client">The cluster.</param>
/// <param name="name">The name of the bucket type.</param>
/// <param name="parse">Reads a value from its JSON form in the HTTP API.</param>
/// <param name="absent">The value of a key that does not exist.</param>
public abstract class BucketType<T>(IGossipCluster client, string name, Func<JsonElement, T> parse, T absent)
{
    /// <summary>Reads a value. If the key does not exist, the value is 0, empty or false.</summary>
    public Task<Datum<T>> ReadAsync(string bucket, string key, ReadOptions? options = null, CancellationToken cancel = default) => ReadAsAsync(bucket, key, parse, absent, options, cancel);

    /// <summary>Reports the changes of a key, or of the whole bucket if the key is null, until the caller ends the enumeration.</summary>
    /// <inheritdoc cref="IGossipCluster.WatchAsync"/>
    public IAsyncEnumerable<WatchEvent<T>> WatchAsync(
        string bucket, string? key = null, WatchOptions? options = null, CancellationToken cancel = default) =>
        WatchAsAsync(bucket, key, changed => parse(changed.Value), options, cancel);

    /// <summary>Orders the keys in all buckets of the type, as <see cref="IGossipCluster.AddIndexesAsync"/> does.</summary>
    public Task AddKeyIndexAsync(CancellationToken cancel = default) => client.AddIndexesAsync(name, [IndexQuery.KeyIndex], cancel);

    /// <summary>Finds keys with their values, in the order of the keys' bytes. The type needs <see cref="AddKeyIndexAsync"/>.</summary>
    /// <remarks>In a split, it returns only what its side has. To get an exception instead, set <see cref="IndexQuery.PR"/>.</remarks>
    /// <exception cref="GossipClusterException">The keys have no index, or a page could not be read.</exception>
    public IAsyncEnumerable<Found<T>> QueryKeysAsync(string bucket, IndexQuery? query = null, CancellationToken cancel = default) =>
        PagesOf(bucket, IndexQuery.KeyIndex, query, found => parse(found.Value)).AllAsync(cancel);

    /// <summary>Returns one page of <see cref="QueryKeysAsync"/>, with the cursor for the next.</summary>
    public Task<QueryPage<T>> QueryKeysPageAsync(string bucket, IndexQuery? query = null, CancellationToken cancel = default) =>
        PagesOf(bucket, IndexQuery.KeyIndex, query, found => parse(found.Value)).FullPageAsync(cancel);

    /// <summary>Deletes all keys of a bucket, and returns their number. A key that is written meanwhile can remain.</summary>
    /// <remarks>The keys are not deleted at one moment. After a failure, call it again to delete the others.</remarks>
    public async Task<long> DeleteBucketAsync(string bucket, CancellationToken cancel = default)
    {
        // Each request must end within the client's time for it.
        const string somePart = """{"all":true,"limit":5000}""";
        var count = 0L;
        while (true)
        {
            var answer = await client.DeleteManyJsonAsync(name, bucket, somePart, options: null, cancel);
            count += answer.GetProperty("deleted").GetInt64();
            if (!answer.TryGetProperty("more", out _)) return count;
        }
    }

    /// <summary>Applies an operation of this data type.</summary>
    protected async Task<Written<T>> WriteAsync(string bucket, string? key, Operation operation, WriteOptions? options, CancellationToken cancel)
    {
        var written = await client.WriteJsonAsync(new DataKey(name, bucket, key), operation, options, cancel);
        var value = written.Value.ValueKind == JsonValueKind.Undefined ? default : parse(written.Value);
        return new Written<T>(written.Key, value, written.Context, written.Copies)
        {
            ETag = written.ETag,
            IdempotencyKeyDropped = written.IdempotencyKeyDropped,
        };
    }

    private protected async Task<Datum<TValue>> ReadAsAsync<TValue>(string bucket, string key, Func<JsonElement, TValue> convert, TValue none, ReadOptions? options, CancellationToken cancel)
    {
        var read = await client.ReadJsonAsync(new DataKey(name, bucket, key), options, cancel);
        var value = read.Exists ? convert(read.Value) : none;
        return new Datum<TValue>(read.Exists, value, read.Context) { TimeToLive = read.TimeToLive, ETag = read.ETag };
    }

    private protected IAsyncEnumerable<WatchEvent<TValue>> WatchAsAsync<TValue>(
        string bucket, string? key, Func<WatchEvent.Changed, TValue> read, WatchOptions? options, CancellationToken cancel) =>
        client.WatchAsync(new DataKey(name, bucket, key), options, cancel).Select(received => WatchEvent<TValue>.Of(received, read));

    private protected QueryPages<TValue> PagesOf<TValue>(
        string bucket, string index, IndexQuery? query, Func<Found<JsonElement>, TValue> convert) =>
        new(
            query ?? IndexQuery.All,
            (page, cancel) => client.QueryJsonAsync(name, bucket, index, page, cancel),
            page => page.Select(found => new Found<TValue>(found.Key, convert(found))));

    private protected async Task<ValuePart<TElement>> ReadPartAsAsync<TElement>(
        string bucket, string key, PartRange range, Func<JsonElement, TElement> convert, ReadOptions? options, CancellationToken cancel)
    {
        var part = await client.ReadPartJsonAsync(new DataKey(name, bucket, key), range, options, cancel);
        return new ValuePart<TElement>([.. part.Elements.Select(convert)], part.Rank, part.Total);
    }

    /// <summary>Only for operations that remove one thing. If a larger operation is refused, its other changes are lost, and the caller must notice that.</summary>
    private protected async Task<Written<T>> RemoveOneAsync(string bucket, string? key, Operation operation, WriteOptions? options, CancellationToken cancel)
    {
        try
        {
            return await WriteAsync(bucket, key, operation, options, cancel);
        }
        catch (GossipClusterException refused)
            when (refused is { Status: HttpStatusCode.PreconditionFailed, Title: not Problem.ConditionFailed })
        {
            return new Written<T>(key ?? string.Empty, default, Context: null, Copies: 0) { WasAbsent = true };
        }
    }
}
