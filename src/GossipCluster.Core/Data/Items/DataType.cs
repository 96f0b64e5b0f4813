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
