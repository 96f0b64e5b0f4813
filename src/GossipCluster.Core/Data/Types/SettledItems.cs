using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>
/// Deletes what a replica keeps only until all members agree: notes about writes that could be repeated and about removes (docs/decisions/0034, 0035), and expired items
/// (docs/decisions/0036).
/// </summary>
internal sealed class SettledItems(ReplicaTable table, DeltaBuilder delta)
{
    private readonly List<ItemEdit> _left = [];

    /// <summary>
    /// Until then, everything is settled. Writes with older ids are accepted by no node, and all their effects are known here. Keys that expired earlier can be renewed by no node. In
    /// milliseconds since 1970 UTC.
    /// </summary>
    public long UpTo { get; set; }

    /// <summary>
    /// The same for keys that expired, if some members have been away for so long that nobody waits for them. In milliseconds since 1970 UTC.
    /// </summary>
    public long ExpiredUpTo { get; set; }

    /// <summary>
    /// The clock of this replica when it last began to compare itself with all members. It has received all that they had then, so the dots in notes from before cannot arrive any more.
    /// </summary>
    public DotSet CompleteSince { get; set; } = DotSet.Empty;

    /// <summary>True if no node accepts the write any more, and everything that it did is known here.</summary>
    public bool IsSettled(ReadOnlySpan<byte> id) => WriteId.MadeAtOf(id) <= UpTo;

    /// <summary>Supersedes what is settled in a key.</summary>
    /// <param name="tree">The items of the key, which must exist.</param>
    /// <param name="now">The time, in milliseconds since 1970 UTC.</param>
    /// <returns>True if something must be kept for now.</returns>
    public bool Delete(ItemTree tree, long now)
    {
        var notes = KeyNotes.Of(tree, table, now);
        var keepsDots = HasUnsettledRemoved(tree, notes);
        var (isOpen, hasValue, count) = (keepsDots, false, 0);
        _left.Clear();
        foreach (ref readonly var item in tree)
        {
            count++;
            hasValue |= ItemPath.IsOfValue(item.Path);
            var isNote = ItemPath.IsAboutRemoves(item.Path) || ItemPath.IsNote(item.Path, item.Payload);
            var hasExpired = !isNote && notes?.HasExpired(item) == true;
            var id = WriteId.Of(item.Path, item.Payload);
            var isRemoved = notes?.Has(item) == true;

            // Without a value, the record of when the key exists serves nobody, once everything has arrived that could belong to it.
            var isAlone = item.Path[1] == ItemPath.Life && !hasValue;
            var isLeft = hasExpired ? IsOver(item, notes!)
                : isAlone ? CompleteSince.Contains(table[item.Slot], item.Counter)
                : !isNote ? isRemoved && (id.IsEmpty || IsSettled(id))
                : item.Path[1] == ItemPath.Removed ? IsAllSettled(item.Payload[1..])
                : item.Path[1] == ItemPath.Unseen ? !keepsDots && CompleteSince.Contains(table[item.Slot], item.Counter)
                : IsSettled(id) && (isRemoved || !HasSeveralVersions(tree, item.Path));
            if (isLeft) _left.Add(ItemEdit.Drop(item));
            else isOpen |= isNote || hasExpired || isAlone;
        }

        // If nothing remains, one group is enough.
        var isWhole = _left.Count == count;
        foreach (var item in _left)
        {
            delta.Supersede(item.Slot, item.Counter);
            if (!isWhole) delta.EndGroup(item.Path.Span, isBelow: false);
        }

        delta.EndGroup([], isBelow: true);
        return isOpen;
    }

    /// <summary>True if an item was removed before it arrived, and its write may still be applied elsewhere. The item then shows which write that is.</summary>
    private bool HasUnsettledRemoved(ItemTree tree, KeyNotes? notes)
    {
        if (notes is null) return false;
        foreach (ref readonly var item in tree)
        {
            if (WriteId.Of(item.Path, item.Payload) is { IsEmpty: false } id && !IsSettled(id) && notes.Has(item)) return true;
        }

        return false;
    }

    /// <summary>
    /// True if no member can renew the key any more. If the key was first given more time, a member that is away may not know that it has expired. The record then stays until it does.
    /// </summary>
    private bool IsOver(in ItemView item, KeyNotes notes) => item.Path[1] == ItemPath.Life
        ? Math.Min(item.Lifespan.Until, notes.EndOf(item)) <= (item.Payload.IsEmpty ? Math.Max(UpTo, ExpiredUpTo) : UpTo)
        : notes.EndOf(item) <= Math.Max(UpTo, ExpiredUpTo);

    private bool IsAllSettled(ReadOnlySpan<byte> ids)
    {
        for (; !ids.IsEmpty; ids = ids[WriteId.ByteCount..])
        {
            if (!IsSettled(ids)) return false;
        }

        return true;
    }

    /// <summary>True if a register has several versions. Notes then say which of them were replaced, until the next write.</summary>
    private static bool HasSeveralVersions(ItemTree tree, ReadOnlySpan<byte> note)
    {
        ItemPath.LastNodeOf(note, out var type);
        if (type != DataType.Register) return false;
        var versions = tree.At([.. note[..^(WriteId.ByteCount + 1)], ItemPath.Value]);
        return versions.MoveNext() && versions.MoveNext();
    }
}
