namespace GossipCluster.Core.Data.Items;

/// <summary>What some increments with ids add up to. An id counts once, however many nodes have applied it.</summary>
/// <param name="Count">The number of different ids.</param>
/// <param name="Total">The sum of their amounts.</param>
public readonly record struct IdSum(long Count, Int128 Total)
{
    /// <summary>One increment.</summary>
    internal static IdSum Of(long amount) => new(1, amount);

    /// <summary>The increments of both.</summary>
    public static IdSum operator +(IdSum left, IdSum right) => new(left.Count + right.Count, left.Total + right.Total);

    /// <summary>The increments on the left, without those on the right.</summary>
    public static IdSum operator -(IdSum left, IdSum right) => new(left.Count - right.Count, left.Total - right.Total);
}
