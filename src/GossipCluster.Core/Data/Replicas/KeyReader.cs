using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Joins the states that several replicas have of one key. The result is the answer to a quorum read, with the clock for its context.</summary>
public sealed class KeyReader
{
    private readonly ReplicaTable _table = new();
    private readonly KeyEditor _editor = new();
    private readonly DotSet.Builder _clock = new();
    private ItemTree _tree;
    private Key _key;
    private KeyScan? _scan;

    /// <summary>The joined clock, which the context token of the answer contains.</summary>
    public DotSet Clock => _clock.ToSet();

    /// <summary>The joined value; null if the key does not exist on any of the replicas.</summary>
    public DataValue? Value => _scan is not null ? _scan.Value : ValueReader.Read(_tree, _table, Now);

    /// <summary>The time, in milliseconds since 1970 UTC, which decides whether the key has expired; 0 if nothing shall have expired.</summary>
    public long Now { get; init; }

    /// <summary>When the key expires; null if it does not, or if it does not exist.</summary>
    public DateTimeOffset? ExpiresAt => ValueReader.TimeOfEnd(_tree, _table, Now);

    /// <summary>The digest of the joined state. A replica whose <see cref="KeySnapshot.Digest"/> differs from it lacks something.</summary>
    public UInt128 Digest => _scan?.Digest ?? StateHash.Of(_key, _tree, _table);

    /// <summary>
    /// True if only changes that none of the replicas has can show whether a part of the value was removed (docs/design.md#retries).
    /// </summary>
    internal bool IsInDoubt => KeyNotes.Of(_tree, _table, Now)?.MayHideMore(Clock) == true;

    /// <summary>Why the last state was refused; null if it was joined.</summary>
    internal WireError? Error { get; private set; }

    internal (ItemTree Items, ReplicaTable Table) Joined => (_tree, _table);

    /// <summary>
    /// Adds an id compaction that <see cref="Compactions.For"/> returned for the clocks of the other replicas, before the first join.
    /// Otherwise, a dot that one replica knows by its old name and another by its new one would count as two.
    /// </summary>
    public bool TryLearn(Record record, out WireError error)
    {
        var reader = new WireReader(record.Bytes.Span);
        var idCompaction = IdCompaction.Read(ref reader);
        error = reader.Error;
        if (reader.Failed) return false;
        var by = _table.SlotOf(idCompaction.By);
        foreach (var id in idCompaction.Ids)
        {
            var (old, to, first) = (_table.SlotOf(id.Old), by, id.FirstNew);
            _table.Resolve(ref to, ref first);
            if (to != old && _table.Find(old, id.First) is null) _table.Rename(new Renaming(old, id.First, id.Last, to, first));
        }

        return true;
    }

    /// <summary>Returns true if a replica with this clock has everything that the client has seen. Translates old names of dots.</summary>
    /// <param name="clock">The clock of the replica.</param>
    /// <param name="token">The clock in the client's context token.</param>
    public bool Covers(DotSet clock, DotSet token) => _table.Resolve(clock).Dominates(_table.Resolve(token));

    /// <summary>Joins a state that <see cref="Replica.StateOf"/> returned.</summary>
    /// <param name="state">The state.</param>
    /// <param name="seen">
    /// The clocks of all replicas that have this state according to their digests. One of them may have seen a remove that the replica which sent the
    /// state has not, so their clocks must be added before the state is joined with others.
    /// </param>
    /// <param name="error">Why the state was refused.</param>
    public bool TryJoin(Record state, DotSet seen, out WireError error)
    {
        Join(state, seen, Slicer.Unlimited).GetResult();
        error = Error ?? default;
        return Error is null;
    }

    /// <summary>Like <see cref="TryJoin(Record, DotSet, out WireError)"/>, in slices. Sets <see cref="Error"/>.</summary>
    internal async Sliced Join(Record state, DotSet seen, Slicer slicer)
    {
        var input = new WireCursor(state.Bytes);
        var states = await KeyStates.Read(input, _table, slicer);
        Error = input.Error ?? (states!.Entries.Length == 1 ? null : new WireError("the state of one key", 0));
        if (Error is not null) return;
        var ((key, _, items), clock) = (states!.Entries[0], states.Clock.Union(_table.Resolve(seen)));
        if (Placeholder.Is(_tree))
        {
            items = _tree;
        }
        else if (!Placeholder.Is(items) && (!_clock.IsEmpty || !_tree.IsEmpty))
        {
            await KeyStates.Join(_editor.Start(_tree, slicer), _clock, items, clock, _table);
            items = _editor.Apply();
        }

        (_tree, _key, _scan) = (items, key, null);
        _clock.Add(clock);
    }

    /// <summary>Computes <see cref="Value"/> and <see cref="Digest"/> in slices.</summary>
    internal Sliced Scan(Slicer slicer) => (_scan = new KeyScan(_key, _tree, _table, Now)).Run(slicer, withValue: true);
}
