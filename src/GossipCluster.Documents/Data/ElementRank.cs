using System.Buffers.Binary;
using GossipCluster.Core.Wire;

namespace GossipCluster.Documents.Data;

/// <summary>The numbers by which an element is sorted. They are compared one by one, like the numbers of a section in a book.</summary>
/// <remarks>A new rank counts on from a neighbor. So many inserts at one point make a number greater, not the rank longer.</remarks>
internal static class ElementRank
{
    public static Comparer<long[]> Order { get; } = Comparer<long[]>.Create((one, other) => one.AsSpan().SequenceCompareTo(other));

    /// <summary>The rank of an element that nobody has moved. Without a position, it is in the text, which precedes all appends.</summary>
    public static long[] Natural(ReadOnlySpan<byte> position, int index)
    {
        if (position.IsEmpty) return [0, index];

        var order = BinaryPrimitives.ReadInt64BigEndian(position);
        var hash = BinaryPrimitives.ReadInt64BigEndian(position[sizeof(long)..]) >>> 2;
        return [order, hash, index];
    }

    /// <summary>Numbers such that every rank which begins with them is between two others; null if those are equal.</summary>
    /// <param name="lower">Empty at the front.</param>
    /// <param name="upper">Empty at the end. The result then keeps the first number of the lower rank, so appends follow it.</param>
    public static long[]? Between(long[] lower, long[] upper)
    {
        if (upper.Length == 0) return lower.Length == 0 ? [0] : Above(lower, kept: 1);
        if (Order.Compare(lower, upper) >= 0) return null;

        var common = lower.AsSpan().CommonPrefixLength(upper);
        if (common == lower.Length) return [.. lower, upper[common] - 1];
        return Above(lower, kept: lower[common] + 1 < upper[common] ? common : common + 1);
    }

    public static long[] Read(ReadOnlySpan<byte> stored)
    {
        List<long> numbers = [];
        var reader = new WireReader(stored);
        while (reader is { Remaining: > 0, Failed: false }) numbers.Add(reader.ReadSigned());
        return [.. numbers];
    }

    public static byte[] ToBytes(long[] rank)
    {
        var stored = new WireWriter();
        foreach (var number in rank) stored.WriteSigned(number);
        return stored.Finish();
    }

    private static long[] Above(long[] rank, int kept) => [.. rank.AsSpan(0, kept), kept < rank.Length ? rank[kept] + 1 : 0];
}
