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
