using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Replicas;

/// <summary>Works out what id compactions would change in a replica, without changing it.</summary>
/// <remarks>
/// Two incarnations of a node that do not know of each other can rename the same dot. The smaller new name then wins, and the item stays
/// only if it was removed under neither name.
/// </remarks>
/// <param name="current">The replica's names of dots.</param>
/// <param name="clock">The replica's clock.</param>
internal sealed class NewNames(ReplicaTable current, DotSet clock)
{
    /// <summary>The names after the compactions.</summary>
    public ReplicaTable Table { get; } = new(current);

    /// <summary>The clock with those names. It does not include the events of the compactions.</summary>
    public DotSet Clock { get; private set; } = clock;

    /// <summary>The renamings that are new here, in order.</summary>
    public List<RenamingStep> Steps { get; } = [];

    /// <summary>The event of each compaction, as it was sent and under its name here.</summary>
    public List<(Dot Sent, SlotRange Here)> Events { get; } = [];

    public void Learn(IdCompaction idCompaction)
    {
        var by = Table.SlotOf(idCompaction.By);

        // Rename current ids first. Otherwise an older id would look as if two incarnations had compacted it independently (seed 545).
        foreach (var id in idCompaction.Ids.OrderBy(id => Table.Find(Table.SlotOf(id.Old), id.First) is not null))
        {
            // The compacting id may itself have been compacted since. Its new names then have newer ones, which need not be consecutive.
            var old = Table.SlotOf(id.Old);
            var parts = new List<SlotRange>();
            Table.Resolve(new SlotRange(by, id.FirstNew, id.FirstNew + id.Count - 1), parts);

            // Ignore names that lead back to themselves. Following them would never end.
            if (parts.Exists(part => part.Slot == old)) continue;
            var next = id.First;
            foreach (var part in parts)
            {
                var count = part.Last - part.First + 1;
                Rename(new Renaming(old, next, next + count - 1, part.Slot, part.First));
                next += count;
            }
        }

        var (slot, happened) = (by, idCompaction.Event);
        Table.Resolve(ref slot, ref happened);
        Events.Add((new Dot(idCompaction.By, idCompaction.Event), new SlotRange(slot, happened, happened)));
    }

    private void Rename(Renaming renaming)
    {
        // Two incarnations that did not know of each other have compacted the same dots. The lesser of the two new names stays, and the other becomes an old name for it.
        if (Table.Find(renaming.From, renaming.First) is { } earlier)
        {
            if (renaming.Last > earlier.Last) Rename(renaming with { First = earlier.Last + 1, ToFirst = renaming.NewNameOf(earlier.Last + 1) });
            var length = Math.Min(earlier.Last, renaming.Last) - renaming.First;
            var mine = new SlotRange(earlier.To, earlier.NewNameOf(renaming.First), earlier.NewNameOf(renaming.First) + length);
            var other = new SlotRange(renaming.To, renaming.ToFirst, renaming.ToFirst + length);
            if (mine == other || other.Slot == renaming.From || Table.Find(other.Slot, other.First) is not null) return;
            var keep = new Dot(Table[mine.Slot], mine.First) < new Dot(Table[other.Slot], other.First);
            var (winner, loser) = keep ? (mine, other) : (other, mine);
            renaming = new Renaming(loser.Slot, loser.First, loser.Last, winner.Slot, winner.First);
            if (Table.Find(renaming.From, renaming.First) is not null) return;
        }

        var seenOld = Clock.Intersect(DotSet.Of(Table[renaming.From], renaming.First, renaming.Last));
        var seenNew = Clock.Intersect(DotSet.Of(Table[renaming.To], renaming.ToFirst, renaming.NewNameOf(renaming.Last)));
        Steps.Add(new RenamingStep(renaming, seenOld, seenNew));
        Table.Rename(renaming);
        Clock = Table.Resolve(Clock);
    }
}

/// <summary>A renaming, and which of its dots the replica has seen under each name.</summary>
internal sealed record RenamingStep(Renaming Renaming, DotSet SeenOld, DotSet SeenNew)
{
    public bool MayChangeItems => !SeenOld.IsEmpty || !SeenNew.IsEmpty;

    /// <summary>
    /// Renames the items of a key. If the compaction arrived late, a dot may be known under both names. It is then one dot, and its item is
    /// live only if it is live under both.
    /// </summary>
    public async Sliced Rename(KeyEditor key, ReplicaTable table)
    {
        var (tree, back, liveOld) = (key.Apply(), Renaming.Inverse, default(DotBitmap));
        foreach (var slice in tree.Slices(key.Slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (item.Slot != Renaming.From || !Renaming.Contains(item.Counter)) continue;
                (liveOld ??= new DotBitmap()).Add(item.Slot, item.Counter);
                key.Add(ItemEdit.Drop(item));
                var renamed = Renaming.NewNameOf(item.Counter);
                if (!SeenNew.Contains(table[Renaming.To], renamed)) key.Add(ItemEdit.Add(item.PathMemory, Renaming.To, renamed, item.StoredPayload));
            }

            await key.Visit(slice.ByteCount);
        }

        foreach (var slice in tree.Slices(key.Slicer.SliceBytes))
        {
            foreach (ref readonly var item in slice)
            {
                if (item.Slot != Renaming.To || !back.Contains(item.Counter)) continue;
                var former = back.NewNameOf(item.Counter);
                if (SeenOld.Contains(table[Renaming.From], former) && liveOld?.Contains(Renaming.From, former) != true) key.Add(ItemEdit.Drop(item));
            }

            await key.Visit(slice.ByteCount);
        }
    }
}
