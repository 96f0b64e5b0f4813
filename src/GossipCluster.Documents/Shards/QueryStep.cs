using GossipCluster.Core.Causality;
using GossipCluster.Core.Shards.Coordination;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Documents.Shards;

/// <summary>The next thing that a <see cref="QueryStrategy"/> needs.</summary>
internal abstract record QueryStep
{
    private QueryStep()
    {
    }

    /// <summary>Pass this to <see cref="Surveys"/> in every shard, and the results to <see cref="QueryStrategy.Scanned"/>.</summary>
    public sealed record Scan(IndexSelection Selection, ReadQuorum Quorum, bool NeedsMajority, TimeSpan Timeout) : QueryStep
    {
        /// <summary>In an atomic bucket, a clock with all decisions before the query. One replica with it replaces the quorum.</summary>
        public DotSet? Decided { get; init; }

        /// <summary>True to find the replicas with the greatest clocks, instead of entries.</summary>
        public bool IsSurvey { get; init; }

        /// <summary>False to fail soon if the logs of the replicas cannot name their differences.</summary>
        public bool WaitsForSync { get; init; } = true;
    }

    /// <summary>Run these reads, and pass their replies in the same order to <see cref="QueryStrategy.Read"/>.</summary>
    public sealed record Read(IReadOnlyList<ReadCommand> Commands) : QueryStep;

    /// <summary>Pass each to <see cref="Searches"/> in its shard, and the results to <see cref="QueryStrategy.Searched"/>.</summary>
    public sealed record Search(IReadOnlyList<SearchOrder> Orders, TimeSpan Timeout) : QueryStep;

    /// <summary>Run this read, and pass its reply to <see cref="QueryStrategy.Decided"/>.</summary>
    public sealed record Decide(DecidedRead Command) : QueryStep;

    /// <summary>Ask for the next step after this time.</summary>
    public sealed record Pause(TimeSpan Time) : QueryStep;

    /// <summary>Answer the client.</summary>
    public sealed record Answer(QueryReply Reply) : QueryStep;
}
