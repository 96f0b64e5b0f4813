using System.Diagnostics.Metrics;

namespace GossipCluster.Node.Extras;

/// <summary>Keeps two names that dashboards of users have. .NET 10 reported these gauges as counters, so they ended in _total.</summary>
internal static class FormerRuntimeMetrics
{
    public static Meter Meter { get; } = Create();

    private static Meter Create()
    {
        var meter = new Meter("System.Runtime.Former");
        meter.CreateObservableGauge("dotnet.thread_pool.queue.length.total", () => ThreadPool.PendingWorkItemCount);
        meter.CreateObservableGauge("dotnet.thread_pool.thread.count.total", () => ThreadPool.ThreadCount);
        return meter;
    }
}
