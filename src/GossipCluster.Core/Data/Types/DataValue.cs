using System.Diagnostics;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Slicing;

namespace GossipCluster.Core.Data.Types;

/// <summary>The value of a datum or a field, as a reader sees it. It depends only on the live items: the same state gives the same value, byte for byte.</summary>
public abstract partial record DataValue
{
    /// <summary>Creates a value of a data type.</summary>
    protected DataValue(DataType type) => Type = type;

    /// <summary>The data type.</summary>
    public DataType Type { get; }
}

/// <summary>Computes the value of a key or field from its live items.</summary>
public abstract class ValueBuilder
{
    /// <summary>False if the items are only notes about writes. The key or field then does not exist.</summary>
    public virtual bool HasValue => true;

    /// <summary>Adds an item.</summary>
    /// <param name="path">The part of the item's path that is below the key or field.</param>
    /// <param name="item">The item.</param>
    /// <param name="table">The replica ids of the slots.</param>
    /// <param name="notes">The notes of the key; null if it has none. They do not hide the item.</param>
    public abstract void Take(ReadOnlySpan<byte> path, in ItemView item, ReplicaTable table, KeyNotes? notes);

    /// <summary>Adds the remaining increments of a counter. The path is that of the first one, below the key or field.</summary>
    /// <returns>False if they must be added one by one.</returns>
    public virtual bool TryTake(ReadOnlySpan<byte> path, IdRun run) => throw new UnreachableException("Only counters have runs.");

    /// <summary>The value of all items that were added. Not called if there is none.</summary>
    public abstract DataValue ToValue();

    /// <summary>The same in slices. Only types that sort their elements override it.</summary>
    public virtual Sliced<DataValue> ToValue(Slicer slicer) => ToValue();
}
