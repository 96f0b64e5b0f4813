using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Sends a transaction. An item with a change gets its operation from that change.</summary>
internal sealed class TypedBatch(
    IGossipCluster client, DataKey bucket, (AtomicItem Item, TypedChange? Change)[] items, Guid? idempotencyKey)
    : FittedWrite<IReadOnlyList<Datum<JsonElement>>>(client, idempotencyKey)
{
    protected override bool NeedsRead => items.Any(one => one.Change is { NeedsRead: true });

    public async Task<IReadOnlyList<Datum<JsonElement>>> CommitAsync(CancellationToken cancel)
    {
        var results = await RunAsync(cancel);
        var refreshes = items.Where(one => one.Change is not null)
            .Select(one => new ComputedRefresh(Client, bucket with { Key = one.Item.Key }, one.Change!));
        await Task.WhenAll(refreshes.Select(refresh => refresh.AfterTransactionAsync(cancel)));
        return results;
    }

    protected override Task<IReadOnlyList<Datum<JsonElement>>> SendOptimisticAsync(CancellationToken cancel) =>
        SendAsync([.. items.Select(one => With(one.Item, one.Change?.Optimistic(replaces: false)))], Id, cancel);

    protected override async Task<IReadOnlyList<FittedChange>> FitAsync(StepForm form, CancellationToken cancel)
    {
        var keys = items.Where(one => one.Change is not null).Select(one => one.Item.Key).Distinct(StringComparer.Ordinal).ToList();
        var read = await Task.WhenAll(keys.Select(key => ReadAsync(bucket with { Key = key }, new() { Decides = true }, cancel)));
        var documents = keys.Zip(read).ToDictionary(StringComparer.Ordinal);
        var fitters = new Dictionary<string, ChangeFitter>(StringComparer.Ordinal);
        var fitted = new List<FittedChange>();
        foreach (var (item, change) in items)
        {
            if (change is not null)
            {
                fitters.TryAdd(item.Key, new ChangeFitter(documents[item.Key], change.Json) { IsRepeatable = RepairsApart(item.Key) });
                fitted.Add(fitters[item.Key].Fit(change, replaces: false));
            }
            else if (item.Deletes || item.Operation is not null)
            {
                documents[item.Key] = item.Operation?.Json[EditGrammar.NameOf(EditKind.Put)] as JsonObject;
                fitters.Remove(item.Key);
            }
        }

        return fitted;
    }

    protected override async Task<IReadOnlyList<Datum<JsonElement>>> SendFittedAsync(
        IReadOnlyList<FittedChange> changes, CancellationToken cancel)
    {
        var left = new Queue<FittedChange>(changes);
        List<AtomicItem> repairs = [];
        List<AtomicItem> batch = [];
        foreach (var (item, change) in items)
        {
            var fitted = change is null ? null : left.Dequeue();
            if (fitted?.Repair is { } repair) (RepairsApart(item.Key) && !fitted.ReplacesNull ? repairs : batch).Add(With(item, repair));

            // The repair has checked the tag, and changes it.
            batch.Add(With(fitted?.Repair is null ? item : item with { IfMatch = "*" }, fitted?.Steps));
        }

        if (repairs.Count > 0) await SendAsync(repairs, id: null, cancel);
        return await SendAsync(batch, Id, cancel);
    }

    private static AtomicItem With(AtomicItem item, DocumentSteps? steps) =>
        steps is null ? item : item with { Operation = DocumentOperation.Edit(steps) };

    /// <summary>A repeated transaction needs no repair, but must be the same write. That fails if another step sees the repair.</summary>
    private bool RepairsApart(string key) =>
        IsRepeatable && items.Where(one => one.Item.Key == key).ToList() is [{ Item.IfMatch: "*" }];

    private Task<IReadOnlyList<Datum<JsonElement>>> SendAsync(List<AtomicItem> batch, Guid? id, CancellationToken cancel) =>
        Client.AtomicBatchAsync(bucket.BucketType, bucket.Bucket, batch, id, cancel);
}
