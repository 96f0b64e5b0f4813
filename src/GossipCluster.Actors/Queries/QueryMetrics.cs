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

    private static readonly Tally Scans = new(Meter, "gossipcluster.store.query.scans", "{scan}", "Answers for which no index fitted.");

    private static readonly Tally LargeScans = new(
        Meter, "gossipcluster.store.query.large_scans", "{scan}", "Scans that read a quarter of their budget or more.");

    private static readonly Tally RefusedScans = new(
        Meter, "gossipcluster.store.query.refused_scans", "{scan}", "Scans that were refused because of their budget.");

    public static void Scanned(bool isLarge, bool isRefused)
    {
        Scans.Add(1);
        if (isLarge) LargeScans.Add(1);
        if (isRefused) RefusedScans.Add(1);
    }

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
