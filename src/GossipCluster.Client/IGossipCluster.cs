using System.Text.Json;

namespace GossipCluster.Client;

/// <summary>The data of a cluster. The same interface serves a remote cluster, a node inside the application, and a node in memory for tests.</summary>
/// <remarks>Thread-safe. The typed properties only call the methods of this interface, so a decorator need not implement them.</remarks>
public interface IGossipCluster
{
    /// <summary>The bucket type <c>counters</c>.</summary>
    CounterType Counters => new(this, "counters");

    /// <summary>The bucket type <c>limits</c>.</summary>
    LimitType Limits => new(this, "limits");

    /// <summary>The bucket type <c>sets</c>.</summary>
    SetType Sets => new(this, "sets");

    /// <summary>The bucket type <c>gsets</c>.</summary>
    GrowOnlySetType GrowOnlySets => new(this, "gsets");

    /// <summary>The bucket type <c>maps</c>.</summary>
    MapType Maps => new(this, "maps");

    /// <summary>The bucket type <c>registers</c>.</summary>
    RegisterType Registers => new(this, "registers");

    /// <summary>The bucket type <c>flags</c>.</summary>
    FlagType Flags => new(this, "flags");

    /// <summary>The bucket type <c>hlls</c>.</summary>
    HllType Hlls => new(this, "hlls");

    /// <summary>The bucket type <c>lists</c>, which its first write creates.</summary>
    ListType Lists => new(this, "lists");

    /// <summary>The bucket type <c>sortedsets</c>, which its first write creates.</summary>
    SortedSetType SortedSets => new(this, "sortedsets");

    /// <summary>The bucket type <c>documents</c>, which its first write creates.</summary>
    DocumentType Documents => new(this, "documents");

    /// <summary>Leases in the bucket type <c>registers</c>.</summary>
    LeaseType Leases => new(this, "registers");

    /// <summary>The time for idempotency keys, rate limits, cache entries and lease renewals. A decorator should pass it on.</summary>
    /// <remarks>Time limits of requests and pauses between attempts use real time, so a test can move this clock at any moment.</remarks>
    TimeProvider Clock => TimeProvider.System;

    /// <summary>Reads a datum of any data type.</summary>
    /// <returns>The value in the JSON form of the HTTP API; undefined if the key does not exist.</returns>
    Task<Datum<JsonElement>> ReadJsonAsync(DataKey key, ReadOptions? options = null, CancellationToken cancel = default);

    /// <summary>Writes a datum of any data type. The node refuses an operation that the type does not have.</summary>
    /// <returns>With <see cref="WriteOptions.ReturnBody"/>, the value in the JSON form of the HTTP API.</returns>
    Task<Written<JsonElement>> WriteJsonAsync(DataKey key, Operation operation, WriteOptions? options = null, CancellationToken cancel = default);

    /// <summary>Deletes a key with its whole value.</summary>
    /// <param name="key">The key to delete.</param>
    /// <param name="context">The context of an earlier answer: later changes are kept. Null deletes everything that the node knows of.</param>
    /// <param name="cancel">Stops waiting. The delete may still happen.</param>
    /// <returns>False if the key did not exist.</returns>
    /// <exception cref="GossipClusterException">The request was refused or got no answer.</exception>
    Task<bool> DeleteAsync(DataKey key, string? context = null, CancellationToken cancel = default);

    /// <summary>Like <see cref="DeleteAsync"/>, with a condition or other options. A decorator must pass it on.</summary>
    Task<bool> DeleteWithAsync(DataKey key, WriteOptions options, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(DeleteWithAsync)}.");

    /// <summary>Changes the time after which a key expires, and nothing else.</summary>
    /// <param name="key">The key.</param>
    /// <param name="timeToLive">The time from now, in whole seconds; <see cref="Timeout.InfiniteTimeSpan"/> if the key shall not expire.</param>
    /// <param name="cancel">Stops waiting. The change may still happen.</param>
    /// <returns>False if the key does not exist.</returns>
    /// <exception cref="GossipClusterException">The request was refused or got no answer.</exception>
    Task<bool> TouchAsync(DataKey key, TimeSpan timeToLive, CancellationToken cancel = default);

    /// <summary>Sends many operations in one request. Each one succeeds or fails on its own.</summary>
    /// <returns>One result for each item, in the order of the items.</returns>
    /// <exception cref="GossipClusterException">The whole batch was refused or got no answer.</exception>
    Task<IReadOnlyList<BatchResult>> BatchAsync(IReadOnlyCollection<BatchItem> items, CancellationToken cancel = default);

    /// <summary>Runs operations on one atomic bucket in order. All of them take effect, or none. A decorator must pass it on.</summary>
    /// <param name="bucketType">A type from <see cref="CreateAtomicTypeAsync"/>.</param>
    /// <param name="bucket">The bucket of all keys.</param>
    /// <param name="items">The operations and their conditions.</param>
    /// <param name="idempotencyKey">As <see cref="WriteOptions.IdempotencyKey"/>, for the whole batch.</param>
    /// <param name="cancel">Stops waiting. The batch may still take effect.</param>
    /// <returns>One result for each item. Only reads have a value.</returns>
    /// <exception cref="GossipClusterException">An operation was refused, a condition has failed, or there was no answer.</exception>
    Task<IReadOnlyList<Datum<JsonElement>>> AtomicBatchAsync(
        string bucketType, string bucket, IReadOnlyCollection<AtomicItem> items, Guid? idempotencyKey = null,
        CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(AtomicBatchAsync)}.");

    /// <summary>Like <see cref="CreateTypeAsync"/>, for a type whose buckets are atomic. A decorator must pass it on.</summary>
    Task CreateAtomicTypeAsync(string name, string dataType, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(CreateAtomicTypeAsync)}.");

    /// <summary>Chooses where the nodes keep the values of an existing bucket type. A decorator must pass it on.</summary>
    /// <remarks>It needs the permission <c>admin</c>. It can be called while clients write, and again at each start.</remarks>
    /// <exception cref="GossipClusterException">The request was refused or got no answer.</exception>
    Task SetStorageAsync(string bucketType, ValueStorage storage, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(SetStorageAsync)}.");

    /// <summary>Sends the request of a device to a node, for <c>MapGossipOffline</c>. A decorator must pass it on.</summary>
    /// <returns>The successful answer, whose body is not read yet. The caller disposes of it.</returns>
    /// <exception cref="GossipClusterException">The request was refused or got no answer.</exception>
    Task<HttpResponseMessage> SyncDeviceAsync(DeviceSync sync, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(SyncDeviceAsync)}.");

    /// <summary>Adds the indexes that a bucket type lacks, which needs the permission <c>admin</c>. A decorator must pass it on.</summary>
    /// <param name="bucketType">The bucket type. It can have eight indexes.</param>
    /// <param name="indexes">JSON pointers such as <c>/customer</c> for documents, or <see cref="IndexQuery.KeyIndex"/>.</param>
    /// <param name="cancel">Stops waiting. The indexes may still be added.</param>
    /// <exception cref="GossipClusterException">The request was refused or got no answer.</exception>
    Task AddIndexesAsync(string bucketType, IReadOnlyCollection<string> indexes, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(AddIndexesAsync)}.");

    /// <summary>Fetches one page of a query, which can be short although more results follow. A decorator must pass it on.</summary>
    /// <exception cref="GossipClusterException">There is no such index, or the page could not be read.</exception>
    Task<QueryPage<JsonElement>> QueryJsonAsync(
        string bucketType, string bucket, string index, IndexQuery query, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(QueryJsonAsync)}.");

    /// <summary>Sends one request of a query with conditions, for <see cref="DocumentQuery{T}"/>. A decorator must pass it on.</summary>
    /// <param name="bucketType">The bucket type.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="query">A JSON object with the parameters of the HTTP API, such as <c>where</c> and <c>order</c>.</param>
    /// <param name="options">Its quorums and its timeout.</param>
    /// <param name="cancel">Ends the request.</param>
    /// <returns>The answer of the HTTP API.</returns>
    /// <exception cref="GossipClusterException">No index fits, or the page could not be read.</exception>
    Task<JsonElement> SearchJsonAsync(
        string bucketType, string bucket, string query, QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(SearchJsonAsync)}.");

    /// <summary>Sends one request that deletes many keys of a bucket. A decorator must pass it on.</summary>
    /// <param name="bucketType">The bucket type.</param>
    /// <param name="bucket">The bucket.</param>
    /// <param name="deletion">The JSON object of the HTTP API, such as <c>{"all":true}</c>.</param>
    /// <param name="options">Its quorums and its timeout.</param>
    /// <param name="cancel">Ends the request.</param>
    /// <returns>The answer of the HTTP API.</returns>
    /// <exception cref="GossipClusterException">Some of the keys may remain.</exception>
    Task<JsonElement> DeleteManyJsonAsync(
        string bucketType, string bucket, string deletion, QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(DeleteManyJsonAsync)}.");

    /// <summary>Reads some elements of a list or sorted set, in the JSON form of the HTTP API. A decorator must pass it on.</summary>
    Task<ValuePart<JsonElement>> ReadPartJsonAsync(
        DataKey key, PartRange range, ReadOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(ReadPartJsonAsync)}.");

    /// <summary>Reports the changes of a key, or of a whole bucket if the key is null, until the caller ends the enumeration.</summary>
    /// <remarks>
    /// If a connection ends, the client continues on the next node from the last position. No change is lost, but some may be reported twice. If the connection ends before
    /// the first position, <see cref="WatchEvent.Reset"/> and then all keys follow.
    /// </remarks>
    /// <exception cref="GossipClusterException">The cluster refuses the watch, for example because of an invalid prefix or an unknown bucket type.</exception>
    IAsyncEnumerable<WatchEvent> WatchAsync(DataKey key, WatchOptions? options = null, CancellationToken cancel = default);

    /// <summary>Like <see cref="WatchAsync"/>, for all buckets of a type. A decorator must pass it on.</summary>
    IAsyncEnumerable<WatchEvent> WatchTypeAsync(string bucketType, WatchOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException($"{GetType().Name} does not implement {nameof(WatchTypeAsync)}.");

    /// <summary>Lists the keys of a bucket in no particular order. Every node scans all of its keys, so use this in tools and not for each request of an application.</summary>
    /// <exception cref="GossipClusterException">The request was refused, or the list was cut short and is incomplete.</exception>
    IAsyncEnumerable<string> KeysAsync(string bucketType, string bucket, CancellationToken cancel = default);

    /// <summary>Lists the buckets of a type that have keys, in no particular order. It costs as much as <see cref="KeysAsync"/>.</summary>
    /// <exception cref="GossipClusterException">The request was refused, or the list was cut short and is incomplete.</exception>
    IAsyncEnumerable<string> BucketsAsync(string bucketType, CancellationToken cancel = default);

    /// <summary>Checks whether any of the nodes is ready. If no node accepts a connection, the result is "not ready" and not an exception.</summary>
    Task<Readiness> ReadinessAsync(CancellationToken cancel = default);

    /// <summary>Creates a bucket type, unless it exists. This needs the permission <c>admin</c>. Use it with a class of its data type, such as <see cref="SetType"/>.</summary>
    /// <param name="name">1 to 128 bytes of UTF-8.</param>
    /// <param name="dataType">One of <c>counter limit set gset list sortedset map register flag hll document</c>.</param>
    /// <param name="timeToLive">When new keys expire. With null or <see cref="Timeout.InfiniteTimeSpan"/>, only if a write says so.</param>
    /// <param name="cancel">Stops waiting. The type may still be created.</param>
    /// <exception cref="GossipClusterException">The name is used for another data type, or no node answered.</exception>
    Task CreateTypeAsync(string name, string dataType, TimeSpan? timeToLive = null, CancellationToken cancel = default);
}
