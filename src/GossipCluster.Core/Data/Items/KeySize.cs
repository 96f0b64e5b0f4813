namespace GossipCluster.Core.Data.Items;

/// <summary>The size of a key's items, unpacked. At most one of the two is above 0.</summary>
internal readonly record struct KeySize(int InMemory, int OnDisk)
{
    public int ItemBytes => InMemory + OnDisk;

    /// <summary>The size of the items or the stub.</summary>
    public int KeptBytes => OnDisk > 0 ? Stub.ByteCount : InMemory;

    public static KeySize Of(ItemTree kept) => Stub.In(kept) is { } stub ? new(0, stub.ItemBytes) : new(PackedLeaf.ItemBytesOf(kept), 0);
}
