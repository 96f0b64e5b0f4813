using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>The cold keys of a replica whose rows are missing or damaged. The state of a peer can replace them.</summary>
/// <remarks>Such a key cannot change here. So a peer that has the clock of the moment of the finding has all changes of the row.</remarks>
internal sealed class LostRows
{
    // More are found again when these are repaired.
    private const int CountMax = 1000;

    private readonly Dictionary<Key, (long Row, DotSet Clock)> _lost = [];
    private readonly DurableState _durable;
    private readonly PendingChanges _pending;

    public LostRows(DurableState durable, PendingChanges pending)
    {
        _durable = durable;
        _pending = pending;
        durable.Cold.Lost = Note;
    }

    /// <summary>How many were found since the start.</summary>
    public long FoundCount { get; private set; }

    public bool HasAny => _lost.Count > 0;

    /// <summary>The keys that still need a repair.</summary>
    public IReadOnlyCollection<Key> Find()
    {
        foreach (var (key, (row, _)) in _lost)
        {
            if (_durable.EntryOf(key).Stub?.Row != row) _lost.Remove(key);
        }

        return _lost.Keys;
    }

    /// <summary>Returns the record that repairs a key with the state of a peer; null if that state is of no use.</summary>
    public Record? RepairFrom(Record state)
    {
        if (_lost.Count == 0 || state.Kind != RecordKind.KeyStates) return null;
        if (!KeyStates.TryRead(state.Bytes, _durable.Table, out var states, out _) || states.Entries is not [var only]) return null;
        if (!_lost.TryGetValue(only.Key, out var lost) || _pending.EntryOf(only.Key).Stub?.Row != lost.Row) return null;

        var hasAll = states.Clock.Dominates(_durable.Table.Resolve(lost.Clock));
        return _durable.Cold.Rules.MayReplaceLost(hasAll) ? state with { Kind = RecordKind.RowRepair } : null;
    }

    private void Note(Key key, Stub stub)
    {
        if (_durable.EntryOf(key).Stub?.Row != stub.Row || _lost.Count == CountMax) return;
        if (_lost.TryGetValue(key, out var known) && known.Row == stub.Row) return;

        _lost[key] = (stub.Row, _durable.Clock.ToSet());
        FoundCount++;
    }
}
