using System.Diagnostics;
using System.Diagnostics.Metrics;
using GossipCluster.Actors.Telemetry;
using GossipCluster.Core.Data.Types;
using GossipCluster.Core.Shards.Requests;

namespace GossipCluster.Actors.Shards;

/// <summary>Counts the requests of this node's clients by outcome, and measures how long they take.</summary>
internal static class StoreMetrics
{
    private static readonly Meter Meter = new("GossipCluster.Store");
    private static readonly Histogram<double> Writes = Meter.CreateHistogram(
        "gossipcluster.store.write.duration", "s", "Time from a write request to its answer, by outcome.", tags: null, Buckets.Seconds);

    private static readonly Histogram<double> Reads = Meter.CreateHistogram(
        "gossipcluster.store.read.duration", "s", "Time from a read request to its answer, by outcome.", tags: null, Buckets.Seconds);

    // Created once, so that counting a request allocates nothing.
    private static readonly KeyValuePair<string, object?> Written = Outcome("written");
    private static readonly KeyValuePair<string, object?> Short = Outcome("short");
    private static readonly KeyValuePair<string, object?> Found = Outcome("found");
    private static readonly KeyValuePair<string, object?> NotFound = Outcome("not_found");
    private static readonly KeyValuePair<string, object?> Refused = Outcome("refused");
    private static readonly KeyValuePair<string, object?> Unsatisfied = Outcome("unsatisfied");
    private static readonly KeyValuePair<string, object?> Unavailable = Outcome("unavailable");

    public static void Ended(WriteReply reply, TimeSpan took, WriteCommand command)
    {
        // The client of a blocking command wants it to take long.
        if (command.Operation is ReturningOperation { Patience.ForChange.Ticks: > 0 }) return;
        Ended(reply, took, command.Operation is { IsRead: true });
    }

    public static void Ended(WriteReply reply, TimeSpan took, bool onlyReads = false) => (onlyReads ? Reads : Writes).Record(took.TotalSeconds, reply switch
    {
        WriteReply.Written when onlyReads => Found,
        WriteReply.Written { IsShort: true } => Short,
        WriteReply.Written => Written,
        WriteReply.Refused => Refused,
        WriteReply.Unsatisfied => Unsatisfied,
        WriteReply.Unavailable => Unavailable,
        _ => throw new UnreachableException(reply.GetType().Name),
    });

    public static void Ended(ReadReply reply, TimeSpan took) => Reads.Record(took.TotalSeconds, reply switch
    {
        ReadReply.Found => Found,
        ReadReply.NotFound => NotFound,
        ReadReply.Unsatisfied => Unsatisfied,
        ReadReply.Unavailable => Unavailable,
        _ => throw new UnreachableException(reply.GetType().Name),
    });

    private static KeyValuePair<string, object?> Outcome(string name) => new("outcome", name);
}
