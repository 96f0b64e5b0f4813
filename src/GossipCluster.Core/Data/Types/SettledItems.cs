using System.Collections;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Types;

/// <summary>
/// Deletes what a replica keeps only until all members agree: notes about writes that could be repeated and about removes
/// (docs/design.md#retries), and expired items (docs/design.md#time-and-expiry).
/// </summary>
public sealed class SettledItems(ReplicaTable table, DeltaBuilder delta)
{
    // By the hash of a key: whether a share has outlived a reset there. Only then can a missing share mean damage, which is slow to check.
    private readonly BitArray _outlivedResets = new(4096);

    /// <summary>The settings of features, from the options of the replica.</summary>
    public FeatureList<object> Features { get; init; } = new();

    /// <summary>
    /// Until then, everything is settled. Writes with older ids are accepted by no node, and all their effects are known here. Keys that expired earlier can be renewed by no node. In
    /// milliseconds since 1970 UTC.
    /// </summary>
    internal long UpTo { get; set; }

    /// <summary>
    /// The same for keys that expired, if some members have been away for so long that nobody waits for them. In milliseconds since 1970 UTC.
    /// </summary>
    internal long ExpiredUpTo { get; set; }

    /// <summary>
    /// The clocks of all members have passed this time, and this replica has everything that they did before. So no node can renew a key
    /// that expired until then, although writes to it may still be repeated. In milliseconds since 1970 UTC.
    /// </summary>
    internal long PassedUpTo { get; set; }

    /// <summary>
    /// The clock of this replica when it last began to compare itself with all members. It has received all that they had then, so the dots in notes from before cannot arrive any more.
    /// </summary>
    public DotSet CompleteSince { get; set; } = DotSet.Empty;

    /// <summary>
    /// Dots that every member with data had when the writes up to <see cref="UpTo"/> were made. This replica has all that the members did
    /// before they had these dots, also what they had only proposed then (see <see cref="Fold"/>).
    /// </summary>
    internal DotSet Agreed { get; set; } = DotSet.Empty;

    /// <summary>True if a fold waits until more dots are <see cref="Agreed"/>.</summary>
    internal bool AwaitsAgreement { get; set; }

    /// <summary>True if all members have an item. Otherwise they will be asked.</summary>
    internal bool AskIfAgreed(in ItemView item)
    {
        var isAgreed = IsAgreed(item);
        AwaitsAgreement |= !isAgreed;
        return isAgreed;
    }

    /// <summary>True if no node accepts the write any more, and everything that it did is known here.</summary>
    public bool IsSettled(ReadOnlySpan<byte> id) => WriteId.MadeAtOf(id) <= UpTo;

    /// <summary>Supersedes what is settled in a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="tree">The items of the key, which must exist.</param>
    /// <param name="now">The time, in milliseconds since 1970 UTC.</param>
    /// <param name="isUndamaged">Is asked before leftovers, or notes that have lost their share, are deleted. Null keeps them.</param>
    /// <param name="slicer">Pauses inside a large key. The caller must not change <see cref="UpTo"/>, <see cref="ExpiredUpTo"/> or <see cref="CompleteSince"/> during a pause.</param>
    /// <returns>
    /// The least <see cref="UpTo"/> with which another call can delete more, or null if nothing is left for one. And when the first visible
    /// item with a lifespan expires.
    /// </returns>
    internal async Sliced<(long? DueAt, long FirstEnd)> Delete(
        Key key, ItemTree tree, long now, Func<Sliced<bool>>? isUndamaged, Slicer slicer)
    {
        var notes = KeyNotes.Of(tree, table, now);
        var keepsDots = notes is not null && await HasUnsettledRemoved(tree, notes, slicer);
        var (isOpen, hasValue, isWhole, left) = (keepsDots, false, true, default(DotBitmap));
        SortedSet<UInt128>? repeatable = null;
        List<(int Slot, long Counter)>? orphans = null;
        var firstEnd = Lifespan.Never;
        var dueAt = tree.CanExpire ? 0 : long.MaxValue;
        var keyBit = (int)(key.Hash % (ulong)_outlivedResets.Length);
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                dueAt = Math.Min(dueAt, DueAtOf(item));
                if (ResetNote.Is(item.Path, item.Payload))
                {
                    // A note that a share needs waits for no round. But this pass may delete that share.
                    var isNeeded = IsNeeded(item, tree, notes!);
                    var isOver = !isNeeded && IsAgreed(item);
                    isOpen |= isNeeded ? left is not null : !isOver;
                    isWhole &= isOver;
                    _outlivedResets[keyBit] |= isNeeded;
                    if (isOver && _outlivedResets[keyBit]) (orphans ??= []).Add((item.Slot, item.Counter));
                    else if (isOver) (left ??= new DotBitmap()).Add(item.Slot, item.Counter);
                    continue;
                }

                hasValue |= ItemPath.IsOfValue(item.Path);
                var isNote = ItemPath.IsAboutRemoves(item.Path) || ItemPath.IsNote(item.Path, item.Payload);
                var hasExpired = !isNote && notes?.HasExpired(item) == true;
                var id = WriteId.Of(item.Path, item.Payload);
                var isRemoved = notes is not null && (isNote ? notes.Has(item) : notes.IsRemoved(item));
                var isVisible = ItemPath.IsOfValue(item.Path) && !isNote && !hasExpired && !isRemoved;
                if (isVisible && item.HasLifespan) firstEnd = Math.Min(firstEnd, notes!.NextEndOf(item));

                // Without a value, the record of when the key exists serves nobody, once everything has arrived that could belong to it.
                var isAlone = ItemPath.IsAboutExpiry(item.Path) && !hasValue;

                // A removed item goes with its note even if it has expired, because the key may have been renewed elsewhere.
                var isRemovedForGood = isRemoved && (id.IsEmpty || IsSettled(id));
                var isLeft = hasExpired ? IsOver(item, notes!) || (isRemovedForGood && ItemPath.IsOfValue(item.Path))
                    : isAlone ? CompleteSince.Contains(table[item.Slot], item.Counter)
                    : !isNote ? isRemovedForGood
                    : item.Path[1] == ItemPath.Removed ? IsAllSettled(item.Payload[1..])
                    : item.Path[1] == ItemPath.Unseen ? !keepsDots && HasAllHidden(item)
                    : IsSettled(id) && (isRemoved || !HasSeveralVersions(tree, item.Path));
                if (isLeft) (left ??= new DotBitmap()).Add(item.Slot, item.Counter);
                else (isOpen, isWhole) = (isOpen || isNote || hasExpired || isAlone, false);
                if (isLeft && hasExpired && MayBeRepeated(id) && ItemPath.TypeOf(item.Path[0]) != DataType.Limit)
                    (repeatable ??= []).Add(WriteId.NumberOf(id));
            }

            await slicer.Visit(slice.ByteCount);
        }

        if (TypeDefinition.Of(tree.Type).Sweeper is { } sweeper)
        {
            var leftovers = await sweeper.Find(tree, table, this, slicer);
            isOpen |= leftovers.OthersWait;
            if (leftovers.OthersWait) dueAt = 0;
            if (leftovers.Dots.Count > 0) (orphans ??= []).AddRange(leftovers.Dots);
        }

        // If damage has taken the items that the orphans belong to, the other replicas still need the orphans.
        if (orphans is not null && isUndamaged is not null && await isUndamaged())
        {
            left ??= new DotBitmap();
            foreach (var (slot, counter) in orphans) left.Add(slot, counter);
        }
        else if (orphans is not null)
        {
            isOpen = true;
            isWhole = false;
            dueAt = 0;
        }

        if (left is not null) await Supersede(tree, left, isWhole, slicer);
        if (repeatable is not null) NoteRemoved(tree.RootByte, repeatable);
        if (!isOpen && repeatable is null) return (null, firstEnd);
        return (dueAt == long.MaxValue ? 0 : dueAt, firstEnd);
    }

    /// <summary>Supersedes the value of a key and its records. Adds no note about their ids: notes would fill the memory.</summary>
    internal async Sliced Evict(ItemTree tree, Slicer slicer)
    {
        var (dots, isWhole) = (new DotBitmap(), true);
        var owners = new DotSet.Builder();
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                var stays = ItemPath.IsAboutRemoves(item.Path) || ItemPath.IsNote(item.Path, item.Payload) || ItemPath.IsAlias(item.Path);
                if (stays) isWhole = false;
                else dots.Add(item.Slot, item.Counter);
                TypeDefinition.Of(ItemPath.TypeOf(item.Path[0])).OwnRemoves?.AddOwners(item, owners);
            }

            await slicer.Visit(slice.ByteCount);
        }

        await Supersede(tree, dots, isWhole, slicer);
        delta.SupersedeBelow([], table.Resolve(owners.ToSet()));
    }

    /// <summary>When the oldest write that a note names was made. 0 for a note that waits for something else.</summary>
    private static long DueAtOf(in ItemView item)
    {
        if (ItemPath.IsNote(item.Path, item.Payload)) return WriteId.MadeAtOf(WriteId.Of(item.Path, item.Payload));
        if (ItemPath.IsOfValue(item.Path) || ItemPath.IsAlias(item.Path)) return long.MaxValue;

        // The ids of a note are in order, and begin with their time.
        var namesWrites = item.Path[1] == ItemPath.Removed && !ResetNote.Is(item.Path, item.Payload);
        return namesWrites ? WriteId.MadeAtOf(item.Payload[1..]) : 0;
    }

    private bool IsAgreed(in ItemView item) => Agreed.Contains(table[item.Slot], item.Counter);

    /// <summary>True if nothing that a note about unseen dots hides can arrive. A member without the note may still fold numbers.</summary>
    private bool HasAllHidden(in ItemView note) => CompleteSince.Contains(table[note.Slot], note.Counter)
        && (IsAgreed(note) || ItemPath.TypeOf(note.Path[0]) is not (DataType.Counter or DataType.SortedSet or DataType.Map));

    /// <summary>True if a share would count what a note has reset. Its writer has not replaced it since.</summary>
    private static bool IsNeeded(in ItemView note, ItemTree tree, KeyNotes notes)
    {
        if (ResetNote.ChainOf(note.Payload) is not var (chain, seen)) return false;
        foreach (ref readonly var item in tree.At(ResetNote.SharesOf(note.Path)))
        {
            if (!Share.Is(item.Payload) || notes.IsRemoved(item)) continue;
            var share = Share.Of(item.Payload);
            if (share.Chain == chain && share.Base.Position < seen.Position) return true;
        }

        return false;
    }

    private bool MayBeRepeated(ReadOnlySpan<byte> id) => !id.IsEmpty && WriteId.MadeAtOf(id) > Math.Max(UpTo, ExpiredUpTo);

    /// <summary>Leaves the note that a delete of the key would leave, so that a retry of these writes has no effect.</summary>
    private void NoteRemoved(byte root, SortedSet<UInt128> ids)
    {
        var payload = new WireWriter(Lifespan.ByteCount + 1 + (ids.Count * WriteId.ByteCount));
        if (ItemPath.IsTimed(root)) new Lifespan(Lifespan.Never, Lifespan.Never).Write(payload);
        IdStaging.WriteRemoved(payload, isBelow: true, ids);
        delta.Add([root, ItemPath.Removed], payload.Written);
    }

    /// <summary>If nothing remains of the key, one group is enough. So it is once the paths of many items have been listed.</summary>
    private async Sliced Supersede(ItemTree tree, DotBitmap dots, bool isWhole, Slicer slicer)
    {
        var listedCount = 0;
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (!dots.Contains(item.Slot, item.Counter)) continue;
                delta.Supersede(item.Slot, item.Counter);
                if (isWhole || DeltaBuilder.IsBulk(listedCount, delta.ByteCount, tree.ByteCount)) continue;
                delta.EndGroup(item.Path, isBelow: false);
                listedCount++;
            }

            await slicer.Visit(slice.ByteCount);
        }

        await delta.EndGroup(default, isBelow: true, slicer);
    }

    /// <summary>True if an item was removed before it arrived, and its write may still be applied elsewhere. The item then shows which write that is.</summary>
    private async Sliced<bool> HasUnsettledRemoved(ItemTree tree, KeyNotes notes, Slicer slicer)
    {
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (WriteId.Of(item.Path, item.Payload) is { IsEmpty: false } id && !IsSettled(id) && notes.Has(item)) return true;
            }

            await slicer.Visit(slice.ByteCount);
        }

        return false;
    }

    /// <summary>
    /// True if no member can renew the key any more. If the key was first given more time, a member that is away may not know that it has expired. The record then stays until it does.
    /// </summary>
    /// <remarks>A limit stays until its writes are settled, because only its receipts show that a decrement is repeated.</remarks>
    private bool IsOver(in ItemView item, KeyNotes notes)
    {
        var agreed = ItemPath.TypeOf(item.Path[0]) == DataType.Limit ? UpTo : Math.Max(UpTo, PassedUpTo);
        return item.Path[1] == ItemPath.Life
            ? Math.Min(item.Lifespan.Until, notes.EndOf(item)) <= (ExpiryRecord.EndsEarly(item) ? agreed : Math.Max(agreed, ExpiredUpTo))
            : notes.EndOf(item) <= Math.Max(agreed, ExpiredUpTo);
    }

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
