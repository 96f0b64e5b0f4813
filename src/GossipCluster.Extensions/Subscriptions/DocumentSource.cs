using System.Runtime.InteropServices;
using System.Text.Json;
using GossipCluster.Client;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>The documents of a subscription in the cluster. One of another class counts as absent.</summary>
internal sealed class DocumentSource<T>(IGossipCluster store, SubscriptionId subscription, DocumentType documents)
    where T : class
{
    private const int DecidingReadsMax = 16;

    private readonly ClassScope _class = documents.ScopeOf<T>();
    private readonly Deletes _deletes = new(store, subscription.BucketType);

    /// <inheritdoc cref="ClassScope.Marks"/>
    public string Purpose => _class.Marks;

    public IAsyncEnumerable<WatchEvent> WatchAsync(WatchOptions options, CancellationToken cancel)
    {
        options = options with { Snapshot = true, Prefix = _class.KeyPrefix };
        return subscription.Bucket is { } bucket
            ? store.WatchAsync(new DataKey(subscription.BucketType, bucket, Key: null), options, cancel)
            : store.WatchTypeAsync(subscription.BucketType, options, cancel);
    }

    public Notice NoticeOf(WatchEvent.Changed changed)
    {
        if (changed.Type != "document")
            throw new InvalidOperationException($"A subscription needs documents, but its bucket type has the data type {changed.Type}.");

        var id = new DocumentId(subscription.Bucket ?? changed.Bucket!, changed.Key);
        return new Notice(id, TagOf(id, changed.Value), changed.Context, JsonMarshal.GetRawUtf8Value(changed.Value).Length);
    }

    public Notice NoticeOf(WatchEvent.Deleted deleted) =>
        new(new DocumentId(subscription.Bucket ?? deleted.Bucket!, deleted.Key), Tag.Absent, deleted.Context);

    /// <summary>Reads with the contexts of the notices. A plain read could be older, and no further event would come.</summary>
    public async Task<List<Reading>> ReadAsync(List<Notice> notices, CancellationToken cancel)
    {
        var readings = await ReadTogetherAsync(notices.FindAll(notice => !notice.Tag.IsAbsent), cancel);

        // Each further read of an unavailable bucket would hold up the whole batch again.
        var unavailable = new Dictionary<string, GossipClusterException>(StringComparer.Ordinal);
        foreach (var absent in notices.Where(notice => notice.Tag.IsAbsent).Chunk(DecidingReadsMax))
        {
            var confirmed = await Task.WhenAll(absent.Select(ConfirmIfAvailableAsync));
            readings.AddRange(confirmed);
            foreach (var bucket in confirmed.GroupBy(reading => reading.Notice.Id.Bucket, StringComparer.Ordinal))
            {
                if (bucket.All(reading => reading is { Error: not null, HasBadContext: false }))
                    unavailable[bucket.Key] = bucket.First().Error!;
            }
        }

        return readings;

        Task<Reading> ConfirmIfAvailableAsync(Notice notice) => unavailable.TryGetValue(notice.Id.Bucket, out var error)
            ? Task.FromResult(new Reading(notice) { Error = error })
            : ConfirmAsync(notice, cancel);
    }

    /// <exception cref="JsonException">The document does not fit the class.</exception>
    public ChangedDocument<T> Parse(Reading reading, long fence)
    {
        var (bucket, key) = reading.Notice.Id;
        var value = reading.Tag.IsAbsent ? null : documents.Parse<T>(reading.Value, bucket, key);
        return new ChangedDocument<T>(bucket, key, value) { Fence = fence, Delete = cancel => DeleteAsync(reading, cancel) };
    }

    private async Task<List<Reading>> ReadTogetherAsync(List<Notice> notices, CancellationToken cancel)
    {
        if (notices.Count == 0) return [];
        try
        {
            var reads = notices.ConvertAll(notice => new BatchItem(KeyOf(notice.Id), Operation: null) { Context = notice.Context });
            return [.. notices.Zip(await store.BatchAsync(reads, cancel), ReadingOf)];
        }
        catch (GossipClusterException failed)
        {
            return notices.ConvertAll(notice => new Reading(notice) { Error = failed });
        }
    }

    private Reading ReadingOf(Notice notice, BatchResult result)
    {
        if (result.IsDone) return ReadingOf(notice, result.Body.GetProperty("value")) with { ETag = TextOf(result, "etag") };
        return result.IsMissing ? new Reading(notice) : new Reading(notice) { Error = result.ToException() };
    }

    private static string? TextOf(BatchResult result, string name) =>
        result.Body.TryGetProperty(name, out var text) ? text.GetString() : null;

    private Reading ReadingOf(Notice notice, JsonElement value) => new(notice, TagOf(notice.Id, value), value);

    /// <summary>The feed follows one copy, which can be behind or be an empty fallback. So only a majority proves a delete.</summary>
    private async Task<Reading> ConfirmAsync(Notice notice, CancellationToken cancel)
    {
        try
        {
            return ReadingOf(notice, (await DecideAsync(notice, cancel)).Value);
        }
        catch (GossipClusterException failed)
        {
            return new Reading(notice) { Error = failed };
        }
    }

    private async Task<bool> DeleteAsync(Reading handled, CancellationToken cancel)
    {
        var id = handled.Notice.Id;
        if (handled.ETag is { } etag && await _deletes.TryAsync(id, etag, cancel)) return true;

        var present = await DecideAsync(handled.Notice, cancel);
        if (!present.Exists) return true;
        return TagOf(id, present.Value) == handled.Tag && await _deletes.TryAsync(id, present.ETag!, cancel);
    }

    private async Task<Datum<JsonElement>> DecideAsync(Notice notice, CancellationToken cancel)
    {
        var key = KeyOf(notice.Id);
        if (notice.Id.FitsPath) return await store.ReadJsonAsync(key, new() { Decides = true, AtLeast = notice.Context }, cancel);

        var result = (await store.BatchAsync([new(key, Operation: null) { Context = notice.Context, Decides = true }], cancel))[0];
        if (result.IsMissing) return new Datum<JsonElement>(Exists: false, default, Context: null);
        if (!result.IsDone) throw result.ToException();

        return new Datum<JsonElement>(Exists: true, result.Body.GetProperty("value"), Context: null) { ETag = TextOf(result, "etag") };
    }

    private Tag TagOf(DocumentId id, JsonElement value) =>
        value.ValueKind == JsonValueKind.Object && _class.Selects(id.Key, value) ? Tag.Of(value) : Tag.Absent;

    private DataKey KeyOf(DocumentId id) => new(subscription.BucketType, id.Bucket, id.Key);
}
