using System.Runtime.CompilerServices;

namespace GossipCluster.Actors.Hosting;

/// <summary>The names under which a node publishes metrics and traces, for collectors in its process.</summary>
public static class NodeTelemetry
{
    /// <summary>All meters, as a pattern for OpenTelemetry's <c>AddMeter</c>. docs/reference/metrics.md lists every instrument.</summary>
    public const string Meters = "GossipCluster.*";

    /// <summary>The activity source of all spans.</summary>
    public const string Source = Telemetry.Spans.SourceName;

    /// <summary>Creates all instruments, so that counters are published as 0 before their first event.</summary>
    public static void Begin()
    {
        Type[] holders =
        [
            typeof(Actors.Shards.StoreMetrics), typeof(NodeMetrics), typeof(Storage.Service.StorageMetrics), typeof(Actors.Shards.ShardMetrics), typeof(Actors.Shards.AuditMetrics),
            typeof(Links.LinkMetrics), typeof(Dissemination.DisseminationMetrics), typeof(Feeds.FeedMetrics), typeof(Loop.LoopMetrics),
            typeof(Queries.QueryMetrics),
        ];
        foreach (var holder in holders) RuntimeHelpers.RunClassConstructor(holder.TypeHandle);
    }
}
