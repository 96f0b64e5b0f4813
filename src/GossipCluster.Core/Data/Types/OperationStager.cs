using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>Builds the delta of an operation: the items that it adds, and those that it supersedes. For one write at a time.</summary>
/// <remarks>The operation moves the <see cref="Cursor"/> through the key. The other parts apply to the items at its place.</remarks>
public sealed class OperationStager
{
    // How many adds of one element, or enables of one flag, are kept side by side until they are settled.
    private const int UnsettledMax = 16;

    private readonly ReplicaTable _table;
    private readonly DeltaBuilder _delta;
    private readonly DotSet.Builder _stable;
    private readonly DotSet.Builder _stagedClock;
    private readonly ShareRules _rules;
    private readonly ExpiryStaging _expiry;
    private WriteContext _context;
    private DotSet _unseen = DotSet.Empty;
    private RemoveStaging? _removes;
    private SeenShares? _seen;
    private bool _omitsPresence;

    /// <summary>Only reads the two clocks: the durable and staged dots, and those that every primary is known to have had.</summary>
    internal OperationStager(
        ReplicaTable table, DeltaBuilder delta, SettledItems settled, DotSet.Builder stagedClock, DotSet.Builder stable, ShareRules rules)
    {
        _stagedClock = stagedClock;
        _rules = rules;
        (_table, _delta, Settled, _stable) = (table, delta, settled, stable);
        Cursor = new KeyCursor(table);
        Writer = new ItemWriter(Cursor, delta);
        Ids = new IdStaging(Cursor, Writer, settled);
        Shares = new ShareStaging(Cursor, Writer, settled, table, rules);
        Subtotals = new SubtotalStaging(Cursor, Writer, settled, table);
        _expiry = new ExpiryStaging(Cursor, Writer, Ids, delta, stagedClock);
    }

    /// <summary>Where in the key the operation is.</summary>
    public KeyCursor Cursor { get; }

    /// <summary>The bytes that the guards and selectors of all edits so far have read.</summary>
    public long GuardBytes { get; set; }

    /// <summary>Adds items at the cursor.</summary>
    public ItemWriter Writer { get; }

    /// <summary>Handles the id of a write that its client may repeat.</summary>
    public IdStaging Ids { get; }

    internal ShareStaging Shares { get; }

    internal SubtotalStaging Subtotals { get; }

    /// <summary>Knows which writes can no longer be repeated.</summary>
    public SettledItems Settled { get; }

    /// <summary>Supersedes items at the cursor.</summary>
    public RemoveStaging Removes =>
        _removes ??= new(Cursor, Writer, Ids, _expiry, NewReset(_seen, _context.Observed), _delta, _context.Observed, _unseen, Slicer)
        {
            OwnNotes = TypeDefinition.Of(Type).OwnRemoves?.NewRemoveNotes(this, _delta, _stagedClock),
        };

    /// <summary>The data type of the key.</summary>
    internal DataType Type { get; private set; }

    /// <summary>True if the write is part of a decision.</summary>
    public bool Decides { get; private set; }

    /// <summary>What the replica knows about the write.</summary>
    public ref readonly WriteContext Context => ref _context;

    /// <summary>Pauses long operations.</summary>
    public Slicer Slicer { get; private set; } = Slicer.Unlimited;

    /// <summary>Adds the effect of a validated operation to the delta.</summary>
    /// <param name="tree">The items of the key, including staged ones.</param>
    /// <param name="type">The type of the datum.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="context">The time, the client's context and whether removes are allowed.</param>
    /// <param name="self">The dots of this replica.</param>
    /// <param name="unseen">What the client has observed and this replica has not.</param>
    /// <param name="slicer">Pauses a large operation.</param>
    /// <param name="notes">The notes of these items at this time, if the caller has read them.</param>
    /// <returns>Null, or why the operation is refused. The content of the delta is then void.</returns>
    public Sliced<OperationError?> Stage(
        ItemTree tree, DataType type, Operation operation, in WriteContext context, DotSource self, DotSet unseen, Slicer slicer,
        KeyNotes? notes = null)
    {
        if (operation.WithoutConditions() is not Operation.Replace replace)
            return Begin(tree, type, operation, context, self, unseen, slicer, notes);
        if (type != DataType.Limit) return Begin(tree, type, operation, replace.WithExpiry(context), self, unseen, slicer, notes);

        // The old limit ends, and the new one begins at that moment as if the key were empty.
        var (_, timed) = LimitStaging.WithExpiry(replace, context with { Id = null });
        var ended = Begin(tree, type, Operation.Delete.Instance, timed, self, unseen, slicer, notes).GetResult();
        if (ended is { Problem: not OperationProblem.NotPresent }) return ended;
        var after = replace.WithExpiry(timed with { Now = DateTimeOffset.FromUnixTimeMilliseconds(Writer.Life.Until) });
        return Begin(tree: default, type, replace, after, self, unseen, slicer, notes: null);
    }

    private Sliced<OperationError?> Begin(
        ItemTree tree, DataType type, Operation operation, in WriteContext context, DotSource self, DotSet unseen, Slicer slicer,
        KeyNotes? notes)
    {
        (Type, _context, _unseen, Slicer, _removes) = (type, context, unseen, slicer, null);
        var deletesLimit = type == DataType.Limit && operation is Operation.Delete;
        if (type == DataType.Limit)
        {
            (operation, _context) = LimitStaging.WithExpiry(operation, context);
            if (operation is Operation.Touch && RefuseRemoves(type) is { } unsynced) return unsynced;
        }

        // The retry of a remove does not create a key again that was deleted meanwhile.
        _omitsPresence = context.OmitsPresence || (context.Id is not null && _context.Observed is not null && operation.OnlyRemoves);
        var (now, timeToLive) = (context.Now.ToUnixTimeMilliseconds(), _context.TimeToLive.GetValueOrDefault());
        var root = tree.IsEmpty ? ItemPath.RootOf(type, canExpire: timeToLive.Default is not null) : tree.RootByte;
        Cursor.Start(tree, notes ?? KeyNotes.Of(tree, _table, now), root, self);
        Writer.Start(_expiry.Start(type, timeToLive, now, deletesLimit));
        Decides = operation is Operation.Conditional;
        Ids.Start(Decides ? null : context.Id);
        if (Decides) return operation.Stage(this);
        var isNoted = operation is not (Operation.ChangeLimit or Operation.Increment) && Ids.IsNoted();
        return isNoted ? RefuseOtherThanNoted(operation) : Stage(operation);
    }

    /// <summary>Begins the notes of a reset.</summary>
    /// <param name="seen">What the client has read of shares.</param>
    /// <param name="observed">The clock of the client's context; null if the reset sees what this replica has.</param>
    internal ResetStaging NewReset(SeenShares? seen, DotSet? observed) =>
        new(Cursor, Writer, _table, _stagedClock, _rules, _context with { Observed = observed }, observed is null ? null : seen);

    /// <summary>Forgets the last key, which may be large and deleted.</summary>
    internal void Release()
    {
        _removes = null;
        Cursor.Release();
        Writer.Payload.Release();
    }

    /// <summary>Counts the work for one element of this size. Awaiting the result may pause.</summary>
    public Slicer.Pause Visit(int bytes) => Slicer.Visit(Slicer.LookupBytes + bytes);

    /// <summary>Returns an error if this replica cannot coordinate removes.</summary>
    internal OperationError? RefuseRemoves(DataType type) =>
        _context.MayRemove || _context.Observed is not null ? null : new OperationError(
            OperationProblem.NeedsState,
            "Nothing was removed: no primary that has the state of the key can be reached. Try again later.", type);

    /// <summary>Makes the key or field exist, even if the update leaves it empty.</summary>
    internal void EnsurePresence()
    {
        if (_omitsPresence) return;
        using var presence = Cursor.Enter(ItemPath.Presence);
        if (!Ids.IsDone() && !Cursor.Exists) AddMember();
    }

    /// <summary>Adds the item of an element, an enabled flag or an existing field, in place of those that were there.</summary>
    /// <remarks>
    /// An item with an id stays until the write is settled. If its write is applied again elsewhere, and one of the two is removed, the
    /// other one must not have taken the place of an add that nobody removed.
    /// </remarks>
    /// <param name="content">What a list or sorted set stores in the item. It must not begin with 0.</param>
    internal void AddMember(ReadOnlySpan<byte> content = default)
    {
        if (Ids.IsDone()) return;
        var unsettled = 0;
        foreach (ref readonly var item in Cursor.Items)
        {
            var id = WriteId.Of(item.Path, item.Payload);
            var isReplaced = id.IsEmpty ? Ids.Id is null : Settled.IsSettled(id) && _stable.Contains(_table[item.Slot], item.Counter);
            if (isReplaced) Writer.Supersede(item);
            else unsettled++;
        }

        // Too many to keep: note that they were replaced, as if a client had removed them.
        if (unsettled >= UnsettledMax) ReplaceAll();
        Ids.StartPayload(hasContent: !content.IsEmpty);
        Writer.Payload.WriteBytes(content);
        Writer.Add();
        if (unsettled >= UnsettledMax) Ids.NoteRemoved(isBelow: false, Slicer.Unlimited).GetResult();
    }

    private void ReplaceAll()
    {
        _delta.ForgetGroup();
        Writer.SupersedeAll();
        foreach (ref readonly var item in Cursor.Items)
        {
            if (!Cursor.IsKept(item)) Ids.Keep(WriteId.Of(item.Path, item.Payload));
        }
    }

    /// <summary>Sets <see cref="WriteContext.HasCondition"/> for the write that has begun.</summary>
    internal void NoteCondition() => _context = _context with { HasCondition = true };

    /// <summary>Stages the change of a write that has begun, with the expiry of its key.</summary>
    internal async Sliced<OperationError?> Stage(Operation operation)
    {
        _seen = operation.Seen;
        if ((await operation.Stage(this) ?? _removes?.Refusal) is { } refused) return refused;

        // If a remove were repeated, it would find nothing to remove, or something that was added since.
        // With a context it would change nothing, but a reset might be refused although it has taken effect.
        if (Ids.Id is not null && operation.Removes && (_context.Observed is null || _removes?.HasReset == true)) Ids.Add();
        if (operation is not Operation.Delete) _expiry.End(_context);
        return null;
    }

    /// <summary>Apart from registers and HyperLogLogs, only removes leave a note at the key. Increments are at the same place.</summary>
    private OperationError? RefuseOtherThanNoted(Operation operation)
    {
        if (!operation.Removes && operation is not Operation.Touch && Type is not (DataType.Register or DataType.Hll))
            return OperationError.IdReused(Type);
        using var note = Ids.Enter();
        return Ids.RefuseOther([], payload => payload);
    }
}
