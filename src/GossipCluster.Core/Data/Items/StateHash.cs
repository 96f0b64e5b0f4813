using System.Runtime.CompilerServices;
using GossipCluster.Core.Causality;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Items;

/// <summary>The hash of a key's live items: the sum of their <see cref="ItemHash"/>es, or 0 if there are none.</summary>
internal static class StateHash
{
    public static UInt128 Of(Key key, ItemTree tree, ReplicaTable table)
    {
        UInt128 sum = 0;
        foreach (ref readonly var item in tree) sum = unchecked(sum + OfItem(key, item.Path, table[item.Slot], item.Counter, item.StoredPayload.Span));
        return sum;
    }

    /// <summary>The same in slices.</summary>
    public static async Sliced<UInt128> Of(Key key, ItemTree tree, ReplicaTable table, Slicer slicer)
    {
        UInt128 sum = 0;
        foreach (var slice in tree.Slices(slicer.SliceBytes))
        {
            sum = unchecked(sum + Of(key, slice, table));
            await slicer.Visit(slice.ByteCount);
        }

        return sum;
    }

    /// <summary>The same for reads. Branches keep their sums, so only those that have changed since the last read are hashed.</summary>
    /// <remarks>Audits must not use it, because they look for items that have changed without an edit.</remarks>
    public static async Sliced<UInt128> Cached(Key key, ItemTree tree, ReplicaTable table, Slicer slicer)
    {
        if (tree.Root is not ItemTree.Branch branch)
        {
            await slicer.Visit(tree.ByteCount);
            return Of(key, tree, table);
        }

        if (branch.Digest is { } known) return known.Value;
        UInt128 sum = 0;
        foreach (var child in branch.Children) sum = unchecked(sum + await Cached(key, new ItemTree(child), table, slicer));
        branch.Digest = new StrongBox<UInt128>(sum);
        return sum;
    }

    /// <summary>What edits add to the hash of a key.</summary>
    public static UInt128 OfEdits(Key key, ReadOnlySpan<ItemEdit> edits, ReplicaTable table)
    {
        UInt128 difference = 0;
        foreach (ref readonly var edit in edits)
        {
            var hash = OfItem(key, edit.Path.Span, table[edit.Slot], edit.Counter, edit.Payload.Span);
            difference = unchecked(edit.IsAdd ? difference + hash : difference - hash);
        }

        return difference;
    }

    public static UInt128 OfItem(Key key, ReadOnlySpan<byte> path, ReplicaId replica, long counter, ReadOnlySpan<byte> payload) =>
        ItemHash.Of(key.Flat, path, replica.Node, replica.Generation, counter, payload);
}
