using System.Diagnostics.Metrics;
using GossipCluster.Actors.Memory;

namespace GossipCluster.Node.Http.Data;

/// <summary>The metrics by which an alarm fires before writes are refused for lack of memory, and when they are.</summary>
internal static class MemoryMetrics
{
    private static readonly Lazy<Meter> Meter = new(CreateMeter);
    private static long _refused;
    private static long _disconnected;

    /// <summary>Publishes the metrics, also while they are 0.</summary>
    public static void Publish() => _ = Meter.Value;

    public static void CountRefusal() => Interlocked.Increment(ref _refused);

    public static void CountDisconnect() => Interlocked.Increment(ref _disconnected);

    private static Meter CreateMeter()
    {
        var meter = new Meter("GossipCluster.Memory");
        meter.CreateObservableGauge("gossipcluster.memory.used", () => HeapUse.OfProcess.Use.UsedBytes, "By", "The heap without garbage.");
        meter.CreateObservableGauge(
            "gossipcluster.memory.writable", () => HeapUse.OfProcess.Use.WritableBytes, "By", "The use above which writes are refused.");
        meter.CreateObservableCounter(
            "gossipcluster.memory.refused", () => Volatile.Read(ref _refused), "{request}",
            "Requests that this node refused because its memory was short.");
        meter.CreateObservableCounter(
            "gossipcluster.memory.disconnected", () => Volatile.Read(ref _disconnected), "{client}",
            "Clients that were disconnected because they held memory and did not read, or did not finish a request.");
        return meter;
    }
}
