namespace GossipCluster.Core.Data.Items;

/// <summary>Receives the names and sizes of keys from a walk that unpacks no items.</summary>
public interface IKeySizes
{
    /// <param name="flat">The flat form of the key. It is valid only during the call.</param>
    /// <param name="heldBytes">The key's part of <see cref="KeyTable.Bytes"/>.</param>
    /// <param name="itemBytes">The size of its items, unpacked.</param>
    /// <param name="isCold">True if the items are on disk.</param>
    void Add(ReadOnlySpan<byte> flat, long heldBytes, int itemBytes, bool isCold);
}
