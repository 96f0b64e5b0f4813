using System.Diagnostics.Metrics;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Documents.Shards;

namespace GossipCluster.Actors.Queries;

/// <summary>Measures the queries of this node's clients.</summary>
internal static class QueryMetrics
{
    private static readonly Meter Meter = new("GossipCluster.Store");

    private static readonly Histogram<double> Pages = Meter.CreateHistogram(
        "gossipcluster.store.query.duration", "s", "Time for one page of a query, by outcome.", tags: null, Buckets.Seconds);

    private static readonly Tally Candidates = new(Meter, "gossipcluster.store.query.candidates", "{key}", "Keys that queries have read.");

    private static readonly Tally Results = new(Meter, "gossipcluster.store.query.results", "{key}", "Keys that queries have returned.");

    public static void Ended(QueryReply reply, long readCount, TimeSpan took)
    {
        var outcome = reply switch
        {
            QueryReply.Page { IsPartial: true } => "partial",
            QueryReply.Page => "found",
            QueryReply.Building => "building",
            _ => "unsatisfied",
        };
        Pages.Record(took.TotalSeconds, new KeyValuePair<string, object?>("outcome", outcome));
        Candidates.Add(readCount);
        if (reply is QueryReply.Page page) Results.Add(page.Matches.Count);
    }
}
