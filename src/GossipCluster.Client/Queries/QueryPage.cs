namespace GossipCluster.Client;

/// <summary>One result of a query.</summary>
/// <param name="Key">The key within the bucket.</param>
/// <param name="Value">Its value, as a read would return it.</param>
public sealed record Found<T>(string Key, T Value);

/// <summary>Some results of a query, in its order.</summary>
/// <param name="Results">The keys with their values.</param>
/// <param name="Next">The cursor for the next page, as in <see cref="IndexQuery.After"/>; null if no more results follow.</param>
public sealed record QueryPage<T>(IReadOnlyList<Found<T>> Results, string? Next)
{
    /// <summary>True if results may be missing because too few primaries have answered. <see cref="IndexQuery.PR"/> refuses that.</summary>
    public bool IsPartial { get; init; }

    /// <summary>True if the next page would cost another scan.</summary>
    internal bool IsScanned { get; init; }

    /// <summary>Holds the JSON of the results; null if they are copies. Disposing it after their last use only saves garbage.</summary>
    internal IDisposable? Memory { get; init; }
}
