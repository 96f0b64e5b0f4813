using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Turns the operations that this replica coordinates into deltas, and stages them.</summary>
public sealed class LocalWrites
{
    // More counters than one delta can use. Only a faulty or hostile peer can bring a counter so close to the limit.
    private const long CountersLeftMin = 1 << 24;

    private readonly DurableState _durable;
    private readonly PendingChanges _pending;
    private readonly KeyJoin _join;
    private readonly DeltaBuilder _delta;
    private readonly OperationStager _stager;
    private bool _hasUsedBuffers;

    internal LocalWrites(DurableState durable, PendingChanges pending, KeyJoin join, DeltaBuilder delta, SettledItems settled)
    {
        (_durable, _pending, _join, _delta) = (durable, pending, join, delta);
        _stager = new OperationStager(durable.Table, delta, settled, pending.Clock, durable.Log.Stable, durable.Options.ShareRules);
        _stager.Ids.Limits = durable.Options.Limits;
    }

    internal FeatureList<IWorkspace> Workspaces { get; private set; } = new();

    /// <summary>The replica without its staged changes.</summary>
    public DurableState Durable => _durable;

    /// <summary>The changes that are not durable yet.</summary>
    public PendingChanges Pending => _pending;

    /// <summary>The dots that the next delta gets.</summary>
    public DotSource Dots => _pending.Own.Source;

    /// <inheritdoc cref="OperationStager.GuardBytes"/>
    internal long GuardBytes => _stager.GuardBytes;

    /// <summary>True if nothing was added to the delta since <see cref="Start"/>.</summary>
    internal bool IsDeltaEmpty => _delta.IsEmpty;

    private int ReplacementBytesMax => _durable.Options.Limits.ForReplacement().OperationBytesMax;

    internal Sliced<StageResult> Stage(DataType type, Key key, Operation operation, in WriteContext context, Slicer slicer)
    {
        var tree = Start(key, operation.WithoutConditions() is Operation.Replace ? ReplacementBytesMax : int.MaxValue);
        var own = _pending.Own;
        var invalid = context.IsValidated ? null : OperationValidator.Check(type, operation, _durable.Options.Limits);
        if ((invalid ?? Contradiction(key, tree, type, operation)) is { } error) return new StageResult(null, error, null);

        // Plain adds, increments and assignments ignore the context.
        var definition = TypeDefinition.Of(type);
        var isObserving = context.Observed is not null
            && (operation.Removes || operation is Procedure || definition.Policy.WritesAfterBarrier);
        var observed = isObserving ? _durable.Table.Resolve(context.Observed!) : null;
        var missing = observed is null ? DotSet.Empty : _pending.Unseen(observed);
        if (!missing.IsEmpty && !context.AcceptsUnseen)
        {
            const string NotSeen = "This replica does not yet have everything that the context refers to. Try again.";
            return new StageResult(null, new OperationError(OperationProblem.ContextNotSeen, NotSeen, type), missing);
        }

        if (own.Next > DotSet.CounterMax - CountersLeftMin)
        {
            const string UsedUp = "This node has used up its counters. Restart the node to give it a new id.";
            return new StageResult(null, new OperationError(OperationProblem.TooLarge, UsedUp, type), null);
        }

        if (definition.Policy.WritesAfterBarrier) missing = DotSet.Empty;
        if (definition.OwnRemoves is { } removes) observed = removes.LimitOfRemoves(observed, _stager);
        var building = operation is Procedure procedure
            ? procedure.Stage(this, key, tree, context, slicer)
            : WithoutResult(_stager.Stage(tree, type, operation, context with { Observed = observed }, own.Source, missing, slicer));
        var staging = StageWhenBuilt(building, type, key, tree, slicer);
        return operation is Procedure concluding ? concluding.Conclude(this, key, staging, context) : staging;
    }

    /// <summary>Runs a procedure that only reads, on the durable state of a key. Stages nothing, and may be called at any time.</summary>
    /// <remarks>The caller must have waited for <see cref="WriteContext.Observed"/>. After a pause it still reads the same state.</remarks>
    internal Sliced<StageResult> RunReads(Key key, Procedure procedure, in WriteContext context, Slicer slicer)
    {
        var tree = _durable.TreeOf(key);
        if (Contradiction(key, tree, procedure.Type!.Value, procedure) is { } error) return new StageResult(null, error, null);
        return procedure.Read(this, key, tree, context, slicer);
    }

    /// <summary>Returns the workspace of a kind of procedure, and creates it for the first one.</summary>
    public T Workspace<T>(Func<DurableState, DeltaBuilder, OperationStager, T> create)
        where T : class, IWorkspace
    {
        if (Workspaces.Find<T>() is { } known) return known;

        var workspace = create(_durable, _delta, _stager);
        Workspaces = Workspaces.With(workspace);
        return workspace;
    }

    /// <inheritdoc cref="IWorkspace.ForgetIdle"/>
    internal void ForgetIdle(long now)
    {
        foreach (var workspace in Workspaces.All) workspace.ForgetIdle(now, _pending.TreeOf);
    }

    /// <summary>Starts a delta, and returns the staged items of its key.</summary>
    internal ItemTree Start(Key key, int bytesMax = int.MaxValue)
    {
        _pending.RequireOpen();
        _delta.Start(_pending.Own.Slot, bytesMax);
        _hasUsedBuffers = true;
        return _pending.TreeOf(key);
    }

    /// <summary>Stages what was added to the delta since <see cref="Start"/>; null if that is nothing.</summary>
    internal async Sliced<Delta?> End(Key key, ItemTree tree, Slicer slicer)
    {
        if (_delta.IsEmpty) return null;
        var delta = _delta.Build(key, _pending.Own.Next);
        _pending.Own.Use(delta.Last);
        await _join.Join(delta, tree, slicer);
        return delta;
    }

    /// <summary>Frees large buffers. A node has many replicas, and each would keep as much memory as its largest write needed.</summary>
    internal void Release()
    {
        if (!_hasUsedBuffers) return;
        _hasUsedBuffers = false;
        _delta.Release();
        _stager.Release();
        foreach (var workspace in Workspaces.All) workspace.Release();
    }

    private static async Sliced<StageResult> WithoutResult(Sliced<OperationError?> building) => new(null, await building, null);

    private async Sliced<StageResult> StageWhenBuilt(Sliced<StageResult> building, DataType type, Key key, ItemTree tree, Slicer slicer)
    {
        var built = await building;
        var error = built.Error;
        if (_durable.Options.Limits.IsHuge(tree) && _delta.ByteCount > ReplacementBytesMax) error ??= OperationError.TooManyNotes();
        if (_delta.IsTooLarge) error ??= OperationError.TooLarge($"The value takes more than {ReplacementBytesMax} bytes in a key.", type);
        if (error is not null || _delta.IsEmpty) return built with { Error = error };
        _delta.SupersedeVoid(_pending.Own.Void);
        _pending.Own.Void = DotSet.Empty;
        var isIdDropped = _stager.Ids.IsDropped;
        return new StageResult(await End(key, tree, slicer), null, null) { Result = built.Result, IsIdDropped = isIdDropped };
    }

    private OperationError? Contradiction(Key key, ItemTree tree, DataType type, Operation operation)
    {
        if (tree.IsEmpty || operation is Operation.Delete) return null;
        if (tree.Type is var actual && actual != type)
        {
            var sentence = $"The key holds a {actual.ToString().ToLowerInvariant()}, not a {type.ToString().ToLowerInvariant()}.";
            return new OperationError(OperationProblem.WrongType, sentence, actual);
        }

        var limits = _durable.Options.Limits;
        if (tree.ByteCount <= limits.KeyBytesMax) return null;
        if (limits.IsHuge(tree) && operation is Operation.Conditional { ComparesValue: true })
            return OperationError.TooLarge($"The key has {tree.ByteCount} bytes, which is too much to have an ETag.", type);

        // Refuse only operations that add to the key, so that a key that is too large can still be made smaller.
        var bytesMax = limits.BytesMaxOf(key, type);
        var isAllowed = tree.ByteCount <= bytesMax || operation.FitsFullKey;
        return isAllowed ? null : OperationError.KeyTooLarge(tree.ByteCount, bytesMax, type);
    }
}
