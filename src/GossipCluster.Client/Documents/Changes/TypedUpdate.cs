using System.Text.Json;
using GossipCluster.Json.Edits;

namespace GossipCluster.Client;

/// <summary>Sends the change of one document.</summary>
internal sealed class TypedUpdate(IGossipCluster client, DataKey key, TypedChange change, WriteOptions options)
    : FittedWrite<Written<JsonElement>>(client, options.IdempotencyKey)
{
    private string? _ifMatch = options.IfMatch;

    protected override bool NeedsRead => Performs || change.MayMisfit;

    protected override bool ReadsLatest => Decides || HasLostDecision;

    protected override DataKey Turn => key;

    /// <summary>True if the logic of the class runs before the write.</summary>
    private bool Performs { get; init; }

    private bool Decides => change.HasGuards || options.Decides || options.IfAbsent || options.IfMatch is not null;

    private bool HasTag => _ifMatch is not (null or "*");

    public static async Task<Written<JsonElement>> RunAsync(
        IGossipCluster client, DataKey key, TypedChange change, WriteOptions options, CancellationToken cancel)
    {
        // Only an atomic bucket has unique indexes, which must see a computed member in the same write.
        var refreshes = change is { Logic: ClassLogic.Computes, OnlyAdds: true } && !await AtomicTypes.HasAsync(client, key, cancel);
        var update = new TypedUpdate(client, key, change, options) { Performs = change.Logic != ClassLogic.None && !refreshes };
        var changing = update.RunAsync(cancel);
        return await (refreshes ? new ComputedRefresh(client, key, change).AfterAsync(changing, options, cancel) : changing);
    }

    protected override Task<Written<JsonElement>> SendOptimisticAsync(CancellationToken cancel) =>
        SendAsync(change.Optimistic(replaces: true), cancel);

    protected override async Task<IReadOnlyList<FittedChange>> FitAsync(StepForm form, CancellationToken cancel)
    {
        var reading = new ReadOptions { Decides = ReadsLatest, AtLeast = ReadsLatest ? null : options.Context, Timeout = options.Timeout };
        var read = await ReadAsync(key, reading, cancel);
        if (read is null) change.RequireNoRead();

        var stored = DocumentIn(read);
        var fitted = Fit(change);
        var renames = fitted.ForeignNames.Count > 0 && await AtomicTypes.HasAsync(Client, key, cancel);
        if (stored is not null && (Performs || renames)) fitted = new PerformedChange(change, stored, Fit) { Renames = renames }.Run();
        if (form == StepForm.Older) return [fitted];

        // The document may be created before the steps arrive.
        if (Performs && read is not null && stored is null) fitted = fitted with { NeedsDocument = true };
        if (!Decides) fitted.Repair?.CheckLocally();

        if (fitted.NeedsDocument) fitted.Expect(read!.Value);
        foreach (var pointer in fitted.ForeignNames) fitted.Steps.ExpectPresent(pointer);
        var hasChecks = fitted.NeedsDocument || fitted.ForeignNames.Count > 0;
        if (hasChecks && !Decides && !fitted.MustDecide) fitted.Steps.CheckLocally();
        return [fitted with { RestsOnValues = fitted.RestsOnValues || hasChecks }];

        FittedChange Fit(TypedChange steps) =>
            new ChangeFitter(stored, change.Json) { IsRepeatable = IsRepeatable && !HasTag }.Fit(steps, replaces: form == StepForm.Current);
    }

    protected override async Task<Written<JsonElement>> SendFittedAsync(IReadOnlyList<FittedChange> changes, CancellationToken cancel)
    {
        if (changes[0].Repair is { } repair) await RepairAsync(repair, cancel);
        return await SendAsync(changes[0].Steps, cancel);
    }

    private Task<Written<JsonElement>> SendAsync(DocumentSteps steps, CancellationToken cancel)
    {
        if (IsRepeatable) steps.Receipt = change.Receipt;
        var writing = options with { IdempotencyKey = Id, IfMatch = _ifMatch };
        return OlderNodes.SendAsync(Client, [steps], formOf => WholeObjects.EditAsync(Client, key, formOf(steps), writing, cancel));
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
