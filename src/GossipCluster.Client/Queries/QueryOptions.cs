namespace GossipCluster.Client;

/// <summary>Options of a <see cref="DocumentQuery{T}"/>. They hold for each of its requests.</summary>
public sealed record QueryOptions
{
    /// <inheritdoc cref="ReadOptions.R"/>
    public Quorum R { get; init; }

    /// <inheritdoc cref="ReadOptions.PR"/>
    public Quorum PR { get; init; }

    /// <inheritdoc cref="ReadOptions.AllRegions"/>
    public bool AllRegions { get; init; }

    /// <inheritdoc cref="ReadOptions.Timeout"/>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The name of an index to use even if it must be read whole, such as <see cref="IndexQuery.KeyIndex"/>.</summary>
    /// <remarks>The query finds only the documents that this index has.</remarks>
    /// <value>Default: the node chooses an index, and scans the bucket if none fits.</value>
    public string? Index { get; init; }

    /// <summary>The most documents that one request may read if no index fits. With 0, such a query is refused.</summary>
    /// <value>Default: the property <c>scan_budget</c> of the bucket type, which is 100,000 unless you set it.</value>
    public int? Budget { get; init; }

    /// <summary>Accepts answers that may lack documents because too few primaries have answered, and is called for each.</summary>
    /// <value>Default: a page reports that in <see cref="QueryPage{T}.IsPartial"/>, and all other results throw.</value>
    public Action? OnPartial { get; init; }

    /// <summary>Is called with the work that each request has caused.</summary>
    public Action<QueryStats>? OnStats { get; init; }

    internal string Query() => QueryText.Of(("r", R.Value), ("pr", PR.Value), ("timeout", Timeout), ("regions", AllRegions ? "all" : null));
}

/// <summary>The work for one request of a query. If it far exceeds the results, another index would fit better.</summary>
/// <param name="Index">The name of the index that was used. If none fitted, it begins with <c>scan(</c>.</param>
/// <param name="Entries">How many of its entries were read.</param>
/// <param name="Documents">How many documents were read.</param>
public sealed record QueryStats(string Index, long Entries, long Documents);
