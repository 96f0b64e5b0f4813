using GossipCluster.Core.Cluster.Metadata;
using GossipCluster.Core.Data.Items;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Hosting;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Queries;

/// <summary>The request for one page of a query.</summary>
/// <param name="Bucket">Any key of the bucket.</param>
/// <param name="Filter">The index, and which of its values are wanted.</param>
/// <param name="Quorum">The quorum of each partition. Its n is the bucket type's n_val.</param>
public sealed record Query(Key Bucket, QueryFilter Filter, ReadQuorum Quorum)
{
    /// <summary>The greatest <see cref="Limit"/>.</summary>
    public const int LimitMax = 1000;

    /// <summary>The most keys of the page.</summary>
    /// <value>1 to <see cref="LimitMax"/>. Default: 100.</value>
    public int Limit { get; init; } = 100;

    /// <summary>The page ends with the key that brings its values to this size.</summary>
    /// <value>Default: 4 MiB.</value>
    public int BytesMax { get; init; } = 4 << 20;

    /// <summary>True to begin with the greatest value.</summary>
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

    /// <summary>The query in a form that all members of a cluster can answer.</summary>
    internal Query For(ShardView? cluster) =>
        cluster?.HasMemberWithout(Capability.TimeSpellings) == true ? this with { Filter = Filter.ByText } : this;
}

/// <summary>A key that matches, and its value if the query asks for it.</summary>
public sealed record QueryMatch(Key Key, DataValue? Value);

/// <summary>The result of a <see cref="Query"/>.</summary>
public abstract record QueryReply
{
    private QueryReply()
    {
    }

    /// <summary>The next matches in order, and the cursor of the next page; null after the last page.</summary>
    public sealed record Page(IReadOnlyList<QueryMatch> Matches, string? Next) : QueryReply
    {
        /// <summary>True if fewer than R up-to-date primaries of a partition have answered. Acknowledged writes may be missing.</summary>
        public bool IsPartial { get; init; }
    }

    /// <summary>503: too few replicas have built the index.</summary>
    public sealed record Building(string Sentence) : QueryReply;

    /// <summary>503: matches could be missing.</summary>
    public sealed record Incomplete(string Sentence) : QueryReply;

    /// <summary>The read of a candidate has failed with this reply.</summary>
    public sealed record ReadFailed(ReadReply Reply) : QueryReply;
}
