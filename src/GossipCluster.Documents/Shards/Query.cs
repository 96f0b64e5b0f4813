using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Data;
using GossipCluster.Documents.Queries;
using GossipCluster.Documents.Queries.Scans;

namespace GossipCluster.Documents.Shards;

/// <summary>The request for one page of a query.</summary>
/// <param name="Bucket">Any key of the bucket.</param>
/// <param name="Filter">The index and its wanted values, if reading candidates can answer the query. Otherwise null.</param>
/// <param name="Quorum">The quorum of each partition. Its n is the bucket type's n_val.</param>
public sealed record Query(Key Bucket, QueryFilter? Filter, ReadQuorum Quorum)
{
    /// <summary>The greatest <see cref="Limit"/>.</summary>
    public const int LimitMax = SearchTask.LimitMax;

    /// <summary>The greatest <see cref="Limit"/> of a scan that returns only keys.</summary>
    public const int ScannedKeysMax = SearchTask.ScannedKeysMax;

    /// <summary>The greatest <see cref="Skip"/>.</summary>
    public const int SkipMax = 10_000;

    /// <summary>How replicas search for documents; null to read the candidates of <see cref="Filter"/>.</summary>
    public QueryPlan? Plan { get; init; }

    /// <summary>The name of the index. That of a scan is <c>scan</c>, with its order in parentheses.</summary>
    public string Index => Plan?.Path.Shape.Name ?? Filter!.Index;

    /// <summary>How many results to leave out before the page.</summary>
    /// <value>0 to <see cref="SkipMax"/>.</value>
    public int Skip { get; init; }

    /// <summary>The greatest <see cref="Limit"/> for a page without values.</summary>
    public int KeysMax => Plan is { IsScan: true } ? ScannedKeysMax : LimitMax;

    /// <summary>The client, for the log of slow requests.</summary>
    public IRequestSource? Source { get; init; }

    /// <summary>The most keys of the page.</summary>
    /// <value>1 to <see cref="LimitMax"/>. Default: 100.</value>
    public int Limit { get; init; } = 100;

    /// <summary>The page ends with the key that brings its values to this size.</summary>
    /// <value>Default: 4 MiB.</value>
    public int BytesMax { get; init; } = 4 << 20;

    /// <summary>True to begin with the greatest value of <see cref="Filter"/>.</summary>
    public bool IsDescending { get; init; }

    /// <summary>False to return only keys.</summary>
    public bool ReturnsValues { get; init; } = true;

    /// <summary>True if the reads decide. The query is then refused without a majority of each partition's primaries.</summary>
    public bool NeedsMajority { get; init; }

    /// <summary>The longest that the client waits. After half of it, a page ends with what it has.</summary>
    /// <value>Default: 5 s.</value>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The position at which the previous page has ended: see <see cref="QueryCursor"/>.</summary>
    internal byte[]? After { get; init; }

    /// <summary>True if a scan has read a quarter of its budget or more.</summary>
    public bool IsLargeScan(QueryReply reply) => Plan is { IsScan: true, Search.Budget: var budget }
        && (reply is QueryReply.OverBudget || (reply is QueryReply.Page page && 4 * page.Cost.Reads >= budget));

    internal SearchTask TaskAfter(byte[]? position) => new(Bucket, Plan!, position, Limit, BytesMax, ReturnsValues && !Plan!.IsTotal);
}

/// <summary>A key that matches, and its value if the query asks for it.</summary>
public sealed record QueryMatch(Key Key, DataValue? Value)
{
    internal static QueryMatch Of(FoundRow row) => new(row.Key, row.Json.IsEmpty ? null : new DocumentValue(row.Json));
}

/// <summary>The result of a <see cref="Query"/>.</summary>
public abstract record QueryReply
{
    private QueryReply()
    {
    }

    internal QueryObstacle Obstacle { get; init; }

    /// <summary>The next matches in order, and the cursor of the next page; null after the last page.</summary>
    public sealed record Page(IReadOnlyList<QueryMatch> Matches, string? Next) : QueryReply
    {
        /// <summary>True if fewer than R up-to-date primaries of a partition have answered. Acknowledged writes may be missing.</summary>
        public bool IsPartial { get; init; }

        /// <summary>For a count or a sum, the part of it between the two cursors. The page then has no matches.</summary>
        public Total? Total { get; init; }

        /// <summary>The totals by their values, in order; null unless the query has a group.</summary>
        public IReadOnlyList<GroupTotal>? Groups { get; init; }

        /// <summary>How much the query has read for this page.</summary>
        public QueryCost Cost { get; init; }
    }

    /// <summary>503: too few replicas have built the index.</summary>
    public sealed record Building(string Sentence) : QueryReply;

    /// <summary>503: matches could be missing.</summary>
    public sealed record Incomplete(string Sentence) : QueryReply;

    /// <summary>400: a match has a value that a sum cannot include.</summary>
    public sealed record NotANumber(string Sentence) : QueryReply;

    /// <summary>413: the condition has too many tests for a large document, or the query too many groups.</summary>
    public sealed record TooLarge(string Sentence) : QueryReply;

    /// <summary>400: no index fits, and a scan would read more documents than its budget.</summary>
    public sealed record OverBudget : QueryReply;

    /// <summary>The read of a candidate has failed with this reply.</summary>
    public sealed record ReadFailed(ReadReply Reply) : QueryReply;
}
