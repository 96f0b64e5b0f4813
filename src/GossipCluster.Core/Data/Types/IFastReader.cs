using GossipCluster.Core.Data.Items;

namespace GossipCluster.Core.Data.Types;

/// <summary>Computes the value of a small key faster than a <see cref="ValueBuilder"/>. A method returns null if it cannot.</summary>
public interface IFastReader
{
    /// <summary>The largest key that it is asked for.</summary>
    int BytesMax { get; }

    /// <summary>Reads all items that count.</summary>
    DataValue? TryRead(ReadOnlySpan<ItemView> items, ReplicaTable table, KeyNotes? notes);

    /// <summary>Reads the bytes of a key with one leaf. It must return null if the key has notes or times.</summary>
    DataValue? TryReadLeaf(byte[] leaf);
}
