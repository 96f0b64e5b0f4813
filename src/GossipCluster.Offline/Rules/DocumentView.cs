using System.Text.Json.Nodes;
using GossipCluster.Client;
using GossipCluster.Offline.Protocol;

namespace GossipCluster.Offline.Rules;

/// <summary>The steps of the outbox for one document, and what they make of the confirmed document.</summary>
/// <remarks>
/// The view ignores guards, because only the cluster refuses a change, and then as a whole. It skips a step that no longer fits.
/// Each download runs the steps again. They are summed up in blocks, so that this stays cheap after weeks of increments.
/// </remarks>
internal sealed class DocumentView
{
    private const int BlockIdsMax = 512;

    // A long outbox has many documents with few steps. Keeping their results would cost more than computing them.
    private const int UncachedStepsMax = 4;

    private readonly SortedList<long, Block> _blocks = new(capacity: 1);
    private List<long>? _numberings;
    private List<long>? _deletes;
    private int _stepCount;
    private bool _isCached;
    private JsonObject? _cached;
    private Origins? _origins;

    public bool IsEmpty => _stepCount == 0;

    public long OldestId => _blocks.GetValueAtIndex(0).OldestId;

    /// <summary>The ids of the changes that create the document, in order.</summary>
    public List<long> Creations { get; } = [];

    /// <summary>The ids of the changes that store the whole document, in order. That includes the creations.</summary>
    public List<long> Puts { get; } = [];

    /// <summary>The document as the last query has seen it; null if it may have changed since.</summary>
    public byte[]? Searched { get; set; }

    /// <summary>The id of the last change that deletes the document; 0 if there is none.</summary>
    public long LastDelete => _deletes is [.., var last] ? last : 0;

    /// <summary>Adds a step of the newest change.</summary>
    public void Add(long id, Step step)
    {
        _blocks.TryAdd(id / BlockIdsMax, new Block());
        _blocks[id / BlockIdsMax].Add(id, step);
        _stepCount++;
        Searched = null;
        if (step.Kind == StepKind.Create) Creations.Add(id);
        if (step.Kind is StepKind.Create or StepKind.Put || step.StoresWhole) Puts.Add(id);
        if (step.Kind == StepKind.Delete) _deletes = [.. _deletes ?? [], id];
        if (step.Kind == StepKind.Number) _numberings = [.. _numberings ?? [], id];
        if (step.OnlyDefaults) return;

        _origins?.Apply(id, step);
        if (!_isCached) return;

        var draft = new DocumentDraft(_cached);
        draft.Apply(step, checksGuards: false);
        _cached = draft.Document;
    }

    /// <summary>Removes the steps of a change.</summary>
    public void Strike(long id)
    {
        var block = _blocks[id / BlockIdsMax];
        _stepCount -= block.Strike(id);
        if (block.IsEmpty) _blocks.Remove(id / BlockIdsMax);
        Creations.RemoveAll(creation => creation == id);
        Puts.RemoveAll(put => put == id);
        _deletes?.RemoveAll(delete => delete == id);
        _numberings?.RemoveAll(numbering => numbering == id);
        Invalidate();
    }

    public bool Has(Step step) => _blocks.Values.Any(block => block.Has(step));

    public bool AwaitsNumber() => _numberings is [_, ..];

    public void Invalidate()
    {
        _isCached = false;
        _cached = null;
        _origins = null;
        Searched = null;
    }

    /// <summary>The document with all steps. A caller that changes it must undo that.</summary>
    public JsonObject? Over(Func<JsonObject?> confirmed)
    {
        if (_isCached) return _cached;

        var draft = new DocumentDraft(confirmed());
        foreach (var block in _blocks.Values) block.ApplyTo(draft);
        _isCached = _stepCount > UncachedStepsMax;
        if (_isCached) _cached = draft.Document;
        return draft.Document;
    }

    /// <summary>Only a new edit inside an object or an element needs this, so reads do not pay for it.</summary>
    public Origins OriginsOver(Func<JsonObject?> confirmed)
    {
        if (_origins is not null) return _origins;

        var origins = new Origins(confirmed());
        foreach (var block in _blocks.Values) block.ApplyTo(origins);
        if (_stepCount > UncachedStepsMax) _origins = origins;
        return origins;
    }

    private sealed class Block
    {
        private readonly List<(long Id, Step Step)> _steps = new(capacity: 1);
        private Lazy<Step?>? _summary;

        public bool IsEmpty => _steps.Count == 0;

        public long OldestId => _steps[0].Id;

        private IEnumerable<(long Id, Step Step)> Shown => _steps.Where(entry => !entry.Step.OnlyDefaults);

        public void Add(long id, Step step)
        {
            _summary = null;
            _steps.Add((id, step));
        }

        public bool Has(Step step) => _steps.Exists(entry => entry.Step == step);

        public int Strike(long id)
        {
            _summary = null;
            return _steps.RemoveAll(entry => entry.Id == id);
        }

        public void ApplyTo(DocumentDraft draft)
        {
            if (Summary() is { } summary)
            {
                // If the summary finds no document, none of its steps would.
                var refusal = draft.Apply(summary, checksGuards: false);
                if (refusal is null or { Error: Problem.NotFound }) return;
            }

            foreach (var (_, step) in Shown) draft.Apply(step, checksGuards: false);
        }

        public void ApplyTo(Origins origins)
        {
            var assigns = _steps.Exists(entry => entry.Step.Assigned is not null);
            if (!assigns && Summary() is { } summary && origins.TryApply(summary)) return;

            foreach (var (id, step) in Shown) origins.Apply(id, step);
        }

        private Step? Summary()
        {
            if (_steps.Count > 1) _summary ??= new Lazy<Step?>(() => StepSummary.Of([.. Shown.Select(entry => entry.Step)]));
            return _summary?.Value;
        }
    }
}
