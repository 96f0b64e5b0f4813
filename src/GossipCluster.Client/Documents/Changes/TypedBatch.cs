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

    protected override bool ReadsLatest => true;

    protected override DataKey Turn => bucket with { Key = items.FirstOrDefault(one => one.Change is not null).Item?.Key };

    protected override Task<IReadOnlyList<Datum<JsonElement>>> SendOptimisticAsync(CancellationToken cancel) =>
        SendAsync([.. items.Select(one => (one.Item, WithReceipt(one.Change?.Optimistic(replaces: false), one.Change)))], Id, cancel);

    protected override async Task<IReadOnlyList<FittedChange>> FitAsync(StepForm form, CancellationToken cancel)
    {
        var keys = items.Where(one => one.Change is not null).Select(one => one.Item.Key).Distinct(StringComparer.Ordinal).ToList();
        var read = await Task.WhenAll(keys.Select(key => ReadAsync(bucket with { Key = key }, new() { Decides = true }, cancel)));
        var documents = keys.Zip(read).ToDictionary(
            one => one.First, one => new BatchedDocument(one.Second) { IsRepeatable = RepairsApart(one.First) }, StringComparer.Ordinal);
        var fitted = new List<FittedChange>();
        foreach (var (item, change) in items)
        {
            if (change is not null) fitted.Add(documents[item.Key].Fit(change));
            else if (item.Deletes || item.Operation is not null) documents.GetValueOrDefault(item.Key)?.Replace(PutBy(item));
        }

        return fitted;

        static JsonObject? PutBy(AtomicItem item) => item.Operation?.Json[EditGrammar.NameOf(EditKind.Put)] as JsonObject;
    }

    protected override async Task<IReadOnlyList<Datum<JsonElement>>> SendFittedAsync(
        IReadOnlyList<FittedChange> changes, CancellationToken cancel)
    {
        var left = new Queue<FittedChange>(changes);
        List<(AtomicItem, DocumentSteps?)> repairs = [];
        List<(AtomicItem, DocumentSteps?)> batch = [];
        foreach (var (item, change) in items)
        {
            var fitted = change is null ? null : left.Dequeue();
            if (fitted?.Repair is { } repair) (RepairsApart(item.Key) && !fitted.ReplacesNull ? repairs : batch).Add((item, repair));

            // The repair has checked the tag, and changes it.
            batch.Add((fitted?.Repair is null ? item : item with { IfMatch = "*" }, WithReceipt(fitted?.Steps, change)));
        }

        if (repairs.Count > 0) await SendAsync(repairs, id: null, cancel);
        return await SendAsync(batch, Id, cancel);
    }

    private DocumentSteps? WithReceipt(DocumentSteps? steps, TypedChange? change)
    {
        if (steps is not null && IsRepeatable) steps.Receipt = change!.Receipt;
        return steps;
    }

    /// <summary>A repeated transaction needs no repair, but must be the same write. That fails if another step sees the repair.</summary>
    private bool RepairsApart(string key) =>
        IsRepeatable && items.Where(one => one.Item.Key == key).ToList() is [{ Item.IfMatch: "*" }];

    private Task<IReadOnlyList<Datum<JsonElement>>> SendAsync(
        List<(AtomicItem Item, DocumentSteps? Steps)> batch, Guid? id, CancellationToken cancel) =>
        OlderNodes.SendAsync(Client, batch.Select(one => one.Steps), formOf =>
        {
            var sent = batch.ConvertAll(one =>
                one.Steps is null ? one.Item : one.Item with { Operation = DocumentOperation.Edit(formOf(one.Steps)) });
            return Client.AtomicBatchAsync(bucket.BucketType, bucket.Bucket, sent, id, cancel);
        });
}
