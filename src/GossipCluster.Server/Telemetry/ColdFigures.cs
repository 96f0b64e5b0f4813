using System.Diagnostics.Metrics;

namespace GossipCluster.Node.Telemetry;

/// <summary>Turns the metrics of values on disk into the figures of one interval.</summary>
internal sealed class ColdFigures
{
    private const string Stored = "gossipcluster.cold.stored";
    private const string Requests = "gossipcluster.replicas.served";
    private const string Waits = "gossipcluster.cold.waits";
    private const string Failed = "gossipcluster.cold.reads.failed";

    private readonly Dictionary<string, long> _totals = new(StringComparer.Ordinal);

    public static bool Needs(Instrument instrument) => instrument.Name is Stored or Requests or Waits or Failed;

    /// <summary>Ends an interval.</summary>
    /// <param name="sample">Its other figures.</param>
    /// <param name="measured">The present values by the names of the metrics, summed over all shards.</param>
    public TrafficSample AddTo(TrafficSample sample, IReadOnlyDictionary<string, long> measured)
    {
        var requests = TakeIncrease(Requests, measured);
        var waits = TakeIncrease(Waits, measured);
        var failed = TakeIncrease(Failed, measured);
        var bytes = measured.GetValueOrDefault(Stored);
        if (bytes == 0) return sample;

        return sample with
        {
            ColdBytes = bytes,
            FromDiskPercent = requests + waits == 0 ? null : Math.Round(100.0 * waits / Math.Max(requests, waits), 1),
            ColdReadsFailed = failed,
        };
    }

    /// <summary>A shard that restarts counts from 0 again.</summary>
    private long TakeIncrease(string name, IReadOnlyDictionary<string, long> measured)
    {
        var before = _totals.GetValueOrDefault(name);
        _totals[name] = measured.GetValueOrDefault(name);
        return Math.Max(0, _totals[name] - before);
    }
}
