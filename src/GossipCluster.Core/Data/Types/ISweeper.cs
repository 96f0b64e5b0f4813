using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>Finds <i>leftovers</i>: live items that no reader sees, because what they belong to is gone.</summary>
public interface ISweeper
{
    /// <summary>True if the edits that have led to this key may have left some.</summary>
    bool AreLeftBy(ReadOnlySpan<ItemEdit> edits, ItemTree tree);

    /// <summary>True if a slice of this key may have some.</summary>
    bool AreIn(ItemTree slice, ItemTree tree);

    /// <summary>False if neither the item at this path nor a later one makes its key exist.</summary>
    bool CanMakeKeyExist(ReadOnlySpan<byte> path);

    /// <summary>Goes through a whole key.</summary>
    Sliced<Leftovers> Find(ItemTree tree, ReplicaTable table, SettledItems settled, Slicer slicer);
}

/// <summary>The leftovers of a key that can be swept now, and whether it has others.</summary>
public readonly record struct Leftovers(List<(int Slot, long Counter)> Dots, bool OthersWait);
