using System.Diagnostics;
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

    /// <summary>A JSON object whose members merge one by one. It cannot be a field of a map.</summary>
    Document = 11,
}

/// <summary>Which items a key or field of a type can have.</summary>
internal static class DataTypeItems
{
    /// <summary>True if a replica of this version can have written such an item. Anything else is kept out of a replica's state.</summary>
    /// <param name="type">The type of the key or field.</param>
    /// <param name="node">What the item is to it, see <see cref="ItemPath"/>.</param>
    /// <param name="payload">The item's payload.</param>
    public static bool CanHave(this DataType type, byte node, ReadOnlySpan<byte> payload) => node switch
    {
        ItemPath.Life => payload.Length <= 1,
        ItemPath.Alias => payload.Length is > 0 and <= Key.NameBytesMax && payload[0] != byte.MaxValue,
        ItemPath.Cover => DotSet.TryRead(payload, out _, out _),
        ItemPath.Removed when ResetNote.IsValid(payload) => true,
        ItemPath.Removed => payload.Length > 1 && payload.Length % WriteId.ByteCount == 1 && payload[0] <= 1,
        ItemPath.Unseen => payload.Length > 1 && payload[0] <= 1 && DotSet.TryRead(payload[1..], out _, out _),
        ItemPath.Write when payload.IsEmpty => true,
        _ => Enum.IsDefined(type) && IsContent(type, node, payload),
    };

    private static bool IsContent(DataType type, byte node, ReadOnlySpan<byte> payload) => type switch
    {
        DataType.Counter when node == ItemPath.Value && (Share.IsValid(payload) || Subtotal.IsValid(payload)) => true,
        DataType.Counter => node is ItemPath.Value or ItemPath.Write && SignedSize(payload) == payload.Length,
        DataType.Set or DataType.GSet => node is ItemPath.Element or ItemPath.Presence && IsEmptyOrId(payload),
        DataType.Register => node == ItemPath.Value && SignedSize(payload) > 0
            && (payload[0] != 0 || (payload.Length > WriteId.ByteCount && SignedSize(payload[(WriteId.ByteCount + 1)..]) > 0)),
        DataType.Flag => node is ItemPath.Value or ItemPath.Presence && IsEmptyOrId(payload),
        DataType.Hll => node == ItemPath.Value && HllRegisters.IsValid(payload),
        DataType.Map => node == ItemPath.Presence && IsEmptyOrId(payload),
        DataType.Limit => (node == ItemPath.Value && AreNumbers(payload, 2))
            || (node == ItemPath.Element && AreNumbers(payload, 6))
            || (node == ItemPath.Write && SignedSize(payload) is > 0 and var size && AreNumbers(payload[size..], 1)),
        DataType.List => (node == ItemPath.Presence && IsEmptyOrId(payload))
            || (node == ItemPath.Element && WriteId.Skip(payload) is [1, ..]),
        DataType.SortedSet when node == ItemPath.Element && Share.IsValid(payload) => true,
        DataType.SortedSet => (node == ItemPath.Presence && IsEmptyOrId(payload))
            || (node == ItemPath.Element && WriteId.Skip(payload) is ([1, ..] and { Length: 17 }) or ([2, ..] and { Length: 9 })),
        DataType.Document => DocumentItem.IsValid(node, payload),
        _ => throw new UnreachableException($"No items for type {type}."),
    };

    private static bool IsEmptyOrId(ReadOnlySpan<byte> payload) => payload.Length is 0 or WriteId.ByteCount;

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
