using System.Runtime.InteropServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Access for tests that inspect or damage a replica. Internal: a running node calls it only through <see cref="DamageInjector"/>, which is
/// disabled by default.</summary>
public sealed partial class Replica
{
    /// <summary>The number of live items of a key.</summary>
    internal int ItemCount(Key key)
    {
        var count = 0;
        foreach (ref readonly var _ in _trees.GetValueOrDefault(key)) count++;
        return count;
    }

    /// <summary>The dots that the log attributes to a key, even if it cannot attribute all other dots.</summary>
    internal DotSet LoggedDotsOf(Key key) => DotsOf(key, Clock, mark: 0);

    /// <summary>Damages the items of a key without changing the clock, the log, the hash tree or the disk. Simulates corrupted memory.</summary>
    /// <returns>False if the key has nothing that can be damaged in this way.</returns>
    internal bool Damage(Key key, DamageKind kind)
    {
        var tree = _trees.GetValueOrDefault(key);
        List<ItemEdit> edits = [];
        foreach (ref readonly var item in tree)
        {
            switch (kind)
            {
                case DamageKind.LoseKey:
                    edits.Add(ItemEdit.Drop(item));
                    continue;
                case DamageKind.LoseItem:
                    edits.Add(ItemEdit.Drop(item));
                    break;
                case DamageKind.FlipPayload when item.StoredPayload.Length > 0:
                    byte[] flipped = [.. item.StoredPayload.Span];

                    // Flips the lowest bit of the last byte, because nearly every payload is still readable after that.
                    flipped[^1] ^= 1;
                    edits.Add(ItemEdit.Drop(item));
                    edits.Add(ItemEdit.Add(item.PathMemory, item.Slot, item.Counter, flipped));
                    break;
                default:
                    continue;
            }

            break;
        }

        if (edits.Count == 0) return false;
        Put(key, _editor.Apply(tree, CollectionsMarshal.AsSpan(edits)));
        return true;
    }

    /// <summary>Restores former items of a key, even if they were superseded since. Simulates a bug in a join.</summary>
    internal bool Resurrect(Key key, Record state)
    {
        if (!KeyStates.TryRead(state.Bytes, _table, out var read, out _)) return false;
        if (read.Entries[0].Items.IsEmpty) return false;
        Put(key, read.Entries[0].Items);
        return true;
    }

    /// <summary>Stages a record that writes the items in memory, including their damage.</summary>
    internal bool StageAsIs(Key key)
    {
        RequireNothingAlone();
        if (RepairOf(key, [StateOf(key)], Slicer.Unlimited).GetResult() is not { } record) return false;
        _gathering.Add(record);
        return true;
    }

    /// <summary>Removes the log entries of a key without recording it.</summary>
    internal void DamageLog(Key key) => _log.RemoveKey(key, _table);

    /// <summary>Adds dots to the clock without their effects, which violates rule 2 (clock = effect).</summary>
    internal void DamageClock(DotSet dots)
    {
        _clock.Add(dots);
        _stagedClock.Add(dots);
        _unlogged.Add(dots);
    }
}
