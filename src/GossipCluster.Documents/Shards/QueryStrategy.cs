using System.Diagnostics;
using GossipCluster.Core.Shards.Requests;
using GossipCluster.Documents.Queries;

namespace GossipCluster.Documents.Shards;

/// <summary>One way to answer a query. It gets the result of each step that it has asked for.</summary>
internal abstract class QueryStrategy
{
    protected const int ParallelReadsMax = 128;

    public abstract QueryCost Cost { get; }

    /// <param name="elapsed">The time since the query began.</param>
    public abstract QueryStep Next(TimeSpan elapsed);

    public virtual void Scanned(IEnumerable<ScanResult> ofShards) => throw new UnreachableException();

    public virtual void Read(IReadOnlyList<ReadReply> replies) => throw new UnreachableException();

    public virtual void Searched(IReadOnlyList<Findings> results) => throw new UnreachableException();

    public virtual void Decided(ReadReply reply) => throw new UnreachableException();
}
