using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>A moment between two operations of a batch: so many deltas were drafted, and these dots were free.</summary>
internal readonly record struct Savepoint(int DeltaCount, long NextCounter, DotSet VoidDots);

/// <summary>Runs operations on top of a replica's durable state without changing the replica. The result is a proposal.</summary>
/// <remarks>
/// Drafts have a replica id of their own. With the replica's id, a draft and a plain increment could both replace one share of a counter.
/// They share the replica's buffers, so it must stage nothing while an operation runs.
/// </remarks>
internal sealed class Drafts
{
    private readonly Replica _replica;
    private readonly PendingChanges _changes;
    private readonly KeyJoin _join;
    private readonly LocalWrites _writes;
    private List<Delta> _deltas = [];

    public Drafts(Replica replica, ReplicaId id, DeltaBuilder delta)
    {
        (_replica, _changes) = (replica, new PendingChanges(replica.Durable, id));
        _join = new KeyJoin(replica.Table, _changes, queues: null);
        _writes = new LocalWrites(replica.Durable, _changes, _join, delta, replica.Settled);
    }

    /// <summary>The durable dots at the start, and those of the operations since.</summary>
    public DotSet Clock => _changes.Clock.ToSet();

    /// <summary>The deltas of the batch so far.</summary>
    public IReadOnlyList<Delta> Deltas => _deltas;

    public Savepoint Savepoint => new(_deltas.Count, _changes.Own.Next, _changes.Own.Void);

    /// <inheritdoc cref="Redis.CommandRunner.LastWork"/>
    public long LastWork => _writes.Commands.LastWork;

    public Redis.IScriptEngine? Scripts => _replica.Options.Scripts;

    /// <summary>The size of a key's items.</summary>
    public int BytesOf(Key key) => _changes.TreeOf(key).ByteCount;

    /// <summary>One step of <see cref="KeyTable.Walk"/>, with the keys that the drafts have added. Some may not exist.</summary>
    public List<Key> Walk(ulong position, out ulong next)
    {
        var durable = _replica.Durable.Keys.Walk(position, out var range, out next).Select(entry => entry.Key);
        return [.. durable.Union(_changes.ChangedKeys.Where(range.Contains)).Where(key => KeyTable.PositionOf(key) >= position)];
    }

    /// <summary>Discards what was drafted after a savepoint. The earlier deltas of the batch are joined again.</summary>
    public async Sliced RollBack(Savepoint to, Slicer slicer)
    {
        if (to.DeltaCount == _deltas.Count) return;

        var kept = _deltas[..to.DeltaCount];
        Discard();
        _changes.FollowDurable();
        _changes.Own.Rewind(to.NextCounter, to.VoidDots);
        foreach (var delta in kept) await _join.Join(delta, _changes.TreeOf(delta.Key), slicer);
        _deltas = kept;
    }

    /// <summary>Begins a batch. Each earlier proposal must be durable in the replica, or ended for good.</summary>
    public void Start()
    {
        var own = _changes.Own;
        Discard();
        _changes.FollowDurable();

        // The next delta supersedes the dots of ended proposals, so that clocks have no gap.
        own.Void = own.Next > 1 ? _changes.Unseen(DotSet.Of(own.Id, 1, own.Next - 1)) : DotSet.Empty;
    }

    /// <summary>Deletes a key that has expired. Otherwise a later proposer with a slower clock would find it again.</summary>
    public async Sliced DeleteIfExpired(Key key, long now, Slicer slicer)
    {
        var (tree, table) = (_writes.Start(key), _replica.Table);
        if (tree.IsEmpty || !tree.CanExpire || ValueReader.Exists(tree, table, now) || !ValueReader.Exists(tree, table, now: 0)) return;

        await _replica.Settled.Evict(tree, slicer);
        if (await _writes.End(key, tree, slicer) is { } delta) _deltas.Add(delta);
    }

    /// <summary>Runs an operation. It sees the effects of those before it.</summary>
    public async Sliced<StageResult> Run(DataType type, Key key, Operation operation, WriteContext context, Slicer slicer)
    {
        var result = await _writes.Stage(type, key, operation, context, slicer);
        if (result.Delta is { } delta) _deltas.Add(delta);
        return result;
    }

    /// <inheritdoc cref="ReplicaFeed.ValueStateOf"/>
    public async Sliced<Record> ValueStateOf(Key key, long now, Slicer slicer) => await KeyStates.ForReader(
        key, await CondensedKey.VisibleOf(_changes.TreeOf(key), _replica.Table, now, slicer), Clock, _replica.Table, slicer);

    /// <summary>Ends a batch. Returns its deltas, and the proposal that has them.</summary>
    public (Proposal Proposal, List<Delta> Deltas) End(Term term, long sequence, long refusedUpTo)
    {
        var (records, deltas) = (new List<Record>(), _deltas);
        foreach (var delta in deltas)
        {
            _replica.Compactions.AddUsedBy([], delta, records);
            records.Add(delta.ToRecord());
        }

        Discard();
        var dots = deltas.Count > 0 ? DotSet.Of(term.Proposer, deltas[0].First, deltas[^1].Last) : DotSet.Empty;
        return (new Proposal(term, sequence, records, dots, refusedUpTo), deltas);
    }

    /// <summary>Frees the indexes of keys that were not used for a long time.</summary>
    public void ForgetIdle() => _writes.Commands.ForgetIdle(_replica.Now());

    private void Discard()
    {
        _deltas = [];
        if (_changes.Seal() is { IsEmpty: false } batch) _changes.Remove(batch);
        _writes.Release();
    }
}
