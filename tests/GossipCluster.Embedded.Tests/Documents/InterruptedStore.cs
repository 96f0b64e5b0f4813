using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Embedded.Tests.Documents;

/// <summary>Lets something happen just before the first write. It has only the members that version 0.4 demands of a decorator.</summary>
internal sealed class InterruptedStore(IGossipCluster inner, Func<Task> interruption) : IGossipCluster
{
    private readonly Lazy<Task> _interruption = new(interruption);

    public async Task<Written<JsonElement>> WriteJsonAsync(
        DataKey key, Operation operation, WriteOptions? options = null, CancellationToken cancel = default)
    {
        await _interruption.Value;
        return await inner.WriteJsonAsync(key, operation, options, cancel);
    }

    public Task<Datum<JsonElement>> ReadJsonAsync(DataKey key, ReadOptions? options = null, CancellationToken cancel = default) =>
        inner.ReadJsonAsync(key, options, cancel);

    public Task<bool> DeleteAsync(DataKey key, string? context = null, CancellationToken cancel = default) =>
        inner.DeleteAsync(key, context, cancel);

    public Task<bool> TouchAsync(DataKey key, TimeSpan timeToLive, CancellationToken cancel = default) =>
        inner.TouchAsync(key, timeToLive, cancel);

    public Task<IReadOnlyList<BatchResult>> BatchAsync(IReadOnlyCollection<BatchItem> items, CancellationToken cancel = default) =>
        inner.BatchAsync(items, cancel);

    public IAsyncEnumerable<WatchEvent> WatchAsync(DataKey key, WatchOptions? options = null, CancellationToken cancel = default) =>
        inner.WatchAsync(key, options, cancel);

    public IAsyncEnumerable<string> KeysAsync(string bucketType, string bucket, CancellationToken cancel = default) =>
        inner.KeysAsync(bucketType, bucket, cancel);

    public IAsyncEnumerable<string> BucketsAsync(string bucketType, CancellationToken cancel = default) =>
        inner.BucketsAsync(bucketType, cancel);

    public Task<Readiness> ReadinessAsync(CancellationToken cancel = default) => inner.ReadinessAsync(cancel);

    public Task CreateTypeAsync(string name, string dataType, TimeSpan? timeToLive = null, CancellationToken cancel = default) =>
        inner.CreateTypeAsync(name, dataType, timeToLive, cancel);
}
