using System.Text.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Sends the change of one document.</summary>
internal sealed class TypedUpdate(IGossipCluster client, DataKey key, TypedChange change, WriteOptions options)
    : FittedWrite<Written<JsonElement>>(client, options.IdempotencyKey)
{
    private string? _ifMatch = options.IfMatch;

    protected override bool NeedsRead => change.NeedsRead;

    private bool Decides => change.HasGuards || options.Decides || options.IfAbsent || options.IfMatch is not null;

    private bool HasTag => _ifMatch is not (null or "*");

    protected override Task<Written<JsonElement>> SendOptimisticAsync(CancellationToken cancel) =>
        SendAsync(change.Optimistic(replaces: true), cancel);

    protected override async Task<IReadOnlyList<FittedChange>> FitAsync(StepForm form, CancellationToken cancel)
    {
        var reading = new ReadOptions { Decides = Decides, AtLeast = Decides ? null : options.Context, Timeout = options.Timeout };
        var fitter = new ChangeFitter(await ReadAsync(key, reading, cancel), change.Json) { IsRepeatable = IsRepeatable && !HasTag };
        var fitted = fitter.Fit(change, replaces: form == StepForm.Current);
        if (form == StepForm.Current && !Decides) fitted.Repair?.CheckLocally();
        return [fitted];
    }

    protected override async Task<Written<JsonElement>> SendFittedAsync(IReadOnlyList<FittedChange> changes, CancellationToken cancel)
    {
        if (changes[0].Repair is { } repair) await RepairAsync(repair, cancel);
        return await SendAsync(changes[0].Steps, cancel);
    }

    private Task<Written<JsonElement>> SendAsync(DocumentSteps steps, CancellationToken cancel)
    {
        var writing = options with { IdempotencyKey = Id, IfMatch = _ifMatch };
        return WholeObjects.EditAsync(Client, key, steps, writing, cancel);
    }

    private async Task RepairAsync(DocumentSteps repair, CancellationToken cancel)
    {
        var writing = options with { IdempotencyKey = null, TimeToLive = null, Decides = Decides, IfMatch = _ifMatch, ReturnBody = HasTag };
        try
        {
            var repaired = await Client.WriteJsonAsync(key, DocumentOperation.Edit(repair), writing, cancel);
            if (HasTag) _ifMatch = repaired.ETag;
        }
        catch (GossipClusterException late) when (late.Title == Problem.LocalGuardFailed && !IsRepeatable)
        {
            // Another client has repaired or replaced the value. If the change still does not fit, the node says so.
        }
    }
}
