using System.IO.Hashing;

namespace GossipCluster.Core.Data.Items;

/// <summary>What some increments with ids add up to. An id counts once, however many nodes have applied it.</summary>
/// <param name="Count">The number of different ids.</param>
/// <param name="Total">The sum of their amounts.</param>
/// <param name="Hash">The sum of the hashes of the ids, modulo 2^64. It is the same on every node.</param>
internal readonly record struct IdSum(long Count, Int128 Total, ulong Hash)
{
    /// <summary>One increment. The id has the form that items contain.</summary>
    public static IdSum Of(ReadOnlySpan<byte> id, long amount) => new(1, amount, XxHash3.HashToUInt64(id));

    public static IdSum operator +(IdSum left, IdSum right) =>
        new(left.Count + right.Count, left.Total + right.Total, unchecked(left.Hash + right.Hash));

    public static IdSum operator -(IdSum left, IdSum right) =>
        new(left.Count - right.Count, left.Total - right.Total, unchecked(left.Hash - right.Hash));
}
