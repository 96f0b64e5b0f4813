using System.Diagnostics.Metrics;
using GossipCluster.Node.Http.Messages;

namespace GossipCluster.Node.Http.Devices;

/// <summary>Counts the requests of devices. No tag names a bucket, a user or a device, because there can be millions.</summary>
internal static class DeviceMetrics
{
    private static readonly Lazy<Meter> Meter = new(CreateMeter);
    private static long _answered;
    private static long _stopped;
    private static long _failed;
    private static long _applied;
    private static long _refused;
    private static long _waiting;

    /// <summary>Publishes the metrics, also while they are 0.</summary>
    public static void Publish() => _ = Meter.Value;

    public static void CountSync(Refusal? refusal)
    {
        if (refusal is null) Interlocked.Increment(ref _answered);
        else if (refusal.RetryAfter is null) Interlocked.Increment(ref _stopped);
        else Interlocked.Increment(ref _failed);
    }

    public static void CountChanges(int applied, int refused)
    {
        Interlocked.Add(ref _applied, applied);
        Interlocked.Add(ref _refused, refused);
    }

    public static void AddWaiting(int count) => Interlocked.Add(ref _waiting, count);

    private static Meter CreateMeter()
    {
        var meter = new Meter("GossipCluster.Devices");
        meter.CreateObservableCounter<long>(
            "gossipcluster.devices.syncs", () => [Of(in _answered, "ok"), Of(in _stopped, "refused"), Of(in _failed, "unavailable")],
            "{request}", "Requests of devices that this node has answered.");
        meter.CreateObservableCounter<long>(
            "gossipcluster.devices.changes", () => [Of(in _applied, "applied"), Of(in _refused, "refused")],
            "{change}", "Changes that devices have uploaded through this node.");
        meter.CreateObservableGauge(
            "gossipcluster.devices.waiting", () => Volatile.Read(ref _waiting), "{request}", "Requests of devices that wait for a change.");
        return meter;
    }

    private static Measurement<long> Of(in long count, string outcome) =>
        new(Volatile.Read(in count), new KeyValuePair<string, object?>("outcome", outcome));
}
