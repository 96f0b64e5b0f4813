using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Modules;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The data that one node holds of one partition. A pure state machine for one thread at a time.</summary>
/// <remarks>
/// <code>
///  Stage(operation | record) -> batch being gathered --Seal--> batches in flight --Commit--> durable state
///                                                                  |
///                                                                  +-- Abort: discards everything that is not durable
/// </code>
/// Operations and joins are staged on top of the durable state and everything staged before. Reads, syncs and tokens use only the durable
/// state: rule 5 (durable before sent). Every change is a <see cref="Record"/>, so replaying the records gives the same state.
/// <para>
/// The central invariant follows from rule 1 (own dots) and rule 2 (clock = effect): the live items are a function of the clock. Two
/// replicas with equal clocks have equal items.
/// </para>
/// </remarks>
public sealed class Replica
{
    /// <summary>The highest priority that a key can have in a sync.</summary>
    public const int PriorityMax = 9;

    private readonly CleanupQueues _queues;
    private readonly IncomingTransfer _incoming;
    private readonly DeltaBuilder _delta;
    private readonly KeyJoin _join;
    private readonly LocalWrites _writes;
    private readonly MissingChanges _missing;
    private readonly DeltaPast _past;
    private readonly Rewrites _rewrites;

    /// <summary>Creates an empty replica.</summary>
    /// <param name="self">The id under which it assigns dots, starting at 1.</param>
    /// <param name="options">Its limits.</param>
    /// <param name="now">See <see cref="Now"/>. Without it, nothing expires.</param>
    public Replica(ReplicaId self, ReplicaOptions? options = null, Func<long>? now = null)
        : this(new PendingChanges(new DurableState(options ?? ReplicaOptions.Default), self), now ?? (static () => 0))
    {
    }

    private Replica(PendingChanges pending, Func<long> now)
        : this(pending, new CleanupQueues(), new IncomingTransfer(pending.Durable.Cold), now)
    {
    }

    private Replica(PendingChanges pending, CleanupQueues queues, IncomingTransfer incoming, Func<long> now)
    {
        (Durable, Pending, _queues, _incoming, Now) = (pending.Durable, pending, queues, incoming, now);
        var (delta, joiner) = (new DeltaBuilder(Table), new DeltaJoiner(Table));
        Settled = new SettledItems(Table, delta) { Features = Durable.Options.Features };
        (_delta, Ballots) = (delta, new Ballots(Durable, pending));
        Views = new AuditViews(Durable);
        Feed = new ReplicaFeed(Durable, now);
        Compactions = new Compactions(Durable, pending, Ballots, Feed);
        Repairs = new AuditRepairs(Durable, pending, queues);
        Snapshots = new ReplicaSnapshots(Durable, pending.Own, incoming, Compactions, now);
        Cooling = new Cooling(pending, queues, incoming, Views);
        LostRows = new LostRows(Durable, pending);
        OwnRecords = new OwnRecords(Durable, pending, queues, incoming, Settled, Views, Feed);
        _rewrites = new Rewrites(Durable, pending, queues, incoming, Compactions, Views, Feed);
        _join = new KeyJoin(Table, pending, queues);
        _writes = new LocalWrites(Durable, pending, _join, delta, Settled);
        Cleanup = new Cleanup(Durable, pending, queues, Settled, _writes, Feed, Views, now);
        Removed = new RemovedItems(Durable, _writes, delta);
        _missing = new MissingChanges(Durable, joiner);
        _past = new DeltaPast(Durable, joiner, Compactions);
    }

    /// <summary>The id under which this replica assigns dots.</summary>
    public ReplicaId Self => Pending.Own.Id;

    /// <summary>The time of this node's clock, in milliseconds since 1970 UTC, which decides what has expired.</summary>
    public Func<long> Now { get; }

    /// <summary>All dots that are durable here, live or superseded.</summary>
    public DotSet Clock => Durable.Clock.ToSet();

    /// <summary>The hash tree of the durable items in memory.</summary>
    public MerkleTree HashTree => Durable.HashTree;

    /// <summary>A hash that replicas with equal clocks share; 0 if keys are cold, because each replica cools other ones.</summary>
    internal UInt128 ComparableRoot => Durable.Keys.ColdCount == 0 ? HashTree.Root : 0;

    /// <summary>The number of keys, including deleted ones with notes about writes that may be repeated.</summary>
    public int KeyCount => Durable.Keys.Count;

    /// <summary>False if no durable key has a type that <see cref="WritePolicy.NeedsCensus"/>.</summary>
    public bool MayNeedCensus =>
        Catalog.Types.Any(type => type.Policy.NeedsCensus && Durable.Keys.HasHad(type.Type));

    /// <summary>For tests: the keys that exist in the durable state. Do not change the replica while you enumerate them.</summary>
    public IEnumerable<Key> Keys => Durable.Keys.Select(entry => entry.Key).Where(Has);

    /// <summary>The approximate memory that items and log take, in bytes.</summary>
    public long HeldBytes => Durable.Keys.Bytes + Log.Bytes;

    /// <summary>The approximate memory that the durable keys and their indexes take.</summary>
    public long KeyBytes => Durable.Keys.Bytes + Durable.IndexBytes;

    /// <summary>The approximate memory of what waits for peers or for the disk: log, incoming transfer and pending batches.</summary>
    public long QueuedBytes => Log.HeapBytes + _incoming.Bytes + Pending.HeapBytes;

    /// <summary>The memory that items and log would take if no key were packed.</summary>
    public long UnpackedBytes => Durable.Keys.UnpackedBytes + Log.Bytes;

    /// <summary>True if something is staged that is not durable yet.</summary>
    public bool HasPending => Pending.LastNumber is not null;

    /// <summary>The number of records in the batch being gathered. It does not change if a staged record contained nothing new.</summary>
    public int GatheredCount => Pending.Gathering.RecordCount;

    /// <summary>The transfer that is being received, and the first of its places that is not durable here; null if there is none.</summary>
    public (ulong Transfer, int NextKey)? Incoming => _incoming.Progress;

    /// <summary>What is on disk.</summary>
    public DurableState Durable { get; }

    internal PendingChanges Pending { get; }

    internal SettledItems Settled { get; }

    internal Ballots Ballots { get; }

    /// <inheritdoc cref="PendingChanges.Voters"/>
    internal VoterState Voters => Pending.Voters;

    internal AuditViews Views { get; }

    internal ReplicaFeed Feed { get; }

    internal Compactions Compactions { get; }

    internal AuditRepairs Repairs { get; }

    internal ReplicaSnapshots Snapshots { get; }

    internal Cooling Cooling { get; }

    internal LostRows LostRows { get; }

    internal OwnRecords OwnRecords { get; }

    internal Cleanup Cleanup { get; }

    internal RemovedItems Removed { get; }

    /// <summary>The recent changes, for syncs.</summary>
    public DeltaLog Log => Durable.Log;

    /// <inheritdoc cref="LocalWrites.Workspaces"/>
    public FeatureList<IWorkspace> Workspaces => _writes.Workspaces;

    /// <summary>The replica ids of the slots.</summary>
    public ReplicaTable Table => Durable.Table;

    /// <summary>Its limits, and what features have added.</summary>
    public ReplicaOptions Options => Durable.Options;

    internal Slicer Staging => Pending.Slicer;

    /// <summary>Gives the state of a replica that was just rebuilt from disk to one that knows the time. Use only the result.</summary>
    public Replica WithTime(Func<long> now) => new(Pending, _queues, _incoming, now);

    /// <summary>Stages an operation: validates it, assigns its dots and adds its delta to the batch being gathered.</summary>
    /// <exception cref="InvalidOperationException">A change of the whole replica is pending.</exception>
    public StageResult Stage(DataType type, Key key, Operation operation, in WriteContext context) =>
        Stage(type, key, operation, context, Slicer.Unlimited).GetResult();

    /// <inheritdoc cref="Stage(DataType, Key, Operation, in WriteContext)"/>
    internal Sliced<StageResult> Stage(DataType type, Key key, Operation operation, in WriteContext context, Slicer slicer) =>
        _writes.Stage(type, key, operation, context, slicer);

    /// <summary>Stages a record from a peer or from this replica's log. A record with nothing new changes nothing.</summary>
    /// <returns>False if the bytes are malformed or the record is refused, see <paramref name="error"/>.</returns>
    /// <exception cref="InvalidOperationException">This record or a pending one needs a batch of its own.</exception>
    public bool Stage(Record record, out WireError error)
    {
        // In one step, a rewrite would hold several copies of a large key.
        var slicer = record.Kind is RecordKind.TransferEnd or RecordKind.IdCompaction ? new Slicer(Options.SliceBytes) : Slicer.Unlimited;
        var work = Stage(record, slicer);
        while (slicer.IsPaused) slicer.RunSlice();

        var refused = work.GetResult();
        error = refused ?? default;
        return refused is null;
    }

    /// <summary>Like <see cref="Stage(Record, out WireError)"/>, in slices. Returns null, or why the record is refused.</summary>
    internal Sliced<WireError?> Stage(Record record, Slicer slicer)
    {
        Pending.RequireOpen();
        return record.Kind switch
        {
            RecordKind.Delta => Delta.TryRead(record.Bytes, Table, Durable.Keys, out var delta, out var error)
                ? _join.Join(delta, slicer) : (WireError?)error,
            RecordKind.JoinedDelta => JoinedDelta.TryRead(record.Bytes, Table, Durable.Keys, out var joined, out var error)
                ? _join.Join(joined, slicer) : (WireError?)error,
            RecordKind.KeyStates => _join.JoinStates(record, slicer),
            RecordKind.RowRepair => _join.ReplaceRow(record, slicer),
            RecordKind.TransferChunk => _incoming.Stage(record, Table, Pending, slicer),
            RecordKind.TransferEnd or RecordKind.IdCompaction => _rewrites.Stage(record, slicer),
            RecordKind.AuditRepair => Repairs.Replay(record, slicer),
            RecordKind.Ballot => Ballots.Replay(record),
            RecordKind.Voters => Pending.ReplayVoters(record),
            _ => OwnRecords.Stage(record),
        };
    }

    /// <inheritdoc cref="Drafts"/>
    internal Drafts NewDrafts(ReplicaId id) => new(this, id, _delta);

    /// <summary>Closes the batch being gathered and starts the next one. The caller writes the batch to disk, then commits it.</summary>
    public Batch Seal()
    {
        var batch = Pending.Seal();
        _writes.Release();
        return batch;
    }

    /// <summary>Applies a batch that is now durable.</summary>
    /// <exception cref="InvalidOperationException">The batch is not the oldest one in flight.</exception>
    public void Commit(Batch batch)
    {
        if (batch.IsEmpty) return;
        Pending.Remove(batch);
        foreach (var (key, (before, tree, hashDifference)) in batch.Changes)
        {
            Views.Keep(key);
            Durable.Thaw(key, before);
            var deleted = tree.IsEmpty ? Durable.TreeOf(key) : default;
            Durable.Put(key, tree);
            Durable.HashTree.Add(key.Hash, hashDifference);
            if (tree.IsEmpty) Cleanup.NoteDeleted(key, deleted);
            Feed.NoteChange(key, tree);
        }

        foreach (var entry in batch.LogEntries)
        {
            Durable.AddDots(entry);
            Feed.NoteDots(entry, batch);
        }

        if (batch.Chunks is { } chunks) _incoming.Keep(chunks);
        if (batch.Ballots is { } ballots) foreach (var (type, ballot) in ballots) Durable.Ballots[type] = ballot;
        if (batch.Voters is { } voters) Durable.Voters = voters;
        batch.RunAlone();
    }

    /// <summary>Discards everything that is pending. Call it only if nothing of it became durable; if in doubt, read the log.</summary>
    public void Abort()
    {
        Cleanup.RecallPending();
        Pending.Abort();
        _incoming.Abort();
    }

    /// <summary>Returns true if the key exists in the durable state.</summary>
    public bool Has(Key key) => ValueReader.Exists(Durable.TreeOf(key), Table, Now());

    /// <summary>Returns the durable value of a key; null if the key does not exist.</summary>
    public DataValue? Read(Key key)
    {
        var items = Durable.ForWholeRead(Durable.TreeOf(Durable.HomeOf(key)), Now());
        return ValueReader.Read(items, Table, Now());
    }

    /// <inheritdoc cref="LocalWrites.RunReads"/>
    internal Sliced<StageResult> RunReads(Key key, Procedure procedure, in WriteContext context, Slicer slicer) =>
        _writes.RunReads(key, procedure, context, slicer);

    /// <summary>Returns the durable state of a key, to be read later on the thread that owns the replica. O(1).</summary>
    public KeySnapshot SnapshotOf(Key key) => new(this, key, Durable.TreeOf(key), Clock);

    /// <summary>Returns the state of one key for a reader, which joins it with other states in a <see cref="KeyReader"/>.</summary>
    public Record StateOf(Key key) => SnapshotOf(key).State;

    /// <summary>True if a key is so large that it is read in slices.</summary>
    internal bool IsLarge(Key key) => Durable.EntryOf(Durable.HomeOf(key)).ByteCount >= Options.LargeKeyBytes;

    /// <summary>Translates dots to their current names on this replica. Dots from other replicas may have older names.</summary>
    public DotSet Resolve(DotSet dots) => Table.Resolve(dots);

    /// <summary>True if everything in the clock of another replica is durable here.</summary>
    public bool HasAll(DotSet clock) => Clock.Dominates(Resolve(clock));

    /// <inheritdoc cref="ShareGaps.MaySkipShare"/>
    internal bool MaySkipShare(Record record) => ShareGaps.MaySkipShare(record, Table, Pending);

    /// <inheritdoc cref="MissingChanges.Of"/>
    public SyncAnswer Missing(DotSet peer, int bytesMax) => Missing(peer, bytesMax, Slicer.Unlimited).GetResult();

    /// <inheritdoc cref="MissingChanges.Of"/>
    internal Sliced<SyncAnswer> Missing(DotSet peer, int bytesMax, Slicer slicer) => _missing.Of(peer, bytesMax, slicer);

    /// <inheritdoc cref="MissingChanges.StateOf"/>
    public Record? RepairOf(Key key, DotSet peer) => _missing.StateOf(key, peer);

    /// <summary>Like <see cref="RepairOf"/>, also for a peer that lacks no dot of the key.</summary>
    internal Record? ReplacementOf(Key key, DotSet peer) => _missing.StateOf(key, peer, isAlwaysNeeded: true);

    /// <inheritdoc cref="DeltaPast.TryFind"/>
    public bool TryPast(Delta delta, DotSet known, List<Record> past, PastLimit? limit = null) =>
        _past.TryFind(delta.Key, delta, known, past, limit);

    /// <inheritdoc cref="DeltaPast.TryFind"/>
    public bool TryPast(Key key, DotSet known, List<Record> past, PastLimit? limit = null) =>
        _past.TryFind(key, null, known, past, limit);

    /// <inheritdoc cref="DeltaPast.AddPending"/>
    internal void AddPending(List<LogEntry> pending, List<Record> records) => _past.AddPending(pending, records);

    /// <inheritdoc cref="DeltaPast.IsKnownTo"/>
    public bool HasWithPast(Key key, Delta? delta, DotSet peer, DotSet? elsewhere = null) => _past.IsKnownTo(key, delta, peer, elsewhere);

    /// <inheritdoc cref="DeltaLog.Trim"/>
    public void Trim(DotSet knownToAll) => Log.Trim(Clock.Intersect(knownToAll));

    /// <inheritdoc cref="ReplicaSnapshots.Freeze"/>
    public FrozenReplica Freeze(ulong transfer) => Snapshots.Freeze(transfer);
}
