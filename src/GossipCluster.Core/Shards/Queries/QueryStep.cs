using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Core.Shards.Queries;

/// <summary>What a <see cref="PageCoordination"/> needs next.</summary>
internal abstract record QueryStep
{
    private QueryStep()
    {
    }

    /// <summary>Pass this to <see cref="IndexScans"/> in every shard, and the results to <see cref="PageCoordination.Scanned"/>.</summary>
    public sealed record Scan(IndexSelection Selection, ReadQuorum Quorum, bool NeedsMajority, TimeSpan Timeout) : QueryStep
    {
        /// <summary>In an atomic bucket, a clock with all decisions before the query. One replica with it replaces the quorum.</summary>
        public DotSet? Decided { get; init; }
    }

    /// <summary>Run these reads, and pass their replies in the same order to <see cref="PageCoordination.Read"/>.</summary>
    public sealed record Read(IReadOnlyList<ReadCommand> Commands) : QueryStep;

    /// <summary>Answer the client.</summary>
    public sealed record Answer(QueryReply Reply) : QueryStep;
}
