using System.Buffers.Binary;
using System.IO.Hashing;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Paxos;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>A moment between two operations of a batch: so many deltas were drafted, and these dots were free.</summary>
public readonly record struct Savepoint(int DeltaCount, long NextCounter, DotSet VoidDots, int EventCount);

/// <summary>Runs operations on top of a replica's durable state without changing the replica. The result is a proposal.</summary>
/// <remarks>
/// Drafts have a replica id of their own. With the replica's id, a draft and a plain increment could both replace one share of a counter.
/// They share the replica's buffers, so it must stage nothing while an operation runs.
/// </remarks>
public sealed class Drafts
{
    private readonly Replica _replica;
    private readonly PendingChanges _changes;
    private readonly KeyJoin _join;
    private readonly LocalWrites _writes;
    private readonly DeltaBuilder _delta;
    private readonly Func<Key, ItemTree> _treeOf;
    private List<Delta> _deltas = [];
    private RecordPacker _packer = new();
    private long _discardedCount;

    internal Drafts(Replica replica, ReplicaId id, DeltaBuilder delta)
    {
        (_replica, _changes) = (replica, new PendingChanges(replica.Durable, id));
        _join = new KeyJoin(replica.Table, _changes, queues: null);
        _writes = new LocalWrites(replica.Durable, _changes, _join, delta, replica.Settled);
        _delta = delta;
        _treeOf = key => _changes.EntryOf(key).InMemory;
    }

    /// <summary>The durable dots at the start, and those of the operations since.</summary>
    public DotSet Clock => _changes.Clock.ToSet();

    /// <summary>The deltas of the batch so far.</summary>
    public IReadOnlyList<Delta> Deltas => _deltas;

    /// <summary>The present end of the drafts, to which they can be rolled back.</summary>
    public Savepoint Savepoint => new(_deltas.Count, _changes.Own.Next, _changes.Own.Void, Events.Count);

    /// <summary>What the drafts will report once they are chosen.</summary>
    public DraftedEvents Events { get; } = new();

    /// <inheritdoc cref="LocalWrites.Workspaces"/>
    public FeatureList<IWorkspace> Workspaces => _writes.Workspaces;

    /// <inheritdoc cref="OperationStager.GuardBytes"/>
    internal long GuardBytes => _writes.GuardBytes;

    /// <summary>The options of the replica.</summary>
    public ReplicaOptions Options => _replica.Options;

    /// <summary>The replica ids of the slots.</summary>
    public ReplicaTable Table => _replica.Table;

    /// <summary>The replica without the drafts.</summary>
    public DurableState Durable => _replica.Durable;

    /// <summary>Names the present draft. While the name stays the same, <see cref="Deltas"/> only grows.</summary>
    public (ReplicaId Proposer, long Number) Current => (_changes.Own.Id, _discardedCount);

    /// <summary>As good as a random id for the next delta, because no dot is used twice.</summary>
    public ulong HashOfNextDot
    {
        get
        {
            Span<byte> generation = stackalloc byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64LittleEndian(generation, _changes.Own.Id.Generation);
            return XxHash3.HashToUInt64(generation, seed: _changes.Own.Next);
        }
    }

    /// <summary>Returns a workspace, which is released whenever the draft ends or is rolled back.</summary>
    public T Workspace<T>()
        where T : class, IWorkspace, new() => _writes.Workspace(static (_, _, _) => new T());

    /// <summary>The size of a key's items.</summary>
    public int BytesOf(Key key) => _changes.EntryOf(key).ByteCount;

    /// <summary>The size that they had before the batch.</summary>
    public int DurableBytesOf(Key key) => _replica.Durable.EntryOf(key).ByteCount;

    /// <summary>The items of a key, with all drafted changes.</summary>
    public ItemTree TreeOf(Key key) => _changes.TreeOf(key);

    /// <summary>A key, with all drafted changes. This never reads the disk.</summary>
    public KeyEntry EntryOf(Key key) => _changes.EntryOf(key);

    /// <summary>True if a key has a value, even one that has expired.</summary>
    public bool HasValue(Key key) =>
        _changes.EntryOf(key) is var entry && (entry.Stub?.HasValue ?? ValueReader.Exists(entry.Value, _replica.Table, now: 0));

    /// <summary>Brings a cold key into the cache without blocking the shard, for the steps that follow at once.</summary>
    /// <exception cref="RowUnavailableException">The disk has failed. The drafter passes the request to another node.</exception>
    public async Sliced Load(Key key, Slicer slicer)
    {
        if (Durable.Keys.ColdCount > 0 && await _changes.Load(key, slicer) is null) throw new RowUnavailableException(key);
    }

    /// <inheritdoc cref="Aliases.NameOf"/>
    public Key NameOf(Key key) => Aliases.NameOf(key, _treeOf(key));

    /// <inheritdoc cref="Aliases.HomeOf"/>
    public Key HomeOf(Key name) => name.IsAtomic ? Aliases.HomeOf(name, _treeOf) : name;

    /// <summary>Makes a key the home of a name. The caller must keep the cycles of <see cref="Aliases"/> closed.</summary>
    internal async Sliced SetName(Key key, Key name, Slicer slicer)
    {
        var tree = _writes.Start(key);
        Aliases.Stage(_delta, key, tree, name);
        if (await _writes.End(key, tree, slicer) is { } delta) _deltas.Add(delta);
    }

    /// <summary>The size of the batch's deltas. Once this was asked, a large proposal is packed.</summary>
    public RecordPacker Measure()
    {
        while (_packer.Count < _deltas.Count) _packer.Add(_deltas[_packer.Count].ToRecord());
        return _packer;
    }

    /// <summary>One step of <see cref="KeyTable.Walk"/>, with the keys that the drafts have added. Some may not exist.</summary>
    public List<Key> Walk(ulong position, out ulong next)
    {
        var durable = _replica.Durable.Keys.Walk(position, out var range, out next).Select(entry => entry.Key);
        return [.. durable.Union(_changes.ChangedKeys.Where(range.Contains)).Where(key => KeyTable.PositionOf(key) >= position)];
    }

    /// <summary>Discards what was drafted after a savepoint. The earlier deltas of the batch are joined again.</summary>
    internal async Sliced RollBack(Savepoint to, Slicer slicer)
    {
        Events.Truncate(to.EventCount);
        if (to.DeltaCount == _deltas.Count) return;

        var kept = _deltas[..to.DeltaCount];
        Discard();
        _changes.FollowDurable();
        _changes.Own.Rewind(to.NextCounter, to.VoidDots);
        foreach (var delta in kept) await _join.Join(delta, _changes.TreeOf(delta.Key), slicer);
        _deltas = kept;
    }

    /// <summary>Begins a batch. Each earlier proposal must be durable in the replica, or ended for good.</summary>
    internal void Start()
    {
        var own = _changes.Own;
        Events.Clear();
        Discard();
        _changes.FollowDurable();

        // The next delta supersedes the dots of ended proposals, so that clocks have no gap.
        own.Void = own.Next > 1 ? _changes.Unseen(DotSet.Of(own.Id, 1, own.Next - 1)) : DotSet.Empty;
    }

    /// <summary>Deletes a key that has expired. Otherwise a later proposer with a slower clock would find it again.</summary>
    public async Sliced DeleteIfExpired(Key key, long now, Slicer slicer)
    {
        await Load(key, slicer);
        var (tree, table) = (_writes.Start(key), _replica.Table);
        if (tree.IsEmpty || !tree.CanExpire || ValueReader.Exists(tree, table, now) || !ValueReader.Exists(tree, table, now: 0)) return;

        if (_replica.Cleanup.Ends.FreshExpiryOf(key, tree, now) is { } expiry) Events.AddExpiry(expiry);
        await _replica.Settled.Evict(tree, slicer);
        if (await _writes.End(key, tree, slicer) is { } delta) _deltas.Add(delta);
    }

    /// <summary>Runs an operation. It sees the effects of those before it.</summary>
    internal async Sliced<StageResult> Run(DataType type, Key key, Operation operation, WriteContext context, Slicer slicer)
    {
        var result = await _writes.Stage(type, key, operation, context, slicer);
        if (result.Delta is { } delta) _deltas.Add(delta);
        if (result is { Error: null, Result.Events: { } events }) Events.Add(events);
        return result;
    }

    /// <inheritdoc cref="ReplicaFeed.ValueStateOf"/>
    internal async Sliced<Record> ValueStateOf(Key name, long now, Slicer slicer)
    {
        var items = _replica.Durable.ForWholeRead(_changes.TreeOf(HomeOf(name)), now);
        var visible = await CondensedKey.VisibleOf(items, _replica.Table, now, slicer);
        return await KeyStates.ForReader(name, visible, Clock, _replica.Table, slicer);
    }

    /// <summary>Ends a batch. Returns its deltas, and the proposal that has them.</summary>
    internal (Proposal Proposal, List<Delta> Deltas) End(Term term, long sequence, long refusedUpTo)
    {
        var deltas = _deltas;
        List<Record> plain = [];
        _replica.Compactions.AddUsedBy(deltas, plain);
        var compactionCount = plain.Count;
        foreach (var delta in deltas) plain.Add(delta.ToRecord());

        IReadOnlyList<Record> records = _packer.HasPacked
            ? new PackedRecords(plain, [.. plain[..compactionCount], .. Measure().End()])
            : plain;
        Discard();
        var dots = deltas.Count > 0 ? DotSet.Of(term.Proposer, deltas[0].First, deltas[^1].Last) : DotSet.Empty;
        return (new Proposal(term, sequence, records, dots, refusedUpTo), deltas);
    }

    /// <summary>Frees the indexes of keys that were not used for a long time.</summary>
    internal void ForgetIdle() => _writes.ForgetIdle(_replica.Now());

    private void Discard()
    {
        _deltas = [];
        _discardedCount++;
        if (_packer.Count > 0) _packer = new RecordPacker();
        if (_changes.Seal() is { IsEmpty: false } batch) _changes.Remove(batch);
        _changes.ReleaseCommitted();
        _writes.Release();
    }
}
