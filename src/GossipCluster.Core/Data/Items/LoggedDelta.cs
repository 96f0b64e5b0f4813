namespace GossipCluster.Core.Data.Items;

/// <summary>A change of one key as the log keeps it and peers receive it: one write (<see cref="Delta"/>) or several joined (<see cref="JoinedDelta"/>).</summary>
public abstract class LoggedDelta(byte[] bytes, Key key, int[] slots)
{
    /// <summary>The key that was changed.</summary>
    public Key Key { get; } = key;

    /// <summary>The wire form.</summary>
    public ReadOnlyMemory<byte> Bytes => bytes;

    /// <summary>Returns the delta as a record.</summary>
    public Record ToRecord() => new(Kind, bytes);

    internal abstract RecordKind Kind { get; }

    /// <summary>The slots of the replica ids, indexed by their numbers in the bytes.</summary>
    public int[] Slots { get; } = slots;

    /// <summary>The number of bytes after version, key and ids. A joined delta takes over at most about this many of them.</summary>
    internal abstract int BodyBytes { get; }

    private protected byte[] Raw => bytes;
}
