using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>
/// The keys of a replica after a record that may change all of them: an id compaction, or the end of a full transfer. Built in slices beside the current
/// keys, which the replica continues to read, and put in their place in one step.
/// </summary>
/// <remarks>
/// A rewrite needs a second table of keys, and restarts audits. An empty replica adopts the table of a snapshot or transfer as it is,
/// because a join would unpack and pack every key a second time.
/// </remarks>
public sealed partial class Rewrite
{
    // Limits the list of edits, also for a slicer that never pauses.
    private const int TakenBytesMax = 64 << 10;

    private readonly RenamingStep[] _renamings;
    private readonly DotSet.Builder _seen;

    // Flat keys, because a list of them would take more memory than the packed table.
    private readonly WireWriter _changed = new();
    private Key _key;
    private readonly NewNames _names;
    private readonly CleanupQueues _queues;
    private readonly ColdRows _cold;

    /// <param name="names">What the id compactions of the record change.</param>
    /// <param name="queues">Receives the edits of each key.</param>
    /// <param name="cold">Reads the cold keys of both sides.</param>
    internal Rewrite(NewNames names, CleanupQueues queues, ColdRows cold)
    {
        _cold = cold;
        Keys = new KeyTable(cold);
        _names = names;
        _queues = queues;
        _renamings = [.. names.Steps.Where(step => step.MayChangeItems)];
        _seen = names.Clock.ToBuilder();
    }

    internal NewNames Names => _names;

    /// <summary>The keys of a full transfer, and the sender's clock with the new names; null for an id compaction.</summary>
    internal (KeyTable Keys, DotSet Clock)? Transfer { get; init; }

    /// <summary>True if the rewrite cannot be aborted, so that the keys of the transfer may be freed as they are taken over.</summary>
    internal bool DrainsTransfer { get; init; }

    /// <summary>All keys after the rewrite. Use this table only if it <see cref="HasChanges"/>.</summary>
    internal KeyTable Keys { get; private set; }

    /// <summary>True if any key has other items afterwards.</summary>
    public bool HasChanges => IsAdopted || _changed.Length > 0;

    /// <summary>True if replica ids were renamed.</summary>
    public bool HasNewNames => Names.Steps.Count > 0;

    /// <summary>False if items have only got new names, and none was added or dropped.</summary>
    public bool MayChangeValues => HasChanges && (Transfer is not null || Names.Steps.Any(step => !step.SeenNew.IsEmpty));

    /// <summary>False if no key with a note, a cover or an expiry has got other items or names.</summary>
    public bool HasChangedNotes { get; private set; }

    /// <summary>The keys whose items have changed. Cold keys that have only got new names are left out.</summary>
    internal IEnumerable<Key> Changed => IsAdopted ? Keys.Select(entry => entry.Key) : KeysIn(_changed.ToArray());

    /// <summary>What must be added to the leaves of the replica's hash tree.</summary>
    internal MerkleTree Difference { get; private set; } = new();

    /// <summary>True if the transfer has an item whose dot is not in its clock. It must then be refused: rule 2 (clock = effect).</summary>
    internal bool HasUnknownDots { get; private set; }

    private bool IsAdopted => Keys == Transfer?.Keys;

    /// <summary>Renames the items of every key. Then joins every key with the transfer, including those that the sender does not have: rule 4 (key state).</summary>
    internal async Sliced Build(KeyTable current, Slicer slicer)
    {
        if (Transfer is null && _renamings.Length == 0) return;
        if (current.Count == 0 && Transfer is { Keys: { Count: > 0 } all } && await TryAdopt(all, slicer)) return;

        var editor = new KeyEditor(Edited);
        foreach (var part in current.Freeze())
        {
            foreach (var own in part.Entries(_cold))
            {
                var sent = Transfer?.Keys.EntryOf(own.Key) ?? default;
                Keys.Expiring.Add(own.Key, current.EndOf(own.Key));
                if (own.IsCold || sent.IsCold) await Postpone(own, sent, editor, slicer);
                else await Add(own.Key, editor.Start(own.Value, slicer), sent.Value);
            }

            await JoinPostponed(editor, slicer);
        }

        foreach (var sent in (DrainsTransfer ? Transfer?.Keys.Drain() : Transfer?.Keys) ?? [])
        {
            var key = sent.Key;
            if (!current.EntryOf(key).IsEmpty) await slicer.Visit(Slicer.LookupBytes);
            else if (sent.IsCold) await Postpone(new KeyEntry(key, ItemTree.Empty), sent, editor, slicer);
            else if (sent.ByteCount > ItemTree.LeafBytesMax && await IsNew(sent.Value, slicer)) await TakeOver(key, sent.Value, slicer);
            else await Add(key, editor.Start(ItemTree.Empty, slicer), sent.Value);
        }

        await JoinPostponed(editor, slicer);
        Keys.EndLoad();
    }

    private static IEnumerable<Key> KeysIn(byte[] flat)
    {
        for (var offset = 0; offset < flat.Length;) yield return Key.OfFlat(ItemView.ReadPrefixed(flat, ref offset).Span);
    }

    /// <summary>Uses the table of the transfer as it is, if all its items are new.</summary>
    private async Sliced<bool> TryAdopt(KeyTable sent, Slicer slicer)
    {
        var hashes = new MerkleTree();
        foreach (var entry in sent)
        {
            if (entry.IsCold)
            {
                if (!await TryAdoptStub(entry, slicer)) return false;
                continue;
            }

            var (key, tree) = entry;
            foreach (var slice in tree.Slices(slicer.SliceBytes))
            {
                if (!AreNew(slice)) return false;

                hashes.Add(key.Hash, StateHash.Of(key, slice, _names.Table));
                _queues.NoteSlice(key, slice, tree);
                await slicer.Visit(Slicer.LookupBytes + slice.ByteCount);
            }

            _queues.NoteKey(key, tree);
        }

        sent.EndLoad();
        Keys = sent;
        Difference = hashes;
        return true;
    }

    private async Sliced Add(Key key, KeyEditor editor, ItemTree sent) => Keys.Load(key, await Join(key, editor, sent, _seen));

    /// <summary>Returns the items that a key has afterwards.</summary>
    private async Sliced<ItemTree> Join(Key key, KeyEditor editor, ItemTree sent, DotSet.Builder seen)
    {
        _key = key;
        var before = editor.Apply();
        foreach (var renaming in before.IsEmpty ? [] : _renamings) await renaming.Rename(editor, _names.Table);
        if (Transfer is var (_, clock) && !await KeyStates.Join(editor, seen, sent, clock, _names.Table)) HasUnknownDots = true;
        var tree = editor.Apply();
        if (!tree.IsSameAs(before))
        {
            _changed.WritePrefixed(key.Flat);
            HasChangedNotes |= !tree.IsEmpty && tree.LastNodeBelow(tree.RootByte) >= ItemPath.Removed;
        }

        await editor.Visit(2 * Slicer.LookupBytes);
        return tree;
    }

    private async Sliced<bool> IsNew(ItemTree sent, Slicer slicer)
    {
        foreach (var slice in sent.Slices(slicer.SliceBytes))
        {
            if (!AreNew(slice)) return false;
            await slicer.Visit(slice.ByteCount / 4);
        }

        return true;
    }

    /// <summary>True if the join would add every item, with the name that it has.</summary>
    private bool AreNew(ItemTree items)
    {
        var clock = Transfer!.Value.Clock;
        foreach (ref readonly var item in items)
        {
            var (slot, counter) = (item.Slot, item.Counter);
            _names.Table.Resolve(ref slot, ref counter);
            if ((slot, counter) != (item.Slot, item.Counter)) return false;
            if (_seen.Contains(_names.Table[slot], counter) || !clock.Contains(_names.Table[slot], counter)) return false;
        }

        return true;
    }

    /// <summary>Uses the items of the transfer as they are. A join would copy them, and one key may take half of the memory.</summary>
    private async Sliced TakeOver(Key key, ItemTree sent, Slicer slicer)
    {
        _key = key;
        List<ItemEdit> added = [];
        foreach (var slice in sent.Slices(Math.Min(slicer.SliceBytes, TakenBytesMax)))
        {
            added.Clear();
            foreach (ref readonly var item in slice) added.Add(ItemEdit.Add(item));
            if (added.Count > 0) Edited(sent, ItemEdit.Sorted(added));
            await slicer.Visit(slice.ByteCount);
        }

        _changed.WritePrefixed(key.Flat);
        Keys.Load(key, sent);
    }

    private void Edited(ItemTree tree, ReadOnlySpan<ItemEdit> edits)
    {
        Difference.Add(_key.Hash, StateHash.OfEdits(_key, edits, _names.Table));
        _queues.NoteEdits(Keys, _key, tree, edits);
    }
}
