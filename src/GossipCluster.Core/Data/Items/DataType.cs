using GossipCluster.Core.Causality;
using GossipCluster.Core.Wire;

namespace GossipCluster.Core.Data.Items;

/// <summary>The type of a datum or of a map's field. The numbers are on disk and on the wire: never change one.</summary>
public enum DataType : byte
{
    /// <summary>A sum that can increase and decrease: 64 bits for each replica id that contributes, 128 bits in total.</summary>
    Counter = 1,

    /// <summary>A set of byte strings. An add wins over a concurrent remove.</summary>
    Set = 2,

    /// <summary>A set of byte strings that only grows.</summary>
    GSet = 3,

    /// <summary>One value of bytes. Of values written concurrently, the one with the greatest (timestamp, dot) wins; a client can request all of them.</summary>
    Register = 4,

    /// <summary>True or false. An enable wins over a concurrent disable.</summary>
    Flag = 5,

    /// <summary>A HyperLogLog of precision 14: the number of distinct elements that were added, accurate to about 2 percent.</summary>
    Hll = 6,

    /// <summary>Named fields, each of one of these types, including maps.</summary>
    Map = 7,

    /// <summary>A number that never goes below zero: a bounded counter. It cannot be a field of a map.</summary>
    Limit = 8,

    /// <summary>Byte strings in order. Elements are added at either end, and all concurrent adds stay.</summary>
    List = 9,

    /// <summary>Byte strings with a score each. The last score wins, all increments count, and an add wins over a concurrent remove.</summary>
    SortedSet = 10,
}

/// <summary>Which items a key or field of a type can have.</summary>
internal static class DataTypeItems
{
    /// <summary>True if a replica of this version can have written such an item. Anything else is kept out of a replica's state.</summary>
    /// <param name="type">The type of the key or field.</param>
    /// <param name="node">What the item is to it, see <see cref="ItemPath"/>.</param>
    /// <param name="payload">The item's payload.</param>
    public static bool CanHave(this DataType type, byte node, ReadOnlySpan<byte> payload) => (type, node) switch
    {
        (DataType.Counter, ItemPath.Value) => SignedSize(payload) == payload.Length,
        (DataType.Counter, ItemPath.Write) => payload.IsEmpty || SignedSize(payload) == payload.Length,
        (DataType.Register, ItemPath.Value) => SignedSize(payload) > 0 && (payload[0] != 0 || (payload.Length > WriteId.ByteCount && SignedSize(payload[(WriteId.ByteCount + 1)..]) > 0)),
        (DataType.Hll, ItemPath.Value) => HllRegisters.IsValid(payload),
        (DataType.Flag, ItemPath.Value) => payload.Length is 0 or WriteId.ByteCount,
        (DataType.Set or DataType.GSet, ItemPath.Element) => payload.Length is 0 or WriteId.ByteCount,
        (DataType.Set or DataType.GSet or DataType.Flag or DataType.Map or DataType.List or DataType.SortedSet, ItemPath.Presence) => payload.Length is 0 or WriteId.ByteCount,
        (DataType.List, ItemPath.Element) => WriteId.Skip(payload) is [1, ..],
        (DataType.SortedSet, ItemPath.Element) => WriteId.Skip(payload) is ([1, ..] and { Length: 17 }) or ([2, ..] and { Length: 9 }),
        (DataType.Limit, ItemPath.Value) => AreNumbers(payload, 2),
        (DataType.Limit, ItemPath.Element) => AreNumbers(payload, 6),
        (DataType.Limit, ItemPath.Write) => payload.IsEmpty || (SignedSize(payload) is > 0 and var size && AreNumbers(payload[size..], 1)),
        (_, ItemPath.Write) => payload.IsEmpty,
        (_, ItemPath.Life) => payload.Length <= 1,
        (_, ItemPath.Removed) => payload.Length > 1 && payload.Length % WriteId.ByteCount == 1 && payload[0] <= 1,
        (_, ItemPath.Unseen) => payload.Length > 1 && payload[0] <= 1 && DotSet.TryRead(payload[1..], out _, out _),
        _ => false,
    };

    private static bool AreNumbers(ReadOnlySpan<byte> payload, int count)
    {
        var reader = new WireReader(payload);
        for (var i = 0; i < count; i++) reader.ReadLong();
        return reader.AtEnd;
    }

    /// <summary>The length of the varint at the start; -1 if there is none.</summary>
    private static int SignedSize(ReadOnlySpan<byte> payload)
    {
        var reader = new WireReader(payload);
        reader.ReadSigned();
        return reader.Failed ? -1 : reader.Position;
    }
}
