using System.Net;
using GossipCluster.Client;

namespace GossipCluster.Extensions.Subscriptions;

/// <summary>Deletes documents on a condition. Those that wait for one atomic bucket share a request. Thread-safe.</summary>
internal sealed class Deletes(IGossipCluster store, string bucketType)
{
    private const int BatchCountMax = 128;

    private static readonly TimeSpan GatherTimeMax = TimeSpan.FromMilliseconds(2);

    private readonly Lock _gate = new();

    // A bucket has an entry while its requests run. So an unavailable bucket holds up no other.
    private readonly Dictionary<string, Line> _lines = new(StringComparer.Ordinal);
    private volatile bool _isPlain;

    /// <summary>Returns false if the document is missing or has another ETag.</summary>
    public async Task<bool> TryAsync(DocumentId id, string etag, CancellationToken cancel)
    {
        if (!_isPlain && await Enqueue(id, etag, cancel).WaitAsync(cancel)) return true;

        var key = new DataKey(bucketType, id.Bucket, id.Key);
        if (!id.FitsPath) return await TryInBatchAsync(key, etag, cancel);
        try
        {
            await store.DeleteWithAsync(key, new WriteOptions { IfMatch = etag }, cancel);
            return true;
        }
        catch (GossipClusterException refused) when (refused.IsConditionFailed)
        {
            return false;
        }
    }

    private async Task<bool> TryInBatchAsync(DataKey key, string etag, CancellationToken cancel)
    {
        var result = (await store.BatchAsync([new(key, Operation: null) { DeletesIfMatch = etag }], cancel))[0];
        if (result.IsDone) return true;

        return result.Status == (int)HttpStatusCode.PreconditionFailed ? false : throw result.ToException();
    }

    /// <summary>The result is false if the batch was refused, for which any of its documents can be the cause.</summary>
    private Task<bool> Enqueue(DocumentId id, string etag, CancellationToken cancel)
    {
        var waiting = new Waiting(new AtomicItem(id.Key) { Deletes = true, IfMatch = etag }, cancel);
        lock (_gate)
        {
            if (_lines.TryAdd(id.Bucket, new Line())) _ = Task.Run(() => SendAllAsync(id.Bucket), CancellationToken.None);

            var line = _lines[id.Bucket];
            line.Waiting.Enqueue(waiting);
            line.ExpectedCount--;
            if (line.ExpectedCount == 0) line.Gathered?.SetResult();
        }

        return waiting.Done.Task;
    }

    private async Task SendAllAsync(string bucket)
    {
        while (Take(bucket) is { Count: > 0 } batch)
        {
            var sending = TrySendAsync(bucket, batch.ConvertAll(waiting => waiting.Item));
            await ((Task)sending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // Quick handlers return with their next documents at once. Without this wait, the first one would get a batch alone.
            var gathered = Expect(bucket, batch.Count);
            foreach (var waiting in batch) waiting.Done.SetFromTask(sending);
            await Task.WhenAny(gathered, Task.Delay(GatherTimeMax));
        }
    }

    /// <summary>Completes when so many more deletes wait.</summary>
    private Task Expect(string bucket, int count)
    {
        lock (_gate)
        {
            var line = _lines[bucket];
            line.ExpectedCount = count;
            line.Gathered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return line.Gathered.Task;
        }
    }

    private List<Waiting> Take(string bucket)
    {
        lock (_gate)
        {
            List<Waiting> batch = [];
            while (batch.Count < BatchCountMax && _lines[bucket].Waiting.TryDequeue(out var waiting))
            {
                if (!waiting.Cancel.IsCancellationRequested) batch.Add(waiting);
            }

            if (batch.Count == 0) _lines.Remove(bucket);
            return batch;
        }
    }

    /// <summary>One handler must not cancel the deletes of the others. The timeout of the client ends the request.</summary>
    private async Task<bool> TrySendAsync(string bucket, List<AtomicItem> items)
    {
        try
        {
            await store.AtomicBatchAsync(bucketType, bucket, items, idempotencyKey: null, CancellationToken.None);
            return true;
        }
        catch (GossipClusterException refused) when (refused.Failure == Failure.Refused)
        {
            if (refused.Title == "not-atomic") _isPlain = true;
            return false;
        }
    }

    private sealed class Line
    {
        public Queue<Waiting> Waiting { get; } = new();

        public int ExpectedCount { get; set; }

        public TaskCompletionSource? Gathered { get; set; }
    }

    private sealed record Waiting(AtomicItem Item, CancellationToken Cancel)
    {
        public TaskCompletionSource<bool> Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
