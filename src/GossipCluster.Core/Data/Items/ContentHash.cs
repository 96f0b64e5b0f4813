using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Items;

/// <summary>The hash of a key for backups: keys with equal hashes have equal values. A compaction of ids does not change it.</summary>
/// <remarks>
/// It leaves out the generation and the counter of each dot, which are all that a compaction changes. A note or a cover can hide an item
/// by its dot, so a key that has one gets its <see cref="StateHash"/> instead.
/// </remarks>
internal static class ContentHash
{
    public static async Sliced<ulong> Of(Key key, ItemTree tree, ReplicaTable table, Slicer slicer)
    {
        UInt128 sum = 0;
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            if (WithoutNames(key, slice, table) is not { } part) return (ulong)await StateHash.Of(key, tree, table, slicer);

            sum = unchecked(sum + part);
            await slicer.Visit(slice.ByteCount);
        }

        return (ulong)sum;
    }

    /// <summary>Null if the names of the dots can matter.</summary>
    private static UInt128? WithoutNames(Key key, ItemTree items, ReplicaTable table)
    {
        UInt128 sum = 0;
        foreach (ref readonly var item in items)
        {
            if (item.Path[1] is ItemPath.Removed or ItemPath.Unseen or ItemPath.Cover) return null;

            var hash = ItemHash.Of(key.Flat, item.Path, table[item.Slot].Node, generation: 0, counter: 0, item.StoredPayload.Span);
            sum = unchecked(sum + hash);
        }

        return sum;
    }
}
