using GossipCluster.Core.Causality;
using GossipCluster.Core.Data.Items;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>Some partitions that one shard of a node searches for a query, and how far it has come.</summary>
internal sealed class SearchSource(NodeName node, List<SurveyedPartition> partitions, List<Key> skipped)
{
    public NodeName Node => node;

    public List<SurveyedPartition> Partitions => partitions;

    /// <inheritdoc cref="SearchRequest.Skipped"/>
    public List<Key> Skipped => skipped;

    /// <summary>Its next search begins after this position.</summary>
    public byte[]? Reached { get; set; }

    public bool HasBegun { get; private set; }

    public bool HasEnded => HasBegun && Reached is null;

    public Total Total { get; private set; }

    public void Note(Findings findings)
    {
        HasBegun = true;
        Reached = findings.Reached;
        Total = Total.Plus(findings.Total);
    }
}

/// <summary>Puts the answer of a <see cref="SurveyedSearch"/> together.</summary>
internal abstract class SearchResults
{
    /// <summary>Why the parts make no answer; null if they do.</summary>
    public virtual QueryReply? Failure => null;

    /// <summary>The sources to search next. There is one, unless <see cref="TryFinish"/> has a result.</summary>
    public abstract List<SearchSource> NextSources();

    /// <summary>Adds what a source has found.</summary>
    public virtual void Add(Findings findings)
    {
    }

    /// <summary>Adds a match that the sources skip. It can lie before the cursor.</summary>
    public abstract void AddRead(FoundRow row, ReadOnlyMemory<byte> json, Total total);

    /// <summary>Null if more searches are needed. A late query ends as soon as its cursor would move on.</summary>
    public abstract QueryReply.Page? TryFinish(bool isLate);
}
