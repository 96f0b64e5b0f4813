using System.Text.Json;
using System.Text.Json.Nodes;
using GossipCluster.Client.Differences;

namespace GossipCluster.Client;

/// <summary>Fits the changes that one transaction makes to one document, each to the result of those before it.</summary>
/// <param name="read">The document, which can be missing. Null if the application may only write.</param>
internal sealed class BatchedDocument(JsonElement? read)
{
    private readonly List<FittedChange> _earlier = [];
    private JsonObject? _start = read is { ValueKind: JsonValueKind.Object } stored ? JsonObject.Create(stored) : null;
    private ChangeFitter? _fitter;

    // False once the steps cannot fail for another stored document: it is checked already, or the transaction has replaced it.
    private bool _needsCheck = read is not null;

    /// <inheritdoc cref="ChangeFitter.IsRepeatable"/>
    public bool IsRepeatable { get; init; }

    /// <summary>Takes a put, or with null a delete.</summary>
    public void Replace(JsonObject? document)
    {
        _start = document;
        _earlier.Clear();
        _fitter = null;
        _needsCheck = false;
    }

    public FittedChange Fit(TypedChange change)
    {
        if (read is null && _start is null) change.RequireNoRead();

        _fitter ??= NewFitter(Present(), change);
        var fitted = _fitter.Fit(change, replaces: false);
        var performs = change.Logic != ClassLogic.None || fitted.ForeignNames.Count > 0;
        if (performs && Present() is { } present)
        {
            fitted = new PerformedChange(change, present, steps => NewFitter(present, steps).Fit(steps, replaces: false))
            {
                Route = EditRoute.Transaction,
                Renames = true,
            }.Run();
            _fitter = null;
        }

        _earlier.Add(fitted);
        if (!performs || !_needsCheck) return fitted;

        _needsCheck = false;
        _earlier[0].Expect(read!.Value);
        return fitted with { NeedsDocument = true };
    }

    private ChangeFitter NewFitter(JsonObject? document, TypedChange change) => new(document, change.Json) { IsRepeatable = IsRepeatable };

    /// <summary>Null if it is missing or unknown, or if an earlier change does not fit, so that the transaction fails.</summary>
    private JsonObject? Present() => _start is null || _earlier is []
        ? _start
        : ReadBack.Apply(_start.DeepClone().AsObject(), _earlier.SelectMany(change => new[] { change.Repair, change.Steps }));
}
