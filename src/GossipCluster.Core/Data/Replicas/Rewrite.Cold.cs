using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

// The keys that are cold here or in the transfer. A key keeps a stub whose row has the result, so only real merges take memory.
public sealed partial class Rewrite
{
    private const int PostponedMax = 64;

    private readonly List<(KeyEntry Own, KeyEntry Sent)> _postponed = [];
    private bool? _onlyRenames;
    private bool? _replacesAll;

    /// <summary>True if the transfer is the replica's own snapshot.</summary>
    internal bool IsOfOwnSnapshot { get; init; }

    /// <summary>True if the disk has not delivered a row. The record must then be refused.</summary>
    internal bool HasUnreadableRows { get; private set; }

    private bool OnlyRenames => _onlyRenames ??= Transfer is null && _cold.Rules.MayKeepStubs(_renamings.All(step => step.SeenNew.IsEmpty));

    /// <summary>If the sender has every change of this replica, each key gets the sender's items: rule 2 (clock = effect).</summary>
    private bool ReplacesAll => _replacesAll ??= Transfer?.Clock.Dominates(_names.Clock) == true;

    /// <summary>The rows of a peer's keys are read, because their dots must be checked.</summary>
    private async Sliced<bool> TryAdoptStub(KeyEntry sent, Slicer slicer)
    {
        if (!_cold.Rules.MayAdoptUnread(IsOfOwnSnapshot)) return false;

        _queues.NoteStub(sent.Key, sent.Stub!.Value);
        await slicer.Visit(Slicer.LookupBytes);
        return true;
    }

    /// <summary>Gathers keys, so that their rows are loaded together.</summary>
    private async Sliced Postpone(KeyEntry own, KeyEntry sent, KeyEditor editor, Slicer slicer)
    {
        if (OnlyRenames)
        {
            Keys.Load(own.Key, own.Kept);
            HasChangedNotes |= own.Stub!.Value.HasNotes;
            await slicer.Visit(2 * Slicer.LookupBytes);
            return;
        }

        _postponed.Add((own, sent));
        if (_postponed.Count == PostponedMax) await JoinPostponed(editor, slicer);
    }

    private async Sliced JoinPostponed(KeyEditor editor, Slicer slicer)
    {
        if (_postponed.Count == 0) return;

        var ownRows = new RowsAhead(_cold);
        var sentRows = new RowsAhead(_cold);
        ownRows.Plan(_postponed.Select(pair => pair.Own));
        sentRows.Plan(_postponed.Select(pair => pair.Sent));
        foreach (var (own, sent) in _postponed.TakeWhile(_ => !HasUnreadableRows))
        {
            var isReplaced = own.IsCold && ReplacesAll;
            var ownItems = isReplaced ? ItemTree.Empty : await ownRows.ItemsOf(own, slicer);
            var sentItems = await sentRows.ItemsOf(sent, slicer);
            if (ownItems is null || sentItems is null)
            {
                HasUnreadableRows = true;
                break;
            }

            // The hash tree has no cold keys. The join counts as if this one were in memory before and after.
            if (own.IsCold) Difference.Add(own.Key.Hash, StateHash.Of(own.Key, ownItems.Value, _names.Table));
            if (isReplaced && sentItems.Value.IsEmpty) _changed.WritePrefixed(own.Key.Flat);

            var tree = await Join(own.Key, editor.Start(ownItems.Value, slicer), sentItems.Value, isReplaced ? new() : _seen);
            Keep(own.Key, tree, (own, ownItems.Value), (sent, sentItems.Value));
        }

        _postponed.Clear();
    }

    private void Keep(Key key, ItemTree tree, params ReadOnlySpan<(KeyEntry Entry, ItemTree Items)> sides)
    {
        var hash = tree.IsEmpty || tree.ByteCount >= 2 * _cold.RowBytesMax ? 0 : StateHash.Of(key, tree, _names.Table);
        foreach (var (entry, items) in sides)
        {
            if (hash == 0 || !entry.IsCold || RenamedHashOf(key, items) != hash) continue;

            Difference.Add(key.Hash, unchecked(UInt128.Zero - hash));
            Keys.Load(key, entry.Kept);
            return;
        }

        Keys.Load(key, tree);
    }

    /// <summary>The <see cref="StateHash"/> of what a row will show after the rewrite.</summary>
    private UInt128 RenamedHashOf(Key key, ItemTree items)
    {
        UInt128 sum = 0;
        foreach (ref readonly var item in items)
        {
            var slot = item.Slot;
            var counter = item.Counter;
            _names.Table.Resolve(ref slot, ref counter);
            sum = unchecked(sum + StateHash.OfItem(key, item.Path, _names.Table[slot], counter, item.StoredPayload.Span));
        }

        return sum;
    }
}
